#define _GNU_SOURCE 1 /* strptime, timegm */
#include "cluster-config/verify/ledger_json.h"

#include <sodium.h>
#include <stdio.h>
#include <time.h>

#include "statemachine/types/command_spec.h"

enum { TIME_TEXT_LEN = 24 }; /* 2026-01-02T03:04:05.678Z */

struct reader {
    const json_t *entry;
    struct fault *fault;
};

static int wrong(const struct reader *in, const char *field, const char *why)
{
    return fault_set(in->fault, "field %s %s", field, why);
}

/* A member that is a string; absent is an empty slice. */
static int read_text(const struct reader *in, const char *field, struct slice *out)
{
    const json_t *v = json_object_get(in->entry, field);

    *out = (struct slice){NULL, 0};
    if (v == NULL || json_is_null(v)) {
        return 0;
    }
    if (!json_is_string(v)) {
        return wrong(in, field, "is not a string");
    }
    *out = (struct slice){json_string_value(v), json_string_length(v)};
    return 0;
}

static int read_id(const struct reader *in, const char *field, bool needed, struct slice *out)
{
    if (read_text(in, field, out) != 0) {
        return -1;
    }
    if (out->len == 0 ? needed : !long_id_valid(*out)) {
        return wrong(in, field, "is missing or not an id");
    }
    return 0;
}

static int read_number(const struct reader *in, const char *field, uint64_t *out)
{
    const json_t *v = json_object_get(in->entry, field);

    *out = 0;
    if (v == NULL || json_is_null(v)) {
        return 0;
    }
    if (!json_is_integer(v) || json_integer_value(v) < 0) {
        return wrong(in, field, "is not a whole number");
    }
    *out = (uint64_t)json_integer_value(v);
    return 0;
}

/* A decimal with exactly `scale` digits after the point, or any number of them when *scale is
 * unknown (negative), which then becomes known. A house's balance may be negative. */
static int read_wide(const struct reader *in, const char *field, int *scale, wide_sum *out)
{
    struct slice text;
    uint8_t after_point;

    if (read_text(in, field, &text) != 0) {
        return -1;
    }
    if (money_parse(text, out, &after_point) != 0) {
        return wrong(in, field, "is not an amount");
    }
    if (*scale >= 0 && after_point != *scale) {
        return wrong(in, field, "has another number of digits after the point than amount");
    }
    *scale = after_point;
    return 0;
}

static int read_money(const struct reader *in, const char *field, int *scale, int64_t *out)
{
    wide_sum minor = 0;

    if (read_wide(in, field, scale, &minor) != 0) {
        return -1;
    }
    *out = (int64_t)minor;
    return wide_fits_64(minor) ? 0 : wrong(in, field, "is not an amount");
}

/* Exactly what the API writes: the text is rendered again and must be the same. */
static int read_time(const struct reader *in, const char *field, uint64_t *unix_ms)
{
    struct tm tm = {0};
    struct slice text;
    unsigned ms = 0;
    char again[TIME_TEXT_LEN + 1];

    if (read_text(in, field, &text) != 0) {
        return -1;
    }
    if (text.len != TIME_TEXT_LEN ||
        strptime(text.base, "%Y-%m-%dT%H:%M:%S", &tm) != text.base + 19 ||
        sscanf(text.base + 19, ".%3uZ", &ms) != 1) {
        return wrong(in, field, "is not a time like 2026-01-02T03:04:05.678Z");
    }
    time_t seconds = timegm(&tm);
    size_t len = strftime(again, sizeof again, "%Y-%m-%dT%H:%M:%S", &tm);
    snprintf(again + len, sizeof again - len, ".%03uZ", ms % 1000);
    if (seconds < 0 || !slice_is(text, again)) {
        return wrong(in, field, "is not a time like 2026-01-02T03:04:05.678Z");
    }
    *unix_ms = (uint64_t)seconds * 1000 + ms;
    return 0;
}

static int read_hash(const struct reader *in, const char *field, uint8_t out[HASH_BYTES])
{
    struct slice text;

    if (read_text(in, field, &text) != 0) {
        return -1;
    }
    if (text.len != (size_t)2 * HASH_BYTES || strspn(text.base, "0123456789abcdef") != text.len ||
        sodium_hex2bin(out, HASH_BYTES, text.base, text.len, NULL, NULL, NULL) != 0) {
        return wrong(in, field, "is not 64 lower-case hex digits");
    }
    return 0;
}

static int read_account(const struct reader *in, const char *field, struct account *out)
{
    struct slice text;

    if (read_text(in, field, &text) != 0) {
        return -1;
    }
    return text.len > 0 && account_parse(text, out) == 0 ? 0
                                                         : wrong(in, field, "is not an account");
}

