/* Names each currency in which a provider can pay without a ceiling, and proposes a max_loss.
 *
 * A currency counts even if nobody has played in it yet, because a leaked key can pay in any
 * currency that its provider is allowed. */
#include "cluster-config/ctl/commands/doctor/diagnosis.h"
#include "cluster-config/ctl/commands/money.h"
#include "statemachine/types/money.h"

#define PAGE SEE("ceilings-and-stops.md")

/* Up to 2.0.0, the manual stopped a provider's bets by allowing it only this currency. */
#define STAND_IN_CURRENCY "NONE"

constexpr int PROPOSALS_SHOWN_MAX = 8;

static void check_stand_in(struct diagnosis *e, const json_t *provider)
{
    const char *id = ctl_text(provider, "id");
    char remedy[384];
    json_t *code;
    size_t i;

    json_array_foreach(json_object_get(provider, "currencies"), i, code)
    {
        if (slice_is(slice_of(json_string_value(code)), STAND_IN_CURRENCY)) {
            snprintf(remedy, sizeof remedy,
                     "At level 11, run `florinctl stop bets --provider %s --reason TEXT`, and then "
                     "`florinctl provider set %s --currencies LIST` with its real currencies.",
                     id, id);
            find(e, WARNING, "provider", remedy,
                 "%s is restricted to the currency " STAND_IN_CURRENCY
                 ", which from feature level 11 also holds its prizes",
                 id);
        }
    }
}

/* The first provider that can pay the currency without that ceiling, of those named `id` if that is
 * not NULL. Returns NULL if there is none. */
static const json_t *find_unbounded(const struct diagnosis *e, const json_t *currency,
                                    const char *ceiling, const char *id)
{
    json_t *provider;
    size_t i;

    json_array_foreach(json_object_get(e->facts, "providers"), i, provider)
    {
        if ((id == NULL || ctl_text_is(provider, "id", id)) &&
            ctl_lacks_ceiling(provider, currency, ceiling)) {
            return provider;
        }
    }
    return NULL;
}

static wide_sum value_of(const char *amount)
{
    struct decimal d = {0};

    decimal_parse(slice_of(amount), &d);
    return decimal_at_largest_scale(d);
}

/* Appends the proposals of the providers that need one. Returns the highest, which would have held
 * none of their wins, or NULL. */
static const char *list_proposals(const struct diagnosis *e, const json_t *currency,
                                  struct bytes *list)
{
    const char *highest = NULL;
    char item[ID_MAX + AMOUNT_TEXT_MAX + 8];
    json_t *proposal;
    size_t i, n = 0;

    json_array_foreach(json_object_get(e->facts, "proposals"), i, proposal)
    {
        const char *id = ctl_text(proposal, "provider"), *amount = ctl_text(proposal, "max_loss");

        if (!ctl_text_is(proposal, "currency", ctl_text(currency, "code")) ||
            find_unbounded(e, currency, "max_loss", id) == NULL) {
            continue;
        }
        if (highest == NULL || value_of(amount) > value_of(highest)) {
            highest = amount;
        }
        if (n++ <= PROPOSALS_SHOWN_MAX) {
            snprintf(item, sizeof item, n > PROPOSALS_SHOWN_MAX ? "%s..." : "%s%s %s",
                     n > 1 ? ", " : "", id, amount);
            bytes_append(list, item, strlen(item));
        }
    }
    return highest;
}

static void check_currency(struct diagnosis *e, const json_t *currency)
{
    const json_t *any_win = find_unbounded(e, currency, "max_win", NULL);
    const json_t *any_loss = find_unbounded(e, currency, "max_loss", NULL);
    const char *code = ctl_text(currency, "code");
    struct bytes list = {0};
    char basis[1280] = "", remedy[1536];

    if ((any_win == NULL && any_loss == NULL) || strcmp(code, STAND_IN_CURRENCY) == 0) {
        return;
    }
    const char *proposed = list_proposals(e, currency, &list);

    if (proposed != NULL) {
        snprintf(basis, sizeof basis,
                 " Twice each provider's highest daily loss in a year, and at least 1%% of the "
                 "daily stakes, is: %.*s.",
                 (int)list.len, (const char *)list.base);
    }
    snprintf(remedy, sizeof remedy, "Run `florinctl currency set %s%s%s%s`.%s" PAGE, code,
             any_win != NULL ? " --max-win AMOUNT" : "", any_loss != NULL ? " --max-loss " : "",
             proposed != NULL   ? proposed
             : any_loss != NULL ? "AMOUNT"
                                : "",
             basis);
    find(e, WARNING, "ceiling", remedy, "%s has no %s, so %s can pay %s", code,
         any_loss == NULL  ? "max_win"
         : any_win == NULL ? "max_loss"
                           : "max_win and no max_loss",
         ctl_text(any_loss != NULL ? any_loss : any_win, "id"),
         any_loss != NULL ? "any amount" : "its whole max_loss in one win");
    bytes_release(&list);
}

void doctor_check_ceilings(struct diagnosis *e)
{
    json_t *item;
    size_t i;

    json_array_foreach(json_object_get(e->facts, "providers"), i, item)
    {
        check_stand_in(e, item);
    }
    if (doctor_has_ceilings(e->facts)) {
        json_array_foreach(json_object_get(e->facts, "currencies"), i, item)
        {
            check_currency(e, item);
        }
    }
}
