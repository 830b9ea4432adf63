/* Creates a currency, and sets its ceilings. */
#include "cluster-config/ctl/commands/ctl_named.h"
#include "statemachine/types/money.h"

#define CEILINGS_USAGE "[--max-win AMOUNT] [--max-loss AMOUNT]"

static const struct {
    const char *option, *field;
} ceilings[] = {{"max-win", "max_win"}, {"max-loss", "max_loss"}};
constexpr int CEILINGS = sizeof ceilings / sizeof *ceilings;

/* Returns how many of the ceilings were given. */
static size_t put_ceilings(const struct ctl *ctl, json_t *body)
{
    size_t n = 0;

    for (size_t i = 0; i < CEILINGS; i++) {
        const char *amount = ctl_option(ctl, ceilings[i].option);

        n += amount != NULL &&
             json_object_set_new(body, ceilings[i].field, json_string(amount)) == 0;
    }
    return n;
}

/* Whoever writes `none` has seen the ceiling, and gets no warning. */
static void warn_of_missing(const struct ctl *ctl, const char *code)
{
    const bool has_max_win = ctl_option(ctl, "max-win") != NULL;
    const bool has_max_loss = ctl_option(ctl, "max-loss") != NULL;

    if (has_max_win && has_max_loss) {
        return;
    }
    ctl_fail(CTL_OK, "warning: %s has no %s, so a broken game or a leaked key can pay %s.", code,
             has_max_win    ? "max_loss"
             : has_max_loss ? "max_win"
                            : "ceilings",
             has_max_loss ? "the whole max_loss in one win" : "any amount");
    ctl_fail(CTL_OK,
             "Run `florinctl currency set %s%s%s`. See docs/operating/ceilings-and-stops.md.", code,
             has_max_win ? "" : " --max-win AMOUNT", has_max_loss ? "" : " --max-loss AMOUNT");
}

/* `scale` is negative if none was given. */
static int check_existing(struct ctl *ctl, const char *code, json_int_t scale, bool has_ceilings)
{
    struct ctl_reply reply = {0};
    int rc = ctl_look_at(ctl, "/v1/currencies", code, "currency", &reply);
    const json_int_t has = ctl_number(reply.body, "scale");

    if (rc == CTL_OK && scale >= 0 && has != scale) {
        rc = ctl_fail(CTL_REFUSED,
                      "%s already exists with scale %" JSON_INTEGER_FORMAT
                      ", which cannot be changed",
                      code, has);
    }
    if (rc == CTL_OK && has_ceilings) {
        ctl_fail(CTL_OK,
                 "warning: %s exists and keeps its ceilings; change them with `florinctl currency "
                 "set`",
                 code);
    }
    rc = rc == CTL_OK ? ctl_already_there(ctl, &reply) : rc;
    ctl_reply_release(&reply);
    return rc;
}

static int currency_add(struct ctl *ctl, char **args, int n_args)
{
    uint64_t scale = 0;
    bool there;

    if (n_args == 2 && (slice_number(slice_of(args[1]), &scale) != 0 || scale > SCALE_MAX)) {
        return ctl_fail(CTL_USAGE, "the scale is a number from 0 to %d", SCALE_MAX);
    }
    json_t *body = json_pack("{ss}", "code", args[0]);
    const bool has_ceilings = put_ceilings(ctl, body) > 0;

    if (n_args == 2) {
        json_object_set_new(body, "scale", json_integer((json_int_t)scale));
    }
    const int rc = ctl_create(ctl, "/v1/currencies", body, &there);

    if (rc == CTL_OK && there) {
        return check_existing(ctl, args[0], n_args == 2 ? (json_int_t)scale : -1, has_ceilings);
    }
    if (rc == CTL_OK) {
        warn_of_missing(ctl, args[0]);
    }
    return rc;
}

static int currency_set(struct ctl *ctl, char **args, int)
{
    json_t *body = json_object();

    if (put_ceilings(ctl, body) == 0) {
        json_decref(body);
        return ctl_fail(CTL_USAGE, "give --max-win or --max-loss");
    }
    return ctl_named_call(ctl, "PATCH", "/v1/currencies", args[0], body);
}

const struct ctl_command ctl_currency_commands[] = {
    {"currency add", "CODE [SCALE] " CEILINGS_USAGE " [--if-missing]", 1, 2, CTL_OPERATOR,
     currency_add,
     "Create a currency. SCALE is the number of decimal places: 0 to 9, default 5. "
     "`currency set` explains the ceilings.",
     .shards = CTL_ALL_SHARDS},
    {"currency set", "CODE " CEILINGS_USAGE, 1, 1, CTL_OPERATOR, currency_set,
     "Set the ceilings for every provider that has none of its own in this currency. A win above "
     "--max-win is held, and so is one that would take its provider's loss of the day above "
     "--max-loss. The AMOUNT `none` removes a ceiling.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
