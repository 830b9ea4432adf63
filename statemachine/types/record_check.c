/* The checks that need only one record and no state: its fields are well formed, and its postings
 * move the amount that it states, for its own player. The decoder and both verifiers share them. */
#include "statemachine/types/command_spec.h"
#include "statemachine/types/specs/record_fields.h"

const char *record_id_suffix(const struct record *r)
{
    bool by_staff = r->type == COMMAND_ROLLBACK && r->actor.len > 0 &&
                    !record_is(r, CATEGORY_RETAKE) && !record_is(r, CATEGORY_VOID_AGAIN);

    return command_spec(by_staff ? COMMAND_VOID : r->type)->id_suffix;
}

struct slice record_id_stem(const struct record *r)
{
    const char *suffix = record_id_suffix(r);

    return (struct slice){r->id.base, r->id.len - (suffix == NULL ? 0 : 1 + strlen(suffix))};
}

bool record_id_valid(const struct record *r)
{
    struct slice suffix = slice_of(record_id_suffix(r));
    size_t len;

    if (suffix.len == 0) {
        return long_id_valid(r->id);
    }
    if (r->id.len <= suffix.len) {
        return false;
    }
    len = r->id.len - suffix.len - 1;
    return long_id_valid((struct slice){r->id.base, len}) && r->id.base[len] == ':' &&
           memcmp(r->id.base + len + 1, suffix.base, suffix.len) == 0;
}

static bool texts_valid(const struct record *r)
{
    return id_valid(r->principal) && record_id_valid(r) && id_valid(r->currency) &&
           (r->type == COMMAND_UNALLOCATED ? r->player.len == 0 : long_id_valid(r->player)) &&
           record_fields_valid(r) && (r->approval.len > 0) == (r->approver.len > 0);
}

bool record_valid(const struct record *r)
{
    const struct command_spec *spec = command_spec(r->type);
    /* Only the record of a dry run has no seq. */
    bool placed = r->seq == 0 ? r->previous == 0 : r->previous < r->seq;

    return placed && spec != NULL && spec->flow != FLOW_UNRECORDED &&
           verdict_is_recorded(r->verdict) && (unsigned)r->win_kind <= WIN_FREESPIN &&
           r->scale <= SCALE_MAX && r->amount_minor >= 0 && r->requested_minor >= 0 &&
           r->debt_minor >= 0 && texts_valid(r);
}

int64_t record_provisional_minor(const struct record *r)
{
    for (uint8_t i = 0; i < r->n_postings; i++) {
        if (posting_is_provisional(r, &r->postings[i])) {
            return r->postings[i].amount_minor;
        }
    }
    return 0;
}

static bool is_another_players(const struct record *r, struct account a)
{
    return (a.kind == ACCOUNT_PLAYER || a.kind == ACCOUNT_DEBT || a.kind == ACCOUNT_BONUS) &&
           !slice_equal(a.name, r->player);
}

const char *record_check_postings(const struct record *r)
{
    enum account_kind subject = r->type == COMMAND_UNALLOCATED ? ACCOUNT_HOUSE : ACCOUNT_PLAYER;
    enum flow flow = command_spec(r->type)->flow;
    wide_sum change = 0;

    if (r->imported) {
        return r->n_postings > 0 || r->bonus.id.len > 0 ? "was imported, and still moved money"
                                                        : NULL;
    }
    for (uint8_t i = 0; i < r->n_postings; i++) {
        const struct posting *p = &r->postings[i];

        if (is_another_players(r, p->debit) || is_another_players(r, p->credit)) {
            return "its postings move another player's money";
        }
        if (posting_is_of_bonus(p) && r->bonus.id.len == 0) {
            return "it moves bonus funds without naming a bonus";
        }
        if (posting_is_in_amount(p) && !posting_is_provisional(r, p)) {
            change += p->credit.kind == subject ? p->amount_minor : 0;
            change -= p->debit.kind == subject ? p->amount_minor : 0;
        }
    }
    if ((change < 0 ? -change : change) != r->amount_minor ||
        (change != 0 && flow != FLOW_EITHER &&
         flow != (change < 0 ? FLOW_FROM_PLAYER : FLOW_TO_PLAYER))) {
        return "its postings move another amount than it states";
    }
    return (r->n_postings > 0 || r->bonus.id.len > 0) && r->verdict != VERDICT_APPLIED
               ? "was refused, and still moved money"
               : NULL;
}