static int read_type(const struct reader *in, enum command_type *out)
{
    struct slice text;

    if (read_text(in, "type", &text) != 0) {
        return -1;
    }
    if (command_type_parse(text, out) == 0 && command_spec(*out)->flow != FLOW_UNRECORDED) {
        return 0;
    }
    return wrong(in, "type", "is not one that this program knows");
}

static int read_verdict(const struct reader *in, enum verdict *out)
{
    struct slice text;

    if (read_text(in, "outcome", &text) != 0) {
        return -1;
    }
    /* No two recorded verdicts share a code. Most entries are applied, which is verdict 0. */
    for (unsigned v = 0; v <= UINT8_MAX; v++) {
        if (verdict_known(v) && verdict_is_recorded((enum verdict)v) &&
            slice_is(text, verdict_code((enum verdict)v))) {
            *out = (enum verdict)v;
            return 0;
        }
    }
    return wrong(in, "outcome", "is not one that this program knows");
}

static int read_kind(const struct reader *in, enum win_kind *out)
{
    struct slice text;

    *out = WIN_PLAIN;
    if (read_text(in, "kind", &text) != 0) {
        return -1;
    }
    return text.len == 0 || win_kind_parse(text, out) == 0
               ? 0
               : wrong(in, "kind", "is not one that this program knows");
}

static int read_postings(const struct reader *in, int scale, struct record *r)
{
    const json_t *list = json_object_get(in->entry, "postings");
    size_t n = json_array_size(list);

    if (!json_is_array(list) || n > POSTINGS_MAX) {
        return wrong(in, "postings", "is not a list of at most eight");
    }
    for (size_t i = 0; i < n; i++) {
        struct posting *p = &r->postings[i];
        const struct reader item = {json_array_get(list, i), in->fault};

        if (read_account(&item, "debit", &p->debit) != 0 ||
            read_account(&item, "credit", &p->credit) != 0 ||
            read_money(&item, "amount", &scale, &p->amount_minor) != 0 ||
            read_wide(&item, "debit_balance", &scale, &p->debit_balance_minor) != 0 ||
            read_wide(&item, "credit_balance", &scale, &p->credit_balance_minor) != 0) {
            return -1;
        }
    }
    r->n_postings = (uint8_t)n;
    return 0;
}

static int read_record_id(const struct reader *in, struct record *r)
{
    if (read_text(in, "id", &r->id) != 0) {
        return -1;
    }
    return record_id_valid(r)
               ? 0
               : wrong(in, "id", "is missing or is not an id of this type of transaction");
}

static int read_metadata(const struct reader *in, struct record *r,
                         struct metadata_builder *builder)
{
    json_t *pairs = json_object_get(in->entry, "metadata"), *value;
    const char *key;

    builder->len = 0;
    if (pairs != NULL && !json_is_object(pairs)) {
        return wrong(in, "metadata", "is not an object");
    }
    json_object_foreach(pairs, key, value)
    {
        if (!json_is_string(value) ||
            metadata_add(builder, slice_of(key), slice_of(json_string_value(value))) != 0) {
            return wrong(in, "metadata", "is too large or holds something other than strings");
        }
    }
    r->metadata = metadata_packed(builder);
    return 0;
}

/* The optional fields of version 3, except the debt. */
static int read_tagged(const struct reader *in, struct record *r)
{
    r->held = json_is_true(json_object_get(in->entry, "held"));
    r->adopted = json_is_true(json_object_get(in->entry, "adopted"));
    r->imported = json_is_true(json_object_get(in->entry, "imported"));
    r->reinstates = json_is_true(json_object_get(in->entry, "reinstates"));
    if (read_id(in, "actor", false, &r->actor) != 0 || read_id(in, "key", false, &r->key) != 0 ||
        read_id(in, "category", false, &r->category) != 0 ||
        read_id(in, "spins", false, &r->spins) != 0 ||
        read_id(in, "approver", false, &r->approver) != 0 ||
        read_id(in, "approval", false, &r->approval) != 0 ||
        read_text(in, "reason", &r->reason) != 0) {
        return -1;
    }
    return r->reason.len <= REASON_MAX ? 0 : wrong(in, "reason", "is too long");
}

static int read_names(const struct reader *in, struct record *r)
{
    return read_id(in, "provider", true, &r->principal) != 0 || read_tagged(in, r) != 0 ||
                   read_record_id(in, r) != 0 ||
                   read_id(in, "player", r->type != COMMAND_UNALLOCATED, &r->player) != 0 ||
                   read_id(in, "currency", true, &r->currency) != 0 ||
                   read_id(in, "round", false, &r->round) != 0 ||
                   read_id(in, "game", false, &r->game) != 0 ||
                   read_id(in, "session", false, &r->session) != 0 ||
                   read_id(in, "bet", false, &r->bet) != 0 ||
                   read_id(in, "original", false, &r->original) != 0 ||
                   read_id(in, "gateway", false, &r->gateway) != 0
               ? -1
               : 0;
}

