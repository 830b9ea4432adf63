#define _GNU_SOURCE 1 /* timegm */
#include "cluster-config/verify/ledger_json.h"

#include <time.h>

#include "cluster-config/verify/members.h"
#include "statemachine/types/command_spec.h"
#include "statemachine/types/specs/record_fields.h"

struct reader {
    struct members members;
    struct fault *fault;
};

static void reader_init(struct reader *in, const struct value *object, struct fault *fault)
{
    members_init(&in->members, object);
    in->fault = fault;
}

/* NULL if it is absent. */
static inline const struct value *member(const struct reader *in, const char *field)
{
    return members_find(&in->members, field);
}

static int wrong(const struct reader *in, const char *field, const char *why)
{
    return fault_set(in->fault, "field %s %s", field, why);
}

/* A member that is a string; absent is an empty slice. */
static inline int read_text(const struct reader *in, const char *field, struct slice *out)
{
    const struct value *v = member(in, field);

    *out = (struct slice){NULL, 0};
    if (v == NULL || v->kind == VALUE_NULL) {
        return 0;
    }
    if (v->kind != VALUE_TEXT) {
        return wrong(in, field, "is not a string");
    }
    *out = value_text(v);
    return 0;
}

static inline int read_id(const struct reader *in, const char *field, bool needed,
                          struct slice *out)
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
    const struct value *v = member(in, field);

    *out = 0;
    if (v == NULL || v->kind == VALUE_NULL) {
        return 0;
    }
    if (v->kind != VALUE_INTEGER || v->integer < 0) {
        return wrong(in, field, "is not a whole number");
    }
    *out = (uint64_t)v->integer;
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

/* Exactly what the API writes. timegm would normalize 30 February, so it must change nothing. */
static bool parse_time(struct slice text, uint64_t *unix_ms)
{
    static const char form[] = "0000-00-00T00:00:00.000Z";
    enum { YEAR, MONTH, DAY, HOUR, MINUTE, SECOND, MS, PARTS };
    int part[PARTS] = {0}, *at = part;

    if (text.len != sizeof form - 1) {
        return false;
    }
    for (size_t i = 0; i < text.len; i++) {
        if (form[i] == '0' && text.base[i] >= '0' && text.base[i] <= '9') {
            *at = *at * 10 + text.base[i] - '0';
        } else if (text.base[i] == form[i]) {
            at++;
        } else {
            return false;
        }
    }
    const struct tm given = {.tm_year = part[YEAR] - 1900,
                             .tm_mon = part[MONTH] - 1,
                             .tm_mday = part[DAY],
                             .tm_hour = part[HOUR],
                             .tm_min = part[MINUTE],
                             .tm_sec = part[SECOND]};
    struct tm tm = given;
    const time_t seconds = timegm(&tm);

    *unix_ms = (uint64_t)seconds * 1000 + (uint64_t)part[MS];
    return seconds >= 0 && tm.tm_mon == given.tm_mon && tm.tm_mday == given.tm_mday &&
           tm.tm_hour == given.tm_hour && tm.tm_min == given.tm_min && tm.tm_sec == given.tm_sec;
}

static int read_time(const struct reader *in, const char *field, uint64_t *unix_ms)
{
    struct slice text;

    if (read_text(in, field, &text) != 0) {
        return -1;
    }
    return parse_time(text, unix_ms)
               ? 0
               : wrong(in, field, "is not a time like 2026-01-02T03:04:05.678Z");
}

/* sodium_hex2bin would take capitals too, and is slow in order to hide secrets. */
static bool parse_hash(struct slice text, uint8_t out[HASH_BYTES])
{
    /* A digit's value plus 1. */
    static const uint8_t digits[UINT8_MAX + 1] = {['0'] = 1, 2,  3,          4,  5,  6,  7,  8,
                                                  9,         10, ['a'] = 11, 12, 13, 14, 15, 16};
    bool valid = text.len == (size_t)2 * HASH_BYTES;

    for (size_t i = 0; valid && i < HASH_BYTES; i++) {
        const int high = digits[(uint8_t)text.base[2 * i]] - 1;
        const int low = digits[(uint8_t)text.base[2 * i + 1]] - 1;

        valid = high >= 0 && low >= 0;
        out[i] = (uint8_t)(high * 16 + low);
    }
    return valid;
}

