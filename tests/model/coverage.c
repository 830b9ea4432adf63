#include "tests/model/coverage.h"

#include <inttypes.h>
#include <stdio.h>

#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/zone_rules.h"
#include "tests/model/money_commands.h"
#include "tests/model/money/rules.h"
#include "tests/model/payment/rules.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/voids/rules.h"

struct situation {
    const char *name;
    bool met;
};

static void count_situations(struct coverage *seen, struct model *m, const struct record *r)
{
    const struct m_note *note = &m->notes[r->seq - 1];
    const struct record *subject = &m->records[note->subject_seq - 1];
    const struct record *bet = model_bet_of(m, subject);
    enum shortfall policy = model_shortfall(m, r->principal);
    bool is_rollback = r->type == COMMAND_ROLLBACK, in_list = m->seq > m->call.seq_before + 1;
    bool with_house = is_rollback && r->amount_minor + model_owed(r) < r->requested_minor;
    bool old = is_old(m, subject->seq), is_part = r->requested_minor < subject->requested_minor;
    const struct situation situations[SITUATIONS] = {
        {"debt and shortfall in a list", in_list && with_house && model_owed(r) > 0},
        {"debt under reject", policy == SHORTFALL_REJECT && model_owed(r) > 0},
        {"refund undone", r->reinstates},
        {"old bet reinstated", r->reinstates && old},
        {"shortfall returned", with_house && r->credit.kind == ACCOUNT_PLAYER},
        {"early win reversed", is_rollback && bet != NULL && bet->seq > subject->seq},
        {"released win reversed", subject->held && note->undoes_in != 0 && !old},
        {"old held win ended", subject->held && old},
        {"held adjustment ended", subject->type == COMMAND_ADJUST},
        {"win reversed with its fee", m->notes[subject->seq - 1].fee_minor > 0 && in_list},
        {"rollback after a move west",
         is_rollback &&
             note->day > zone_rules_day(model_player(m, r->player)->zone_rules, r->at_ms)},
        {"settle restored", record_provisional_minor(r) > 0},
        {"settle held again", note->suspends},
        {"replaced settle ended", subject->type == COMMAND_SETTLE && is_part},
        {"part of a dispute returned", r->type == COMMAND_REVERSAL && is_part},
        {"part returned to the house", r->type == COMMAND_UNALLOCATED && is_part},
        {"wins split again", subject->type == COMMAND_BET && r->bonus.won_minor != 0},
        {"new split unpaid", note->bonus.from_debt > 0 || note->bonus.from_house > 0},
        {"bonus stake reinstated", r->reinstates && r->bonus.amount_minor > 0},
        {"conversion lowered", r->bonus.converted_minor < 0},
        {"bonus value below zero", r->bonus.value_minor < 0},
        {"bonus win released", r->type == COMMAND_WIN_RELEASE && r->bonus.won_minor > 0},
        {"bonus settle undone", note->settle_seq != 0 && r->bonus.id.len > 0},
    };

    for (size_t i = 0; i < SITUATIONS; i++) {
        seen->situations[i].name = situations[i].name;
        seen->situations[i].count += situations[i].met;
    }
}

