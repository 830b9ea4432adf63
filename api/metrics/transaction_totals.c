/* Adds up transactions; transaction_totals.h has the contract. */
#include "api/metrics/transaction_totals.h"

#include <stdio.h>
#include <sys/param.h>

#include "statemachine/types/texts.h"

constexpr int UNPROTECTED_MIN = 5;

void transaction_totals_add(struct transaction_totals *sum, const struct transaction_totals *part)
{
    for (int r = 0; r < TRANSACTION_RESULTS; r++) {
        sum->counts[r] += part->counts[r];
    }
    if (sum->failure[0] == '\0') {
        memcpy(sum->failure, part->failure, sizeof sum->failure);
    }
    sum->last_booked_ms = MAX(sum->last_booked_ms, part->last_booked_ms);
    streak_add(&sum->streak, &part->streak);
    unprotected_add(&sum->unprotected, &part->unprotected);
}

const char *transaction_totals_failure(const struct transaction_totals *t, uint64_t now_ms)
{
    if (unprotected_count(&t->unprotected, now_ms) >= UNPROTECTED_MIN) {
        return "protection_refused";
    }
    if (t->failure[0] != '\0') {
        return t->failure;
    }
    return streak_is_failing(&t->streak, t->last_booked_ms, now_ms) ? t->streak.cause : NULL;
}

void principal_totals_append(const struct principal_totals *p, struct bytes *out)
{
    text_append(out, slice_of(p->name));
    bytes_append_u8(out, (uint8_t)p->role);
    for (int r = 0; r < TRANSACTION_RESULTS; r++) {
        bytes_append_u64(out, p->totals.counts[r]);
    }
    text_append(out, slice_of(p->totals.failure));
    bytes_append_u64(out, p->totals.last_booked_ms);
    unprotected_append(&p->totals.unprotected, out);
    text_append(out, slice_of(p->totals.streak.cause));
    bytes_append_u8(out, (uint8_t)p->totals.streak.n);
    for (unsigned i = 0; i < p->totals.streak.n; i++) {
        bytes_append_u64(out, p->totals.streak.at_ms[i]);
    }
}

static void id_take(struct cursor *in, char *out, size_t size)
{
    const struct slice id = text_take_id(in);

    in->failed |= id.len >= size;
    snprintf(out, size, "%.*s", (int)id.len, id.len > 0 ? id.base : "");
}

static void streak_take(struct cursor *in, struct streak *s)
{
    id_take(in, s->cause, sizeof s->cause);
    const unsigned n = cursor_u8(in);

    in->failed |= n > STREAK_FAILURES;
    for (s->n = 0; s->n < n && !in->failed; s->n++) {
        s->at_ms[s->n] = cursor_u64(in);
    }
}

bool principal_totals_take(struct cursor *in, struct principal_totals *p)
{
    id_take(in, p->name, sizeof p->name);
    const unsigned role = cursor_u8(in);

    in->failed |= role != ROLE_PROVIDER && role != ROLE_GATEWAY && role != ROLE_PLATFORM;
    p->role = in->failed ? ROLE_NONE : (enum role)role;
    for (int r = 0; r < TRANSACTION_RESULTS; r++) {
        p->totals.counts[r] = cursor_u64(in);
    }
    id_take(in, p->totals.failure, sizeof p->totals.failure);
    p->totals.last_booked_ms = cursor_u64(in);
    unprotected_take(in, &p->totals.unprotected);
    streak_take(in, &p->totals.streak);
    return !in->failed;
}
