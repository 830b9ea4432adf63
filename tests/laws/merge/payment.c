/* Law 3 across a merge, for a payment that the house has held on either copy. */
#include "tests/laws/merge/split.h"

constexpr int EVENTS = 8;

/* Reads payment p as its route does. */
static enum verdict read_payment(struct trial *t)
{
    struct fixture *f = &t->run.memory;
    struct bytes query = {0}, reply = {0};
    struct answer a;
    bool broken;

    query_encode(&(struct query){QUERY_UNALLOCATED, slice_of("psp"), .id = slice_of("p")}, &query);
    bool ok = machine_query(f->machine, query.base, query.len, &reply, &broken, &f->fault) == 0 &&
              answer_decode(reply.base, reply.len, &a, &f->fault) == 0;

    bytes_release(&query);
    bytes_release(&reply);
    return ok ? a.verdict : VERDICT_INVALID_STATE;
}

/* Gives the open payment of `holder` to a shard that is not part of the trial, and tells the owner.
 */
static bool hand_over(struct split *s, struct trial *holder)
{
    struct trial *const shards[] = {s->copies[OWNER], holder};
    struct command c;
    struct bytes commit = {0};

    for (unsigned i = 0; i < 1U + (holder != shards[0]); i++) {
        c = (struct command){0};
        upgrade(shards[i]);
        write_join(&c, &s->payload, SHARD_HOME);
        deliver_command(shards[i], &c);
    }
    c = (struct command){0};
    write_reserve(&c, &s->payload, slice_of("psp"), slice_of("p"), PEER);
    deliver_command(holder, &c);
    const struct outcome *o = &holder->run.memory.outcome;
    bool reserved = o->verdict == VERDICT_APPLIED;

    bytes_append_u8(&commit, HANDOVER_COMMIT);
    bytes_append(&commit, o->payload.base, o->payload.len);
    if (reserved) {
        send_command(s, OWNER,
                     &(struct command){COMMAND_HANDOVER, .payload = slice_of_bytes(&commit)});
    }
    bytes_release(&commit);
    return reserved;
}

/* Sends some events of payment p to a copy, and returns whether its player got the payment. */
static bool receive_payment(struct split *s, enum copy copy)
{
    struct trial *t = s->t, *own = s->copies[copy];
    struct books before = books_now(own);
    unsigned assign_at = chance_below(&t->chance, EVENTS / 2 + (copy == OWNER));

    send_to(s, copy, expand(t, "payment psp received p @ 300 {player ann||}"));
    bool credited = rise(own, &before, NET) > 0;

    for (unsigned i = 0; i < EVENTS / 2; i++) {
        struct text event =
            expand(t,
                   "payment psp {refunded {f1|f2} of p @ 30|disputed c of p @ 60|"
                   "reinstated {c|f1} of p%s}",
                   own->run.level < FEATURE_LEVEL_3
                       ? ""
                       : "|refund_failed f2 of p @ 30|partly_reinstated c of p @ {10|25}");

        if (i == assign_at && !credited) {
            credited = send_to(s, copy, expand(t, "payment psp staff_assign p player ann key k")) ==
                       VERDICT_APPLIED;
        }
        if (verdict_is_success(send_to(s, copy, event))) {
            s->sent[s->n_sent++] = event;
        }
    }
    return credited;
}

/* Each copy's house or player has borne some of the refunds and disputes of one payment. */
void merged_payment(struct trial *t)
{
    struct split s = {.t = t};
    struct text open =
        expand(t, "do office correction id=o player=ann currency=@ amount=1 reason=x");

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    open_copies(&s);
    send_split(&s, BOTH, open, false);
    s.n_sent = 0;
    if (one_in(t, 2)) {
        upgrade_all(&s);
    }
    bool level_2 = t->run.level < FEATURE_LEVEL_3, on_owner = !one_in(t, 4);
    bool handed =
        on_owner && !receive_payment(&s, OWNER) && one_in(t, 2) && hand_over(&s, s.copies[OWNER]);

    if (!receive_payment(&s, STRAY)) {
        close_copies(&s);
        return;
    }
    struct books before = books_now(t);

    upgrade(t);
    submit(t, "payment psp received p @ 300 player ann");
    bool credited = rise(t, &before, NET) > 0;

    for (unsigned i = 0; i < 2 * s.n_sent; i++) { /* twice, as one may precede what it needs */
        deliver(t, s.sent[i % s.n_sent]);
    }
    merge(&s);
    if (credited) {
        sometimes(t, handed, "a merge recalls a payment that was handed over");
        sometimes(t, level_2 && on_owner, "both copies have a payment of level 2");
        expect_merged(&s, ONLY(NET));
        expect_counted_once(&s);
        expect(t, books_now(s.copies[OWNER]).of[UNALLOCATED] == before.of[UNALLOCATED],
               "the owner's house keeps nothing of the payment");
        for (unsigned i = 0; i < s.n_sent; i++) {
            send_both(&s, s.sent[i], ONLY(NET));
        }
        send_both(&s, expand(t, "payment psp {refunded late of p @ 20|reinstated {c|f1} of p}"),
                  ONLY(NET));
        expect_repeatable(&s);
    }
    close_copies(&s);
}

/* The owner's shard has lost a payment that it had handed to the stray's, and credits a report of
 * it before a repair repeats the handover. */
