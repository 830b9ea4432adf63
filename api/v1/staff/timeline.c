/* GET /v1/players/{player}/timeline tells staff who blocked a player or changed a limit, when and
 * why. The timeline is derived from the audit log on each read, so the two cannot differ.
 *
 * Changes come newest first. Rejected ones are left out after the page is read, so a page can be
 * short or empty and still have a `next`.
 *
 * The timeline has only a player's creation, updates, labels and new passwords. An entry shows what
 * a request asked for, and not what was in force afterwards: a higher limit appears when it is
 * requested, before its cooling-off period. A block or self-exclusion that reaches its end leaves
 * no entry.
 *
 * The detail of these audit events is words of the form NAME=VALUE (action_describe). The reason
 * can contain spaces, so it comes last. Only known words get a member, so a new word is not shown
 * by accident. The events of /v1/events use the same functions. */
#include "api/v1/staff/timeline.h"

#include "api/request/shard_choice.h"
#include "api/v1/listing.h"
#include "api/v1/render.h"
#include "api/v1/staff/handlers.h"
#include "statemachine/base/split.h"

bool timeline_next_word(struct slice *detail, struct slice *name, struct slice *value)
{
    if (detail->len == 0) {
        return false;
    }
    *name = slice_cut(detail, '=');
    *value = slice_cut(detail, slice_is(*name, "reason") ? '\0' : ' ');
    return true;
}

/* Takes the amount off KIND/PERIOD/CURRENCY:AMOUNT, where the currency may contain a colon. */
static struct slice cut_amount(struct slice *limit)
{
    struct slice amount = {limit->base + limit->len, 0};

    while (limit->len > 0 && limit->base[--limit->len] != ':') {
        amount = (struct slice){amount.base - 1, amount.len + 1};
    }
    return amount;
}

static void put_amount(struct writer *w, struct slice amount)
{
    writer_key(w, "amount");
    if (slice_is(amount, "none")) {
        writer_null(w);
    } else {
        writer_text(w, amount);
    }
}

/* The amount that the limit keeps for now, if the detail has a word `name` for that limit. */
static struct slice find_current(struct slice detail, const char *name, struct slice limit)
{
    struct slice word, value;

    while (timeline_next_word(&detail, &word, &value)) {
        const struct slice amount = cut_amount(&value);

        if (slice_is(word, name) && slice_equal(value, limit)) {
            return amount;
        }
    }
    return slice_of("");
}

/* `currents` is the detail in which to look for the amount that applies, or is empty. */
static void write_limit(struct writer *w, struct slice text, enum limit_setter set_by,
                        struct slice currents)
{
    const struct slice amount = cut_amount(&text);
    const struct slice current = find_current(
        currents, set_by == SET_BY_OPERATOR ? "current_operator_limit" : "current_limit", text);

    writer_open_map(w);
    writer_put_text(w, "kind", slice_cut(&text, '/'));
    writer_put_text(w, "period", slice_cut(&text, '/'));
    writer_put_text(w, "currency", text);
    put_amount(w, current.len > 0 ? current : amount);
    if (set_by != SET_BY_PLAYER) {
        writer_put_string(w, "set_by", limit_setter_name(set_by));
    }
    if (current.len > 0) {
        writer_key(w, "pending");
        writer_open_map(w);
        put_amount(w, amount);
        writer_close_map(w);
    }
    writer_close_map(w);
}

void timeline_put_limits(struct writer *w, struct slice detail, bool as_applied)
{
    const struct slice currents = as_applied ? detail : slice_of("");
    struct slice name, value;
    unsigned n = 0;

    while (timeline_next_word(&detail, &name, &value)) {
        enum limit_setter set_by = slice_is(name, "operator_limit")  ? SET_BY_OPERATOR
                                   : slice_is(name, "default_limit") ? SET_BY_RULE_SET
                                                                     : SET_BY_PLAYER;

        if (set_by == SET_BY_PLAYER && !slice_is(name, "limit")) {
            continue;
        }
        if (n++ == 0) {
            writer_key(w, "limits");
            writer_open_list(w);
        }
        write_limit(w, value, set_by, currents);
    }
    if (n > 0) {
        writer_close_list(w);
    }
}