static int read_hash(const struct reader *in, const char *field, uint8_t out[HASH_BYTES])
{
    struct slice text;

    if (read_text(in, field, &text) != 0) {
        return -1;
    }
    return parse_hash(text, out) ? 0 : wrong(in, field, "is not 64 lower-case hex digits");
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
    const struct value *list = member(in, "postings");

    if (!value_is(list, VALUE_LIST) || list->n > POSTINGS_MAX) {
        return wrong(in, "postings", "is not a list of at most eight");
    }
    for (const struct value *v = list->first; v != NULL; v = v->next) {
        struct posting *p = &r->postings[r->n_postings++];
        struct reader item;

        reader_init(&item, v, in->fault);
        if (read_account(&item, "debit", &p->debit) != 0 ||
            read_account(&item, "credit", &p->credit) != 0 ||
            read_money(&item, "amount", &scale, &p->amount_minor) != 0 ||
            read_wide(&item, "debit_balance", &scale, &p->debit_balance_minor) != 0 ||
            read_wide(&item, "credit_balance", &scale, &p->credit_balance_minor) != 0) {
            return -1;
        }
    }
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

static int read_metadata(const struct reader *in, const char *field,
                         struct metadata_builder *builder, struct slice *out)
{
    const struct value *pairs = member(in, field);

    builder->len = 0;
    if (pairs != NULL && pairs->kind != VALUE_MAP) {
        return wrong(in, field, "is not an object");
    }
    for (const struct value *v = value_first(pairs); v != NULL; v = v->next) {
        if (v->kind != VALUE_TEXT || metadata_add(builder, v->key, value_text(v)) != 0) {
            return wrong(in, field, "is too large or holds something other than strings");
        }
    }
    *out = metadata_packed(builder);
    return 0;
}

static int read_reason(const struct reader *in, const char *field, struct slice *out)
{
    if (read_text(in, field, out) != 0) {
        return -1;
    }
    return out->len <= REASON_MAX ? 0 : wrong(in, field, "is too long");
}

/* Reads every row of record_fields. */
static int read_fields(const struct reader *in, struct record *r, struct metadata_builder *metadata)
{
#pragma GCC unroll 64
    for (unsigned i = 0; i < RECORD_FIELDS; i++) {
        const struct record_field *f = &record_fields[i];
        struct slice text = {0};
        int rc = 0;

        switch (f->form) {
        case AS_FLAG:
            record_set_flag(r, f, value_is_true(member(in, f->name)));
            continue;
        case AS_ID:
        case AS_LONG_ID:
            rc = read_id(in, f->name, false, &text);
            break;
        case AS_REASON:
            rc = read_reason(in, f->name, &text);
            break;
        case AS_METADATA:
            rc = read_metadata(in, f->name, metadata, &text);
            break;
        }
        if (rc != 0) {
            return -1;
        }
        record_set_text(r, f, text);
    }
    return 0;
}

/* Needs the fields of read_fields, on which the form of the id depends. */
static int read_names(const struct reader *in, struct record *r)
{
    return read_id(in, "provider", true, &r->principal) != 0 || read_record_id(in, r) != 0 ||
                   read_id(in, "player", r->type != COMMAND_UNALLOCATED, &r->player) != 0 ||
                   read_id(in, "currency", true, &r->currency) != 0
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
    if (member(in, "requested") != NULL &&
        read_money(in, "requested", &scale, &r->requested_minor) != 0) {
        return -1;
    }
    if (member(in, "debt") != NULL && read_money(in, "debt", &scale, &r->debt_minor) != 0) {
        return -1;
    }
    return read_postings(in, scale, r);
}

static int read_cap(const struct reader *in, const char *field, int scale, struct decimal *out)
{
    out->after_point = (uint8_t)scale;
    return member(in, field) == NULL ? 0 : read_money(in, field, &scale, &out->digits);
}

static bool says(const struct reader *in, const char *field, const char *word)
{
    return slice_is(value_text(member(in, field)), word);
}

static int read_terms(const struct reader *entry, int scale, struct bonus_terms *t)
{
    struct reader in, spins, deposit;
    uint64_t wagering, expires_s;

    reader_init(&in, member(entry, "terms"), entry->fault);
    reader_init(&spins, member(&in, "free_spins"), in.fault);
    reader_init(&deposit, member(&in, "deposit"), in.fault);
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

int ledger_record_from_json(const struct value *entry, struct record *r,
                            struct metadata_builder *metadata, struct fault *fault)
{
    struct reader in;

    reader_init(&in, entry, fault);
    memset(r, 0, sizeof *r);
    if (!value_is(entry, VALUE_MAP)) {
        return fault_set(fault, "the entry is not an object");
    }
    return read_number(&in, "seq", &r->seq) != 0 || read_time(&in, "at", &r->at_ms) != 0 ||
                   read_type(&in, &r->type) != 0 || read_verdict(&in, &r->verdict) != 0 ||
                   read_kind(&in, &r->win_kind) != 0 ||
                   read_number(&in, "previous", &r->previous) != 0 ||
                   read_fields(&in, r, metadata) != 0 || read_names(&in, r) != 0 ||
                   read_amounts(&in, r) != 0 || read_bonus(&in, r) != 0 ||
                   read_account(&in, "debit", &r->debit) != 0 ||
                   read_account(&in, "credit", &r->credit) != 0 || read_action(&in, r) != 0 ||
                   read_hash(&in, "prev_hash", r->prev_hash) != 0 ||
                   read_hash(&in, "hash", r->hash) != 0
               ? -1
               : 0;
}

/* The hash covers the verdict's number, because verdicts can share a code. */
static int read_outcome(const struct reader *in, struct action *a)
{
    struct slice text;
    uint64_t number;

    if (read_text(in, "outcome", &text) != 0 || read_number(in, "outcome_number", &number) != 0) {
        return -1;
    }
    a->asked = slice_is(text, "asked");
    if (a->asked) {
        text = slice_of(verdict_code(VERDICT_APPLIED));
    }
    if (number > UINT16_MAX || !verdict_known((unsigned)number) ||
        !slice_is(text, verdict_code((enum verdict)number))) {
        return wrong(in, "outcome", "is unknown, or does not have this outcome_number");
    }
    a->verdict = (enum verdict)number;
    return 0;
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

int ledger_action_from_json(const struct value *entry, struct action *a, struct fault *fault)
{
    struct reader in;

    reader_init(&in, entry, fault);
    *a = (struct action){.number = 0};
    if (!value_is(entry, VALUE_MAP)) {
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