static void count_links(struct coverage *seen, struct model *m, const struct record *r)
{
    const struct m_note *note = &m->notes[r->seq - 1];
    const struct m_bonus *spins = model_referenced(m, r->principal, r->player, r->spins);
    const struct m_hold *hold =
        r->type == COMMAND_WITHDRAW_CONFIRM || r->type == COMMAND_WITHDRAW_CANCEL
            ? model_hold(m, r->principal, r->player, r->original)
            : NULL;
    const bool replaces = r->type == COMMAND_WIN && note->settle_seq != 0;
    const struct situation links[LINKS] = {
        {"settle replaced", replaces},
        {"level 3 settle replaced", replaces && note->settle_seq <= m->level_3_seq},
        {"win with a reference", spins != NULL && note->basis.is_spin},
        {"reference of an ended bonus", spins != NULL && spins->state != BONUS_ACTIVE},
        {"bonus lost with its deposit", takes_back_deposit(r->type) && r->bonus.id.len > 0},
        {"several bonus stakes",
         r->type == COMMAND_BET && note->bonus.seq != 0 && m->call.stakes_minor > r->amount_minor},
        {"bonus bet in a session",
         r->type == COMMAND_BET && note->bonus.seq != 0 && r->game.len == 0 && r->session.len > 0},
        {"kept hold ended", hold != NULL && hold->kept},
        {"refused payout ended", hold != NULL && hold->tried_by.len > 0},
        {"win after a final settle", record_final_settle(r).len > 0},
        {"missing win released", record_is(r, CATEGORY_MISSING_WIN)},
        {"another win released", record_is(r, CATEGORY_ANOTHER_WIN)},
        {"held win offset a loss", note->offset_minor > 0},
        {"bonus win corrected", note->basis.place != 0 && r->bonus.amount_minor > 0},
        {"uncertain correction listed", note->basis.place != 0 && note->bonus.unmatched},
        {"voided win corrected", note->corrects_void && r->held},
        {"stake lost again", note->lost_again_in != 0},
        {"payment reopened", m->call.type == COMMAND_REVERSAL && r->type == COMMAND_UNALLOCATED},
        {"ticket unsettled", record_is(r, CATEGORY_UNSETTLES)},
        {"paid under a lock", record_is(r, CATEGORY_PAID_UNDER_LOCK)},
        {"paid after its hold",
         record_is(r, CATEGORY_PAID_AFTER_CANCEL) || record_is(r, CATEGORY_PAID_AFTER_EXPIRY)},
        {"hold ended in doubt", record_is(r, CATEGORY_IN_DOUBT)},
        {"free spin settled", r->type == COMMAND_SETTLE && note->basis.is_spin},
        {"late spin held", r->held && note->basis.is_spin && r->bonus.state == BONUS_CONVERTED},
        {"free rounds with funds", m->call.type == COMMAND_FREE_ROUNDS && r->requested_minor > 0},
    };

    for (size_t i = 0; i < LINKS; i++) {
        seen->links[i].name = links[i].name;
        seen->links[i].count += m->level_4 && links[i].met;
    }
}

/* The rules of level 9. Several show only in a rejection, or book no record. */
static void count_desk_rules(struct coverage *seen, struct model *m, const struct command *c,
                             enum verdict verdict)
{
    const bool applied = verdict == VERDICT_APPLIED, booked = m->seq > m->call.seq_before;
    const struct record *last = booked ? &m->records[m->seq - 1] : NULL;
    const struct situation rules[DESK_RULES] = {
        {"outdated view", verdict == VERDICT_PLAYER_CHANGED},
        {"retry with a revision", applied && c->if_revision != 0 &&
                                      c->type != COMMAND_PLAYER_UPDATE &&
                                      c->type != COMMAND_FREE_ROUNDS && !c->dry_run && !booked},
        {"records kept", applied && (c->sets & SET_KEEP_RECORDS) != 0},
        {"plain closing refused", verdict == VERDICT_RECORDS_KEPT},
        {"erasure decided",
         (c->sets & SET_ERASE) != 0 && (applied || verdict == VERDICT_BALANCE_NOT_ZERO)},
        {"block queued", m->call.block_waits},
        {"refused entry ignored", m->call.meets_refusal},
        {"jackpot held after a void",
         booked && last->win_kind == WIN_JACKPOT && m->notes[m->seq - 1].corrects_void},
        {"rollback after a win", booked && m->notes[m->seq - 1].follows_win},
    };

    for (size_t i = 0; i < DESK_RULES; i++) {
        seen->desk_rules[i].name = rules[i].name;
        seen->desk_rules[i].count += m->level_9 && rules[i].met;
    }
}

static bool has_suffix(struct slice id, const char *suffix)
{
    return foreign_id_strip(&id, slice_of(suffix));
}