void merged_after_lost_handover(struct trial *t)
{
    const int64_t unit = minor_per_unit(t);
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    bool ready = open_alike(&s);
    struct trial *owner = s.copies[OWNER], *lost = trial_copy(owner, owner->n_lines);
    struct trial *const holders[COPIES] = {lost, s.copies[STRAY]};
    const struct books before = books_now(owner);
    const unsigned n_shared = owner->n_lines, heard = chance_below(&t->chance, 4);
    const bool by_gateway = heard == 3 || one_in(t, 2);
    const bool is_mistaken = by_gateway && one_in(t, 3), is_corrected = one_in(t, 3);
    const int corrected = is_corrected ? 25 : 0; /* staff have taken that much of it back */

    for (unsigned i = 0; i < COPIES; i++) {
        ready &= submit(holders[i], "payment psp received p @ 30") &&
                 submit(holders[i], "payment psp disputed c of p @ 4");
    }
    ready &= submit(s.copies[STRAY], "payment psp staff_assign p player ann key k") &&
             submit(owner, "do %s deposit id=p player=ann currency=@ amount=%d gateway=psp",
                    by_gateway ? "psp" : "office", is_mistaken ? 25 : 30);
    ready &=
        !is_corrected ||
        submit(owner, "do office correction id=twice player=ann currency=@ amount=-%d reason=x",
               corrected);
    if (heard == 3) {
        ready &= submit(owner, "payment psp disputed c of p @ 4") &&
                 submit(owner, "payment psp partly_reinstated c of p @ 1");
    } else if (heard > 0) {
        ready &= submit(owner, "do {psp|office} chargeback id=c original=p player=ann currency=@ "
                               "amount=4 gateway=psp");
    }
    if (sometimes(t, ready && hand_over(&s, lost), "a repair has repeated a lost handover")) {
        merge(&s);
        expect(t, s.results[ADOPTION_DIFFERS] == 1, "staff decide the payment");
        const struct merge_comparison c = compare(&s);

        expect(t,
               merge_offers(&c, MERGE_SAME) == (!is_mistaken && !is_corrected && heard == 0) &&
                   merge_offers(&c, MERGE_OTHER) == !by_gateway &&
                   c.corrected_minor == corrected * unit,
               "staff are asked for an amount unless the reports agree");
        send_choice(&s, (struct merge_decision){MERGE_SAME_WITH_AMOUNT,
                                                (5 * is_mistaken + corrected) * unit});
        expect(t, rise(owner, &before, NET) == (heard == 3 ? 29 : 26) * unit,
               "the payment counts once");
        expect(t, read_payment(owner) == VERDICT_APPLIED, "the owner has the payment again");
        expect(t, send_to(&s, STRAY, expand(t, "payment psp received p @ 30")) == VERDICT_APPLIED,
               "the stray answers a resend that names no player of the owner");
        if (by_gateway && !is_mistaken && heard == 0 && one_in(t, 2)) {
            restore_owner(&s, n_shared);
            merge(&s);
            expect(t, s.results[ADOPTION_DIFFERS] == is_corrected,
                   "a third copy gets the payment once");
            if (is_corrected) {
                send_decision(&s, corrected * unit);
            }
        }
        send_to(&s, OWNER, expand(t, "payment psp reinstated c of p"));
        send_to(&s, OWNER, expand(t, "payment psp refunded f of p @ 5"));
        expect(t, rise(s.copies[OWNER], &before, NET) == 25 * unit, "its events reach the player");
        expect_repeatable(&s);
    }
    trial_close(lost);
    close_copies(&s);
}

/* A copy hears of payment p, of a dispute, or of both, perhaps after staff have mistyped them. */
static void mistype_and_report(struct split *s, enum copy copy, struct text deposit, bool is_whole)
{
    struct trial *t = s->t;

    if (!one_in(t, 3)) {
        send_to(s, copy, deposit);
    }
    if (!is_whole && one_in(t, 3)) {
        return;
    }
    send_to(s, copy, expand(t, "payment psp received p @ 100 {player ann|player ann|}"));
    if (!is_whole && one_in(t, 3)) {
        return;
    }
    send_to(s, copy, expand(t, "payment psp staff_assign p player ann key 1"));
    if (one_in(t, 2)) {
        send_to(s, copy,
                expand(t, "do clerk chargeback key=1 staff=yes id=c player=ann currency=@ "
                          "amount={5|20} gateway=psp original=other"));
    }
    if (is_whole || one_in(t, 2)) {
        send_to(s, copy, expand(t, "payment psp disputed c of p @ 20"));
    }
}

/* The stray ends with the gateway's figures, and so must the owner, whatever it had. */
void merged_replacement(struct trial *t)
{
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    bool ready =
        open_alike(&s) && send_split(&s, BOTH, expand(t, "key 1 platform clerk"), false) &&
        send_split(&s, BOTH, expand(t, "payment psp received other @ 50 player ann"), false);
    struct text deposit = expand(t, "do clerk deposit key=1 staff=yes id=p player=ann currency=@ "
                                    "amount={10|150} gateway=psp");

    if (ready && submit(t, "do psp deposit id=probe player=ann currency=@ amount=1000 gateway=psp "
                           "dry_run=yes")) {
        mistype_and_report(&s, OWNER, deposit, false);
        mistype_and_report(&s, STRAY, deposit, true);
        submit(t, "payment psp received p @ 100 player ann");
        submit(t, "payment psp disputed c of p @ 20");
        merge(&s);
        if (sometimes(t, s.results[ADOPTION_DIFFERS] == 0, "a replaced entry needs no decision")) {
            expect_merged(&s, ONLY(NET));
            expect_counted_once(&s);
            send_both(&s, expand(t, "payment psp received p @ 100 player ann"), ONLY(NET));
            send_both(&s, expand(t, "payment psp disputed c of p @ 20"), ONLY(NET));
            send_both(&s, expand(t, "payment psp reinstated c of p"), ONLY(NET));
            expect_repeatable(&s);
        }
    }
    close_copies(&s);
}
