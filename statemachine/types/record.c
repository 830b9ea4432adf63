#include "statemachine/types/record.h"

#include <assert.h>
#include <sodium.h>

#include "statemachine/types/specs/record_fields.h"
#include "statemachine/types/texts.h"

enum { RECORD_VERSION = 1, RECORD_VERSION_ACTION = 2, RECORD_VERSION_TAGGED = 3 };
enum { NAME_TEXT_MAX = ID_MAX, UNTAGGED_POSTINGS_MAX = 2 };

static const char *kind_name(enum account_kind kind)
{
    switch (kind) {
    case ACCOUNT_PLAYER:
        return "player";
    case ACCOUNT_PROVIDER:
        return "provider";
    case ACCOUNT_GATEWAY:
        return "gateway";
    case ACCOUNT_HOUSE:
        return "house";
    case ACCOUNT_DEBT:
        return "debt";
    case ACCOUNT_BONUS:
        return "bonus";
    }
    return "unknown";
}

int account_format(struct account a, char text[static ACCOUNT_TEXT_MAX])
{
    const char *kind = kind_name(a.kind);
    size_t kind_len = strlen(kind);

    assert(a.name.len <= NAME_TEXT_MAX);
    memcpy(text, kind, kind_len);
    text[kind_len] = ':';
    if (a.name.len > 0) { /* an unallocated payment has no player */
        memcpy(text + kind_len + 1, a.name.base, a.name.len);
    }
    text[kind_len + 1 + a.name.len] = '\0';
    return (int)(kind_len + 1 + a.name.len);
}

int account_parse(struct slice text, struct account *a)
{
    enum account_kind k;

    for (k = ACCOUNT_PLAYER; k <= ACCOUNT_BONUS; k++) {
        const char *kind = kind_name(k);
        size_t len = strlen(kind);
        struct slice name;

        if (text.len <= len || memcmp(text.base, kind, len) != 0 || text.base[len] != ':') {
            continue;
        }
        /* A name may hold colons itself: the first one ends the kind. */
        name = (struct slice){text.base + len + 1, text.len - len - 1};
        if (!long_id_valid(name)) {
            return -1;
        }
        *a = (struct account){k, name};
        return 0;
    }
    return -1;
}

/* Encoding writes through a bare pointer into room that was made once: one record is some forty
 * small fields, and every bet is one record. */
static uint8_t *put_u64(uint8_t *at, uint64_t v)
{
    store_le64(at, v);
    return at + 8;
}

static uint8_t *put_text(uint8_t *at, struct slice text)
{
    assert(text.len <= RECORD_ID_MAX);
    *at++ = (uint8_t)text.len;
    if (text.len > 0) {
        memcpy(at, text.base, text.len);
    }
    return at + text.len;
}

static uint8_t *put_account(uint8_t *at, struct account a)
{
    *at++ = (uint8_t)a.kind;
    return put_text(at, a.name);
}

/* Versions 1 and 2 allow only short ids. The id of a withdrawal's end is its original's with a
 * suffix, which does not count. */
static bool has_long_id(const struct record *r)
{
    bool derived = r->type == COMMAND_WITHDRAW_CONFIRM || r->type == COMMAND_WITHDRAW_CANCEL;

    return (!derived && id_is_long(r->id)) || id_is_long(r->player) || id_is_long(r->round) ||
           id_is_long(r->game) || id_is_long(r->bet) || id_is_long(r->original);
}

static uint64_t tag_bit(unsigned tag, bool is_present)
{
    return (uint64_t)is_present << tag;
}

/* One bit for each tag that version 3 would give the record. */
static uint64_t tags_of(const struct record *r)
{
    uint64_t tags = tag_bit(TAG_ACTION, r->action != 0) | tag_bit(TAG_DEBT, r->debt_minor != 0) |
                    tag_bit(TAG_BONUS, r->bonus.id.len > 0) |
                    tag_bit(TAG_TERMS, r->type == COMMAND_BONUS_GRANT);

#pragma GCC unroll 64
    for (unsigned i = 0; i < RECORD_FIELDS; i++) {
        const struct record_field *f = &record_fields[i];

        tags |= tag_bit(f->tag, f->tag != TAG_NONE && record_has(r, f));
    }
    return tags;
}