static void put_currencies(struct writer *w, struct slice list)
{
    writer_key(w, "currencies");
    writer_open_list(w);
    for (list.len = slice_is(list, "any") ? 0 : list.len; list.len > 0;) {
        writer_text(w, slice_cut(&list, ','));
    }
    writer_close_list(w);
}

void timeline_put_change(struct writer *w, struct slice name, struct slice value)
{
    static const char *const texts[] = {"status",   "next_status", "time_zone", "metadata",
                                        "rule_set", "reason",      "name",      "value"};
    static const char *const flags[] = {"frozen", "withdrawals_locked", "lapses", "keep_records",
                                        "erase"};
    char player[ID_MAX + 1];
    uint64_t number;

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (slice_is(name, texts[i])) {
            writer_put_text(w, texts[i], value);
        }
    }
    for (size_t i = 0; i < sizeof flags / sizeof *flags; i++) {
        if (slice_is(name, flags[i])) {
            writer_put_bool(w, flags[i], slice_is(value, "true"));
        }
    }
    if (slice_is(name, "same_person_as") && parameters_decode_long_id(value, player) == 0) {
        writer_put_string(w, "same_person_as", player);
    } else if (slice_is(name, "copied_from") && parameters_decode_long_id(value, player) == 0) {
        writer_put_string(w, "copied_from", player);
    } else if (slice_is(name, "currencies")) {
        put_currencies(w, value);
    } else if (slice_is(name, "until_ms") && slice_number(value, &number) == 0) {
        render_put_time(w, "until", number);
    } else if (slice_is(name, "since_ms") && slice_number(value, &number) == 0) {
        render_put_time(w, "since", number);
    } else if (slice_is(name, "next_until_ms") && slice_number(value, &number) == 0) {
        render_put_time(w, "next_until", number);
    } else if (slice_is(name, "returns_at_ms") && slice_number(value, &number) == 0) {
        render_put_time(w, "returns_at", number);
    } else if (slice_is(name, "rule_set_removed") || slice_is(name, "same_person_as_removed")) {
        writer_key(w, slice_is(name, "rule_set_removed") ? "rule_set" : "same_person_as");
        writer_null(w);
    } else if (slice_is(name, "reminder_s") && slice_number(value, &number) == 0) {
        writer_put_u64(w, "reminder_s", number);
    }
}

/* NULL if the action is about a key or a provider of the same name, or changed nothing. */
static const char *type_of(const struct action *a)
{
    if (a->verdict != VERDICT_APPLIED) {
        return NULL;
    }
    return slice_is(a->call, "player_create")   ? "created"
           : slice_is(a->call, "player_update") ? "updated"
           : slice_is(a->call, "player_label")  ? "labeled"
           : slice_is(a->call, "password_set")  ? "password_set"
                                                : NULL;
}

static void write_event(struct listing *l, const struct listed *listed)
{
    const struct action *a = listed->action;
    const char *type = type_of(a);
    struct writer *w = &l->x->w;
    struct slice name, value;

    if (type == NULL) {
        return;
    }
    writer_open_map(w);
    writer_put_u64(w, "number", a->number);
    render_put_time(w, "at", a->at_ms);
    writer_put_string(w, "type", type);
    writer_put_text(w, "principal", a->by.principal);
    writer_put_text(w, "key", a->by.key);
    for (struct slice detail = a->detail; timeline_next_word(&detail, &name, &value);) {
        timeline_put_change(w, name, value);
    }
    timeline_put_limits(w, a->detail, false);
    writer_close_map(w);
}

int timeline_find_player(struct listing *l)
{
    const struct query q = {QUERY_PLAYER, .player = l->query.id};
    struct ticket *held;
    struct answer a;

    if (reads_ask(l->x, l->consistency, &q, &held, &a) != 0) {
        return -1;
    }
    ticket_release(held);
    return 0;
}

int handle_timeline(struct exchange *x)
{
    char after[PARAMETER_TEXT_MAX + 1] = "";
    struct listing l;
    const struct parameter parameters[] = {
        {"limit", PARAMETER_LIMIT, &l.query.limit},
        {"after", PARAMETER_TEXT, after},
    };

    listing_init(&l, x, LIST_ACTIONS);
    l.query.id = slice_of(x->ids[0]);
    writer_open_map(&x->w);
    if (listing_parameters(&l, 0, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        listing_resume(&l, after) != 0 || timeline_find_player(&l) != 0 ||
        listing_write_page(&l, "events", write_event) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    return 0;
}