/* The rules of level 10. `r` is a record of the command, or all zero if it has made none. */
static void count_money_rules(struct coverage *seen, struct model *m, const struct command *c,
                              enum verdict verdict, const struct record *r)
{
    const struct m_note *note = r->seq != 0 ? &m->notes[r->seq - 1] : &(struct m_note){0};
    const bool ends_fee = r->type == COMMAND_ROLLBACK && note->subject_seq != 0 &&
                          m->records[note->subject_seq - 1].type == COMMAND_ADJUST;
    const bool is_chargeback = r->type == COMMAND_CHARGEBACK && r->verdict == VERDICT_APPLIED &&
                               c->type == COMMAND_CHARGEBACK;
    const struct situation rules[MONEY_RULES] = {
        {"held after a void", note->cause == HOLD_CAUSE_STAKE_VOIDED},
        {"held after a round void", note->cause == HOLD_CAUSE_ROUND_VOIDED},
        {"held after a rollback", note->cause == HOLD_CAUSE_STAKE_RETURNED},
        {"held after a rejection", note->cause == HOLD_CAUSE_BET_REJECTED},
        {"held for its unknown bet", note->cause == HOLD_CAUSE_BET_UNKNOWN},
        {"stake retaken", record_is(r, CATEGORY_RETAKE)},
        {"stake voided again", record_is(r, CATEGORY_VOID_AGAIN)},
        {"released without a stake", r->type == COMMAND_WIN_RELEASE && note->lacks_stake},
        {"paid bet rolled back unseen", r->type == COMMAND_ROLLBACK && note->lacks_stake},
        {"paid bet rejected", r->type == COMMAND_BET && note->lacks_stake},
        {"win rejected for good", record_is(r, CATEGORY_UNPAID)},
        {"void of a winning bet", verdict == VERDICT_BET_HAS_RESULT},
        {"round void with an unclear fee", verdict == VERDICT_FEE_UNCLEAR},
        {"release without a choice", verdict == VERDICT_WHICH_WIN},
        {"fee returned with its round", ends_fee && c->type == COMMAND_ROUND_VOID},
        {"debt instead of clamp",
         r->type == COMMAND_ROLLBACK && model_owed(r) > 0 &&
             model_principal(m, r->principal)->policy.shortfall == SHORTFALL_CLAMP},
        {"debtor not paid", verdict == VERDICT_PLAYER_IN_DEBT &&
                                c->type == COMMAND_WITHDRAW_CONFIRM && !c->check_debt},
        {"two reports paired", m->call.pairs},
        {"refunded deposit charged back",
         is_chargeback && model_taken_from(m, note->deposit_seq) >
                              m->records[note->deposit_seq - 1].amount_minor},
        {"funds hidden", m->call.hides_funds},
        {"prize without a session", r->type == COMMAND_WIN && r->verdict == VERDICT_APPLIED &&
                                        model_lacks_session(m, c) && r->bet.len == 0},
        {"plain closing kept records", verdict == VERDICT_APPLIED && c->status == PLAYER_CLOSED &&
                                           !(c->sets & SET_KEEP_RECORDS) &&
                                           model_player(m, c->player)->records_kept},
        {"unseen block kept", verdict == VERDICT_REVISION_REQUIRED},
        {"metadata full", verdict == VERDICT_METADATA_FULL},
    };

    for (size_t i = 0; i < MONEY_RULES; i++) {
        seen->money_rules[i].name = rules[i].name;
        seen->money_rules[i].count += m->level_10 && rules[i].met;
    }
}