static uint8_t version_of(const struct record *r)
{
    bool tagged = r->type > COMMAND_ROUND_CLOSE || r->verdict > VERDICT_SELF_EXCLUDED ||
                  r->n_postings > UNTAGGED_POSTINGS_MAX ||
                  (tags_of(r) & ~tag_bit(TAG_ACTION, true)) != 0;

    for (uint8_t i = 0; i < r->n_postings && !tagged; i++) {
        const struct posting *p = &r->postings[i];

        tagged = p->debit.kind == ACCOUNT_DEBT || p->credit.kind == ACCOUNT_DEBT ||
                 !wide_fits_64(p->debit_balance_minor) || !wide_fits_64(p->credit_balance_minor);
    }
    if (tagged || has_long_id(r)) {
        return RECORD_VERSION_TAGGED;
    }
    return r->action == 0 ? RECORD_VERSION : RECORD_VERSION_ACTION;
}

static uint8_t *put_balance(uint8_t *at, wide_sum minor, uint8_t version)
{
    if (version != RECORD_VERSION_TAGGED) {
        return put_u64(at, (uint64_t)minor);
    }
    store_wide(at, minor);
    return at + sizeof minor;
}

static void append_action(struct bytes *out, const struct record *r)
{
    bytes_append_u64(out, r->action);
    bytes_append(out, r->action_hash, HASH_BYTES);
}

static void append_row(struct bytes *out, const struct record_field *f, const struct record *r)
{
    if (f->form != AS_FLAG) {
        bytes_append(out, record_text(r, f).base, record_text(r, f).len);
    }
}

static void append_field(struct bytes *out, unsigned tag, const struct record *r)
{
    switch (tag) {
    case TAG_ACTION:
        append_action(out, r);
        break;
    case TAG_DEBT:
        bytes_append_u64(out, (uint64_t)r->debt_minor);
        break;
    case TAG_BONUS:
        bonus_entry_append(out, &r->bonus);
        break;
    case TAG_TERMS:
        bonus_terms_append(out, &r->terms);
        break;
    default:
        append_row(out, record_field_of_tag(tag), r);
    }
}

static void append_tagged(struct bytes *out, const struct record *r)
{
    for (uint64_t tags = tags_of(r); tags != 0; tags &= tags - 1) {
        const unsigned tag = (unsigned)__builtin_ctzll(tags);

        bytes_append_u8(out, (uint8_t)tag);
        bytes_append_u16(out, 0);
        const size_t value_at = out->len;

        append_field(out, tag, r);
        store_le16(out->base + value_at - 2, (uint16_t)(out->len - value_at));
    }
}

void record_encode(const struct record *r, struct bytes *out)
{
    uint8_t version = version_of(r);
    uint8_t *start, *at;
    uint8_t i;

    bytes_reserve(out, RECORD_BYTES_MAX);
    start = at = out->base + out->len;
    *at++ = version;
    at = put_u64(at, r->seq);
    at = put_u64(at, r->at_ms);
    *at++ = (uint8_t)r->type;
    store_le16(at, (uint16_t)r->verdict);
    at += 2;
    *at++ = (uint8_t)r->win_kind;
    *at++ = r->scale;
    at = put_u64(at, (uint64_t)r->amount_minor);
    at = put_u64(at, (uint64_t)r->requested_minor);
    at = put_u64(at, (uint64_t)r->balance_minor);
    at = put_u64(at, r->previous);
    at = put_text(at, r->principal);
    at = put_text(at, r->id);
    at = put_text(at, r->player);
    at = put_text(at, r->currency);
    at = put_text(at, r->round);
    at = put_text(at, r->game);
    at = put_text(at, r->session);
    at = put_text(at, r->bet);
    at = put_text(at, r->original);
    at = put_text(at, r->gateway);
    at = put_account(at, r->debit);
    at = put_account(at, r->credit);
    assert(r->n_postings <= POSTINGS_MAX);
    *at++ = r->n_postings;
    for (i = 0; i < r->n_postings; i++) {
        const struct posting *p = &r->postings[i];

        at = put_account(at, p->debit);
        at = put_account(at, p->credit);
        at = put_u64(at, (uint64_t)p->amount_minor);
        at = put_balance(at, p->debit_balance_minor, version);
        at = put_balance(at, p->credit_balance_minor, version);
    }
    out->len += (size_t)(at - start);
    if (version == RECORD_VERSION_TAGGED) {
        append_tagged(out, r);
    } else if (version == RECORD_VERSION_ACTION) {
        append_action(out, r);
    }
}