static int read_amounts(const struct reader *in, struct record *r)
{
    int scale = -1;

    if (read_money(in, "amount", &scale, &r->amount_minor) != 0 ||
        read_money(in, "balance", &scale, &r->balance_minor) != 0) {
        return -1;
    }
    r->scale = (uint8_t)scale;
    r->requested_minor = r->amount_minor;
    if (json_object_get(in->entry, "requested") != NULL &&
        read_money(in, "requested", &scale, &r->requested_minor) != 0) {
        return -1;
    }
    if (json_object_get(in->entry, "debt") != NULL &&
        read_money(in, "debt", &scale, &r->debt_minor) != 0) {
        return -1;
    }
    return read_postings(in, scale, r);
}

static int read_cap(const struct reader *in, const char *field, int scale, struct decimal *out)
{
    out->after_point = (uint8_t)scale;
    return json_object_get(in->entry, field) == NULL ? 0
                                                     : read_money(in, field, &scale, &out->digits);
}

static bool says(const struct reader *in, const char *field, const char *word)
{
    return slice_is(slice_of(json_string_value(json_object_get(in->entry, field))), word);
}

static int read_terms(const struct reader *entry, int scale, struct bonus_terms *t)
{
    const struct reader in = {json_object_get(entry->entry, "terms"), entry->fault};
    const struct reader spins = {json_object_get(in.entry, "free_spins"), in.fault};
    const struct reader deposit = {json_object_get(in.entry, "deposit"), in.fault};
    uint64_t wagering, expires_s;

    if (read_number(&in, "wagering", &wagering) != 0 ||
        read_number(&in, "expires_s", &expires_s) != 0 ||
        read_cap(&in, "max_bet", scale, &t->max_bet) != 0 ||
        read_cap(&in, "max_conversion", scale, &t->max_conversion) != 0 ||
        read_id(&in, "weights", false, &t->weights) != 0 ||
        read_id(&in, "campaign", false, &t->campaign) != 0 ||
        read_id(&spins, "provider", false, &t->spins_provider) != 0 ||
        read_id(&spins, "game", false, &t->spins_game) != 0 ||
        read_id(&spins, "reference", false, &t->spins_reference) != 0 ||
        read_id(&deposit, "gateway", false, &t->deposit_gateway) != 0 ||
        read_id(&deposit, "id", false, &t->deposit_id) != 0) {
        return -1;
    }
    t->wagering = (uint8_t)wagering;
    t->expires_s = (uint32_t)expires_s;
    t->bonus_first = says(&in, "spend", "bonus_first");
    t->counts_all = says(&in, "counts", "all");
    t->keeps_on_withdrawal = says(&in, "on_withdrawal", "keep");
    t->reviews_late_spins = says(&in, "late_spins", "review");
    return t->wagering == wagering && t->expires_s == expires_s && bonus_terms_error(t) == NULL
               ? 0
               : wrong(entry, "terms", "is missing or invalid");
}

static int read_bonus(const struct reader *in, struct record *r)
{
    struct bonus_entry *e = &r->bonus;
    struct slice state, exception;
    int scale = r->scale;

    if ((r->type == COMMAND_BONUS_GRANT && read_terms(in, scale, &r->terms) != 0) ||
        read_id(in, "bonus", false, &e->id) != 0) {
        return -1;
    }
    if (e->id.len == 0) {
        return 0;
    }
    if (read_id(in, "campaign", false, &e->campaign) != 0 ||
        read_text(in, "bonus_state", &state) != 0 ||
        read_text(in, "bonus_exception", &exception) != 0 ||
        read_money(in, "bonus_value", &scale, &e->value_minor) != 0 ||
        read_money(in, "bonus_amount", &scale, &e->amount_minor) != 0 ||
        read_money(in, "bonus_won", &scale, &e->won_minor) != 0 ||
        read_money(in, "bonus_wagered", &scale, &e->wagered_minor) != 0 ||
        read_money(in, "bonus_required", &scale, &e->required_minor) != 0 ||
        read_money(in, "bonus_converted", &scale, &e->converted_minor) != 0) {
        return -1;
    }
    if (exception.len > 0 && bonus_exception_parse(exception, &e->exception) != 0) {
        return wrong(in, "bonus_exception", "is not one that this program knows");
    }
    return bonus_state_parse(state, &e->state) == 0
               ? 0
               : wrong(in, "bonus_state", "is not one that this program knows");
}

