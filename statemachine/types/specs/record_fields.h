/* The table of a ledger record's optional texts and flags. It drives the copy from a command, the
 * encoding, the checks, a retry's comparison, the JSON and the verifier's reader.
 * docs/internals/extending.md says how to add a row. Constant data; any thread.
 *
 * A field that has a rule of its own keeps that rule in the file that applies the rule. The debt,
 * the action and the bonus have encodings of their own in record.c, and are not rows.
 *
 * The table is in this header so that the compiler can unroll the loops that every bet runs. */
#ifndef FLORIN_TYPES_SPECS_RECORD_FIELDS_H
#define FLORIN_TYPES_SPECS_RECORD_FIELDS_H

#include "statemachine/types/record.h"

/* The ids that a provider may give with a bet or win. Besides becoming rows of the table below,
 * these are accepted by every route that books or imports bets, and are columns of the import's
 * file and of the export to PostgreSQL.
 *
 * X(name, key, tag, conflict): the name in JSON, struct command and struct record; the field's key
 * in a command (enum field_key); and two columns of struct record_field. */
#define PROVIDER_FIELDS(X) X(spins, KEY_SPINS, 17, 0)

enum record_form : uint8_t {
    AS_ID,       /* struct slice: id_valid */
    AS_LONG_ID,  /* struct slice: long_id_valid */
    AS_REASON,   /* struct slice: reason_valid */
    AS_METADATA, /* struct slice: metadata_valid; an object in JSON */
    AS_FLAG,     /* bool; its tag has no bytes */
};

/* Where a field stands in an entry's JSON. Within a place, the order is that of the table. */
enum record_place : uint8_t { BEFORE_KIND, AFTER_KIND, AFTER_BONUS };

/* Tags are in the hash chain: never renumber, only add. These are the tags without a row. */
enum record_tag {
    TAG_NONE = 0,   /* the field is a string in the part that every version has */
    TAG_ACTION = 1, /* u64 number, 32 bytes of hash */
    TAG_DEBT = 2,   /* i64 */
    TAG_BONUS = 20, /* bonus_entry_append */
    TAG_TERMS = 21, /* bonus_terms_append; in every grant, and in no other record */
    TAG_MAX = 63,
};

struct record_field {
    const char *name;
    size_t record_offset;
    size_t command_offset;
    bool is_sent; /* struct command has the text too, at command_offset */
    enum record_form form;
    uint8_t tag;
    enum record_place place;
    unsigned conflict; /* the enum conflict_field of a retry that differs; 0: it may differ */
};

#define SENT(name)    #name, offsetof(struct record, name), offsetof(struct command, name), true
#define DECIDED(name) #name, offsetof(struct record, name), 0, false
#define PROVIDED(name, key, tag, conflict) {SENT(name), AS_LONG_ID, tag, AFTER_KIND, conflict},

// clang-format off
static const struct record_field record_fields[] = {
    /* name               form         tag       place        conflict */
    {SENT(round),         AS_LONG_ID,  TAG_NONE, BEFORE_KIND, CONFLICT_ROUND},
    {SENT(game),          AS_LONG_ID,  TAG_NONE, BEFORE_KIND, CONFLICT_GAME},
    {SENT(session),       AS_ID,       TAG_NONE, BEFORE_KIND, CONFLICT_SESSION},
    {SENT(bet),           AS_LONG_ID,  TAG_NONE, BEFORE_KIND, CONFLICT_BET},
    {SENT(original),      AS_LONG_ID,  TAG_NONE, BEFORE_KIND, CONFLICT_ORIGINAL},
    {SENT(gateway),       AS_ID,       TAG_NONE, BEFORE_KIND, CONFLICT_GATEWAY},
    PROVIDER_FIELDS(PROVIDED)
    {DECIDED(held),       AS_FLAG,     3,        AFTER_KIND,  0},
    {DECIDED(adopted),    AS_FLAG,     9,        AFTER_KIND,  0},
    {DECIDED(imported),   AS_FLAG,     10,       AFTER_KIND,  0},
    {DECIDED(reinstates), AS_FLAG,     4,        AFTER_KIND,  0},
    {DECIDED(actor),      AS_ID,       5,        AFTER_BONUS, 0},
    {SENT(key),           AS_ID,       6,        AFTER_BONUS, 0},
    {DECIDED(approver),   AS_ID,       14,       AFTER_BONUS, 0},
    {DECIDED(approval),   AS_ID,       15,       AFTER_BONUS, 0},
    {SENT(reason),        AS_REASON,   7,        AFTER_BONUS, 0},
    {SENT(category),      AS_ID,       16,       AFTER_BONUS, CONFLICT_CATEGORY},
    {SENT(metadata),      AS_METADATA, 8,        AFTER_BONUS, 0},
};
// clang-format on

#undef SENT
#undef DECIDED
#undef PROVIDED

constexpr unsigned RECORD_FIELDS = sizeof record_fields / sizeof *record_fields;

#define PROVIDER_FIELD_INDEX(name, ...) PROVIDER_FIELD_##name,
enum { PROVIDER_FIELDS(PROVIDER_FIELD_INDEX) PROVIDER_FIELD_COUNT };

/* For a field of any form but AS_FLAG. */
static inline struct slice record_text(const struct record *r, const struct record_field *f)
{
    return *(const struct slice *)((const char *)r + f->record_offset);
}

static inline void record_set_text(struct record *r, const struct record_field *f,
                                   struct slice text)
{
    *(struct slice *)((char *)r + f->record_offset) = text;
}

/* For a field of the form AS_FLAG. */
static inline void record_set_flag(struct record *r, const struct record_field *f, bool is_set)
{
    *(bool *)((char *)r + f->record_offset) = is_set;
}

static inline bool record_has(const struct record *r, const struct record_field *f)
{
    return f->form == AS_FLAG ? *(const bool *)((const char *)r + f->record_offset)
                              : record_text(r, f).len > 0;
}

/* NULL if no row has the tag. */
const struct record_field *record_field_of_tag(unsigned tag);

/* Whether each text of the table is absent or has its form. */
[[nodiscard]] bool record_fields_valid(const struct record *r);

/* Copy the fields that are sent. The target then borrows what the source borrows. */
void record_take_fields(struct record *r, const struct command *c);
void command_take_fields(struct command *c, const struct record *r);

/* Bits of enum conflict_field, for the compared fields in which a retry differs from the record. */
unsigned record_fields_conflicts(const struct record *r, const struct command *retry);

bool command_has_provider_fields(const struct command *c);

/* Gives a step of a play, an atomic command or an import the provider's fields of that command, if
 * the step is a bet or win, and else clears them. The step's type and kind must be set. */
void command_pass_provider_fields(struct command *step, const struct command *whole);

#endif