static inline struct account take_account(struct cursor *in)
{
    uint8_t kind = cursor_u8(in);
    struct slice name = text_take(in);

    in->failed |= kind < ACCOUNT_PLAYER || kind > ACCOUNT_BONUS || name.len > NAME_TEXT_MAX;
    return (struct account){(enum account_kind)kind, name};
}

static void take_postings(struct cursor *in, bool wide, struct record *r)
{
    uint8_t n = cursor_u8(in);
    uint8_t i;

    if (n > POSTINGS_MAX) {
        in->failed = true;
        return;
    }
    for (i = 0; i < n; i++) {
        struct posting *p = &r->postings[i];

        p->debit = take_account(in);
        p->credit = take_account(in);
        p->amount_minor = (int64_t)cursor_u64(in);
        p->debit_balance_minor = wide ? cursor_wide(in) : (int64_t)cursor_u64(in);
        p->credit_balance_minor = wide ? cursor_wide(in) : (int64_t)cursor_u64(in);
        if (p->amount_minor <= 0) {
            in->failed = true;
        }
    }
    r->n_postings = n;
}

static void take_action(struct cursor *in, struct record *r)
{
    const uint8_t *hash;

    r->action = cursor_u64(in);
    hash = cursor_take(in, HASH_BYTES);
    if (r->action == 0 || hash == NULL) {
        in->failed = true;
        return;
    }
    memcpy(r->action_hash, hash, HASH_BYTES);
}

static void take_names(struct cursor *in, struct record *r)
{
    r->principal = text_take(in);
    r->id = text_take(in);
    r->player = text_take(in);
    r->currency = text_take(in);
    r->round = text_take(in);
    r->game = text_take(in);
    r->session = text_take(in);
    r->bet = text_take(in);
    r->original = text_take(in);
    r->gateway = text_take(in);
    r->debit = take_account(in);
    r->credit = take_account(in);
}

static struct slice take_rest(struct cursor *in)
{
    struct slice text = {(const char *)in->at, in->left};

    in->failed |= text.len == 0;
    in->left = 0;
    return text;
}

/* `f` is NULL for a tag that this release does not know. */
static void take_row(struct cursor *value, const struct record_field *f, struct record *r)
{
    if (f == NULL) {
        value->failed = true;
    } else if (f->form == AS_FLAG) {
        record_set_flag(r, f, true);
    } else {
        record_set_text(r, f, take_rest(value));
    }
}

static void take_field(struct cursor *value, unsigned tag, struct record *r)
{
    switch (tag) {
    case TAG_ACTION:
        take_action(value, r);
        break;
    case TAG_DEBT:
        r->debt_minor = (int64_t)cursor_u64(value);
        value->failed |= r->debt_minor == 0;
        break;
    case TAG_BONUS:
        r->bonus = bonus_entry_take(value);
        break;
    case TAG_TERMS:
        r->terms = bonus_terms_take(value);
        break;
    default:
        take_row(value, record_field_of_tag(tag), r);
    }
}

static void take_tagged(struct cursor *in, struct record *r)
{
    uint8_t previous = 0;
    bool has_terms = false;

    while (!in->failed && in->left > 0) {
        uint8_t tag = cursor_u8(in);
        size_t len = cursor_u16(in);
        struct cursor value = cursor_of(cursor_take(in, len), len);

        if (!in->failed) {
            take_field(&value, tag, r);
            in->failed = tag <= previous || value.failed || value.left > 0;
        }
        previous = tag;
        has_terms |= tag == TAG_TERMS;
    }
    in->failed |= has_terms != (r->type == COMMAND_BONUS_GRANT);
}