/* The newest action, which the first record after it holds. */
static int read_action(const struct reader *in, struct record *r)
{
    if (read_number(in, "action", &r->action) != 0) {
        return -1;
    }
    return r->action == 0 ? 0 : read_hash(in, "action_hash", r->action_hash);
}

int ledger_record_from_json(const json_t *entry, struct record *r,
                            struct metadata_builder *metadata, struct fault *fault)
{
    const struct reader in = {entry, fault};

    memset(r, 0, sizeof *r);
    if (!json_is_object(entry)) {
        return fault_set(fault, "the entry is not an object");
    }
    return read_number(&in, "seq", &r->seq) != 0 || read_time(&in, "at", &r->at_ms) != 0 ||
                   read_type(&in, &r->type) != 0 || read_verdict(&in, &r->verdict) != 0 ||
                   read_kind(&in, &r->win_kind) != 0 ||
                   read_number(&in, "previous", &r->previous) != 0 || read_names(&in, r) != 0 ||
                   read_metadata(&in, r, metadata) != 0 || read_amounts(&in, r) != 0 ||
                   read_bonus(&in, r) != 0 || read_account(&in, "debit", &r->debit) != 0 ||
                   read_account(&in, "credit", &r->credit) != 0 || read_action(&in, r) != 0 ||
                   read_hash(&in, "prev_hash", r->prev_hash) != 0 ||
                   read_hash(&in, "hash", r->hash) != 0
               ? -1
               : 0;
}

static bool has_own_hash(const struct action *a)
{
    struct bytes encoded = {0};
    uint8_t hash[HASH_BYTES];

    action_encode(a, &encoded);
    record_hash(a->prev_hash, encoded.base, encoded.len, hash);
    bytes_release(&encoded);
    return memcmp(hash, a->hash, HASH_BYTES) == 0;
}

/* Needs all other members of `a`. The hash covers the verdict's number, and verdicts can share a
 * code. A node of 0.3.0 or older sends only the code, so the hash decides among them. */
static int read_outcome(const struct reader *in, struct action *a)
{
    bool numbered = json_object_get(in->entry, "outcome_number") != NULL, found = false;
    struct slice text;
    uint64_t number;

    if (read_text(in, "outcome", &text) != 0 || read_number(in, "outcome_number", &number) != 0) {
        return -1;
    }
    a->asked = slice_is(text, "asked");
    if (a->asked) {
        text = slice_of(verdict_code(VERDICT_APPLIED));
    }
    for (unsigned v = 0; v <= UINT8_MAX; v++) {
        if (!verdict_known(v) || (numbered && v != number) ||
            !slice_is(text, verdict_code((enum verdict)v))) {
            continue;
        }
        if (found && has_own_hash(a)) {
            break;
        }
        a->verdict = (enum verdict)v;
        found = true;
    }
    return found ? 0 : wrong(in, "outcome", "is unknown, or does not have this outcome_number");
}

static int read_actor(const struct reader *in, struct actor *by)
{
    struct slice role;

    if (read_text(in, "role", &role) != 0) {
        return -1;
    }
    if (role_parse(role, &by->role) != 0) {
        return wrong(in, "role", "is not one that this program knows");
    }
    return read_id(in, "principal", true, &by->principal) != 0 ||
                   read_id(in, "key", true, &by->key) != 0 ||
                   read_id(in, "from", true, &by->address) != 0 ||
                   read_id(in, "request", true, &by->request) != 0 ||
                   read_number(in, "node", &by->node) != 0
               ? -1
               : 0;
}

static int read_detail(const struct reader *in, struct slice *detail)
{
    if (read_text(in, "detail", detail) != 0) {
        return -1;
    }
    return detail->len <= ACTION_DETAIL_MAX ? 0 : wrong(in, "detail", "is too long");
}

int ledger_action_from_json(const json_t *entry, struct action *a, struct fault *fault)
{
    const struct reader in = {entry, fault};

    *a = (struct action){.number = 0};
    if (!json_is_object(entry)) {
        return fault_set(fault, "the action is not an object");
    }
    return read_number(&in, "number", &a->number) != 0 || read_time(&in, "at", &a->at_ms) != 0 ||
                   read_number(&in, "seq", &a->seq) != 0 || read_actor(&in, &a->by) != 0 ||
                   read_id(&in, "call", true, &a->call) != 0 ||
                   read_id(&in, "subject", false, &a->subject) != 0 ||
                   read_detail(&in, &a->detail) != 0 ||
                   read_hash(&in, "ledger_hash", a->head) != 0 ||
                   read_hash(&in, "prev_hash", a->prev_hash) != 0 ||
                   read_hash(&in, "hash", a->hash) != 0 || read_outcome(&in, a) != 0
               ? -1
               : 0;
}