/* The rules of level 11. `r` is as above. */
static void count_void_rules(struct coverage *seen, struct model *m, const struct command *c,
                             enum verdict verdict, const struct record *r)
{
    const struct m_note *note = r->seq != 0 ? &m->notes[r->seq - 1] : &(struct m_note){0};
    const struct record *subject = note->subject_seq != 0 ? &m->records[note->subject_seq - 1] : r;
    const bool is_later = record_is(r, CATEGORY_AFTER_VOID),
               retakes = record_is(r, CATEGORY_RETAKE);
    const bool decides = r->type == COMMAND_RESOLVE, applied = r->verdict == VERDICT_APPLIED;
    const bool voids_adjustment =
        r->type == COMMAND_ROLLBACK && !retakes && subject->type == COMMAND_ADJUST;
    uint64_t row_seq = 0;
    const bool names_row = decides && slice_number(r->original, &row_seq) == 0;
    const struct m_bonus *spins =
        note->basis.is_spin ? model_bonus(m, note->basis.fixed.bonus) : NULL;
    const struct situation rules[VOID_RULES] = {
        {"win after a void", is_later && r->type == COMMAND_WIN && r->held},
        {"adjustment after a void", is_later && r->type == COMMAND_ADJUST && r->held},
        {"bet after a void", is_later && r->type == COMMAND_BET},
        {"loss after a void", is_later && r->type == COMMAND_WIN && r->amount_minor == 0},
        {"close after a void", is_later && r->type == COMMAND_ROUND_CLOSE},
        {"adjustment voided with its win",
         voids_adjustment && c->type == COMMAND_VOID && !slice_equal(c->original, subject->id)},
        {"payment voided with its round",
         voids_adjustment && c->type == COMMAND_ROUND_VOID && r->debit.kind == ACCOUNT_PLAYER},
        {"unclear adjustment", verdict == VERDICT_FEE_UNCLEAR},
        {"provider's version", decides && slice_is(r->category, "provider")},
        {"casino's version", decides && slice_is(r->category, "casino")},
        {"both versions", decides && slice_is(r->category, "both")},
        {"stake retaken by a release", retakes && c->type == COMMAND_WIN_RELEASE},
        {"win retaken", retakes && subject->type == COMMAND_WIN},
        {"bonus win retaken", retakes && subject->type == COMMAND_WIN && r->bonus.won_minor > 0},
        {"adjustment retaken", retakes && subject->type == COMMAND_ADJUST},
        {"win voided again", record_is(r, CATEGORY_VOID_AGAIN) && subject->type == COMMAND_WIN},
        {"old void undone",
         retakes && model_end(m, subject, "void")->transaction.seq <= m->level_10_seq},
        {"old hold decided", names_row && r->category.len > 0 && row_seq <= m->level_10_seq},
        {"release without a version",
         verdict == VERDICT_WHICH_VERSION && c->type == COMMAND_WIN_RELEASE},
        {"dismissal without a version",
         verdict == VERDICT_WHICH_VERSION && c->type == COMMAND_RESOLVE},
        {"row dismissed", decides && r->category.len == 0},
        {"row corrected", r->type == COMMAND_CORRECTION && applied && r->original.len > 0},
        {"row closed twice", verdict == VERDICT_ALREADY_RESOLVED},
        {"no such row", verdict == VERDICT_OTHER_ROW},
        {"charged back deposit refunded", r->type == COMMAND_REFUND && applied &&
                                              c->type == COMMAND_REFUND &&
                                              model_taken_from(m, note->deposit_seq) >
                                                  m->records[note->deposit_seq - 1].amount_minor},
        {"deposit rejected for good", r->type == COMMAND_DEPOSIT && record_is(r, CATEGORY_UNPAID)},
        {"deposit rejected for both", m->call.pairs && verdict != VERDICT_APPLIED},
        {"early win of a round held", note->cause == HOLD_CAUSE_BET_UNKNOWN && r->bet.len == 0},
        {"early win released by its bet", r->type == COMMAND_WIN_RELEASE && r->actor.len == 0},
        {"capped late spin paid", r->type == COMMAND_WIN && spins != NULL && !r->held &&
                                      r->amount_minor > 0 && spins->state == BONUS_CONVERTED &&
                                      spins->terms.reviews_late_spins},
    };