static int parse(const void *data, size_t len, struct record *r, struct fault *fault)
{
    struct cursor in = cursor_of(data, len);
    uint8_t version = cursor_u8(&in);

    record_init(r);
    if (!in.failed && (version < RECORD_VERSION || version > RECORD_VERSION_TAGGED)) {
        return fault_set(fault, "ledger record: version %u is above %d: written by a newer florind",
                         version, RECORD_VERSION_TAGGED);
    }
    r->seq = cursor_u64(&in);
    r->at_ms = cursor_u64(&in);
    r->type = cursor_u8(&in);
    r->verdict = cursor_u16(&in);
    r->win_kind = cursor_u8(&in);
    r->scale = cursor_u8(&in);
    r->amount_minor = (int64_t)cursor_u64(&in);
    r->requested_minor = (int64_t)cursor_u64(&in);
    r->balance_minor = (int64_t)cursor_u64(&in);
    r->previous = cursor_u64(&in);
    take_names(&in, r);
    take_postings(&in, version == RECORD_VERSION_TAGGED, r);
    if (version == RECORD_VERSION_ACTION) {
        take_action(&in, r);
    } else if (version == RECORD_VERSION_TAGGED) {
        take_tagged(&in, r);
    }
    in.failed |= r->type == COMMAND_BONUS_GRANT && version != RECORD_VERSION_TAGGED;
    if (in.failed || in.left > 0) {
        return fault_set(fault, "ledger record: cut short, overlong or holding an invalid name");
    }
    return 0;
}

static bool accounts_valid(const struct record *r)
{
    bool valid = long_id_valid(r->debit.name) && long_id_valid(r->credit.name);

    for (uint8_t i = 0; i < r->n_postings && valid; i++) {
        valid =
            long_id_valid(r->postings[i].debit.name) && long_id_valid(r->postings[i].credit.name);
    }
    return valid;
}

static int validate(const uint8_t *canonical, const struct record *r, struct fault *fault)
{
    if (!record_valid(r) || !accounts_valid(r) || canonical[0] != version_of(r)) {
        return fault_set(fault, "ledger record %llu: an invalid name, or a number is out of range",
                         (unsigned long long)r->seq);
    }
    return 0;
}

int record_decode(const void *data, size_t len, struct record *r, struct fault *fault)
{
    return parse(data, len, r, fault) != 0 ? -1 : validate(data, r, fault);
}

void record_hash(const uint8_t prev_hash[HASH_BYTES], const void *canonical, size_t len,
                 uint8_t hash[HASH_BYTES])
{
    crypto_generichash_state state;

    /* These can't fail with a fixed length and no key. */
    crypto_generichash_init(&state, NULL, 0, HASH_BYTES);
    crypto_generichash_update(&state, prev_hash, HASH_BYTES);
    crypto_generichash_update(&state, canonical, len);
    crypto_generichash_final(&state, hash, HASH_BYTES);
}

void record_seal(const struct record *r, struct bytes *out)
{
    record_encode(r, out);
    bytes_append(out, r->prev_hash, HASH_BYTES);
    bytes_append(out, r->hash, HASH_BYTES);
}

int record_unseal_stored(const void *data, size_t len, struct record *r, struct fault *fault)
{
    const uint8_t *hashes;

    if (len < 2 * HASH_BYTES) {
        return fault_set(fault, "ledger record: %zu bytes are too few", len);
    }
    if (parse(data, len - 2 * HASH_BYTES, r, fault) != 0) {
        return -1;
    }
    hashes = (const uint8_t *)data + len - 2 * HASH_BYTES;
    memcpy(r->prev_hash, hashes, HASH_BYTES);
    memcpy(r->hash, hashes + HASH_BYTES, HASH_BYTES);
    return 0;
}

int record_unseal(const void *data, size_t len, struct record *r, struct fault *fault)
{
    return record_unseal_stored(data, len, r, fault) != 0 ? -1 : validate(data, r, fault);
}