    for (size_t i = 0; i < VOID_RULES; i++) {
        seen->void_rules[i].name = rules[i].name;
        seen->void_rules[i].count += m->level_11 && rules[i].met;
    }
}

void coverage_add(struct coverage *seen, struct model *m, const struct command *c,
                  enum verdict verdict)
{
    count_desk_rules(seen, m, c, verdict);
    if (m->seq == m->call.seq_before) {
        count_money_rules(seen, m, c, verdict, &(struct record){0});
        count_void_rules(seen, m, c, verdict, &(struct record){0});
    }
    for (uint64_t i = m->call.seq_before; i < m->seq; i++) {
        count_money_rules(seen, m, c, verdict, &m->records[i]);
        count_void_rules(seen, m, c, verdict, &m->records[i]);
    }
    if (verdict != VERDICT_APPLIED || c->dry_run || !m->level_3) {
        return;
    }
    seen->types[c->type] += c->type != COMMAND_HANDOVER || m->seq > m->call.seq_before;
    for (uint64_t i = m->call.seq_before; i < m->seq; i++) {
        enum command_type type = m->records[i].type;

        /* These two are never sent on their own. */
        seen->types[type] += type == COMMAND_ADJUST || type == COMMAND_UNALLOCATED;
        seen->replaced_deposits += has_suffix(m->records[i].id, "replaced");
        seen->replaced_charges += has_suffix(m->records[i].id, "gateway");
        seen->play_flags |= m->call.flags;
        count_links(seen, m, &m->records[i]);
        if (m->notes[i].subject_seq != 0) {
            count_situations(seen, m, &m->records[i]);
        }
    }
    if (c->type == COMMAND_PAYMENT) {
        seen->payment_events[(uint8_t)c->payload.base[0]]++;
    }
}

/* Returns the number of rules that were never met. */
static unsigned report_required(unsigned level, const struct counted *rules, size_t n)
{
    unsigned gaps = 0;

    printf("model: from level %u, each at least once:", level);
    for (size_t i = 0; i < n; i++) {
        printf(" %s %" PRIu64 "%s", rules[i].name, rules[i].count, i + 1 < n ? "," : "\n");
        gaps += rules[i].count == 0;
    }
    return gaps;
}

unsigned coverage_report_gaps(const struct coverage *seen)
{
    unsigned gaps = 0;

    for (size_t i = 0; i < SITUATIONS; i++) {
        const char *name = seen->situations[i].name;

        printf("%s%s %" PRIu64, i == 0 ? "model: " : ", ", name != NULL ? name : "reversal",
               seen->situations[i].count);
    }
    printf(", deposit replaced %" PRIu64 ", charge replaced %" PRIu64 "\n", seen->replaced_deposits,
           seen->replaced_charges);
    for (size_t i = 0; i < LINKS; i++) {
        printf("%s%s %" PRIu64, i == 0 ? "model: from level 4: " : ", ", seen->links[i].name,
               seen->links[i].count);
    }
    printf("\n");
    gaps += report_required(FEATURE_LEVEL_9, seen->desk_rules, DESK_RULES);
    gaps += report_required(FEATURE_LEVEL_10, seen->money_rules, MONEY_RULES);
    gaps += report_required(FEATURE_LEVEL_11, seen->void_rules, VOID_RULES);
    for (unsigned i = 0; i <= UINT8_MAX; i++) {
        if ((is_money_command(i) || i == COMMAND_APPROVE || i == COMMAND_REJECT) &&
            seen->types[i] == 0) {
            printf("model: command %s was never applied\n", command_type_name(i));
            gaps++;
        }
        if (is_payment_event((char)i) && seen->payment_events[i] == 0) {
            printf("model: payment event %u was never applied\n", i);
            gaps++;
        }
    }
    if (seen->play_flags != PLAY_FLAGS_ALL) {
        printf("model: play flags %#x were never applied\n", PLAY_FLAGS_ALL & ~seen->play_flags);
        gaps++;
    }
    return gaps;
}
