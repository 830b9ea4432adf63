/* What the parts of the generator share. */
#ifndef FLORIN_MODEL_GENERATE_H
#define FLORIN_MODEL_GENERATE_H

#include "tests/model/model.h"
#include "tests/model/script.h"

enum { LATE_MAX = 16, INSTANTS = 8 };

struct generator {
    struct script *script;
    struct chance chance;
    enum cluster_phase phase; /* probably: it does not see the outcomes */
    struct model model;       /* follows a tight episode, so that commands can aim at its state */

    /* This episode's character. */
    unsigned players, providers, gateways, currencies; /* how many of the names there are */
    unsigned ids;            /* how many ids there are: few make conflicts */
    unsigned repeat_percent; /* an earlier command again, the same or altered */
    unsigned late_percent;   /* held back for a while */
    unsigned huge_percent;   /* amounts near what an int64 holds */
    unsigned commands_per_entry;
    unsigned checkpoint_every, reopen_every;
    bool focused; /* one currency and few restrictions, so that commands build on each other */
    bool tight;   /* focused, with balances near zero and only the changes of generator_pressure */
    bool hoards;  /* withdrawals that stay: until a player has too many */
    unsigned rounds, sessions; /* how many names of them */
    unsigned wins, deposits, atomic, round_closes, holds, session_commands, updates; /* weights */

    size_t upgrade_step; /* at or beyond the script's end: it stays at level 1 */
    size_t level_3_step; /* likewise; if equal, level 2 is skipped */
    size_t level_4_step, level_5_step, level_6_step, level_7_step, level_8_step, level_9_step,
        level_10_step, level_11_step;          /* likewise */
    unsigned long_percent;                     /* ids that need level 2 */
    unsigned reference_percent;                /* steps of a play that have a reference */
    unsigned disputes, staff, plays, payments; /* weights; zero until level_2 */
    unsigned bonuses;                          /* a weight from level_3 on */
    unsigned bonus_rounds; /* the first of a few rounds that are newer than most bonuses */
    bool level_2; /* set a little before the upgrade, so that some commands come too early */
    bool level_3, level_4, level_5, level_6; /* likewise */

    /* All that were made so far, those held back too. */
    const struct command **made;
    size_t n_made, made_room;
    size_t n_sent; /* n_made when the last step was complete */
    size_t n_old;  /* made before the newest upgrade above level 2; 0 until then */
    size_t past;   /* if not 0, the next command continues what was recent at this n_made */
    const struct command *payment; /* the newest payment event that brought money, as a deposit */
    const struct command *charge;  /* likewise, the refund or dispute last reported or reversed */
    const struct command *grant;   /* the newest */
    const struct command *late[LATE_MAX];
    unsigned n_late;
    uint64_t origin;
    uint64_t time_ms;
    uint64_t instants[INSTANTS]; /* when something ends: a good time to look */
    unsigned n_instants;
    unsigned tokens;  /* made so far */
    unsigned n_staff; /* keys with an allowance, likewise */
};

static inline bool generator_percent(struct generator *g, unsigned percent)
{
    return chance_in(&g->chance, percent, 100);
}

/* Copies that live as long as the script. */
const struct command *generator_keep(struct generator *g, const struct command *c);
struct slice generator_text(struct generator *g, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

struct slice generator_bytes(struct generator *g, const void *data, size_t len);
/* An id of ID_MAX bytes that needs level 2. */
struct slice generator_long_id(struct generator *g, unsigned number);

struct slice generator_player(struct generator *g);
struct slice generator_provider(struct generator *g);
struct slice generator_gateway(struct generator *g);
struct slice generator_currency(struct generator *g);
struct slice generator_id(struct generator *g);
struct slice generator_round(struct generator *g);
struct slice generator_game(struct generator *g);
struct slice generator_session(struct generator *g);
struct decimal generator_amount(struct generator *g);
enum ids_scope generator_ids_scope(struct generator *g);
const uint8_t *generator_token(struct generator *g); /* a new one, sometimes an earlier one */

/* Something will happen then: the clock will stop there, perhaps. */
void generator_instant(struct generator *g, uint64_t after_ms);

/* An earlier command of this type, or NULL when a few looks found none. */
const struct command *generator_earlier(struct generator *g, enum command_type type);

/* The same with the principal, player and currency of `place`, and more likely a recent one. */
const struct command *generator_nearby(struct generator *g, const struct command *place,
                                       enum command_type type);

/* Gives *c an origin and keeps a copy for later commands to name or repeat. */
const struct command *generator_remember(struct generator *g, struct command *c);

/* A new bet, win or rollback in the wallet and round of `place`. Returns what it names, or NULL. */
const struct command *generator_step(struct generator *g, const struct command *place,
                                     enum command_type type, struct command *c);

/* The currencies, principals and players that an episode begins with, the `i`th; false behind the
 * last one. */
bool generator_world(struct generator *g, unsigned i, struct command *c);

/* A command by chance: type, names, all. */
void generator_command(struct generator *g, struct command *c);

/* The parts of it. */
void generator_stake(struct generator *g, struct command *c); /* bet or win */
void generator_rollback(struct generator *g, struct command *c);
void generator_atomic(struct generator *g, struct command *c);
void generator_withdraw(struct generator *g, struct command *c);
void generator_end_hold(struct generator *g, struct command *c); /* confirm or cancel */
void generator_round_close(struct generator *g, struct command *c);
void generator_session_open(struct generator *g, struct command *c);
void generator_session_use(struct generator *g, struct command *c); /* the other three */
void generator_player_update(struct generator *g, struct command *c);
void generator_update(struct generator *g, struct command *c); /* principal, key, password */
void generator_create(struct generator *g, struct command *c);
void generator_action(struct generator *g, struct command *c);

/* generate_upgrade.c */
/* The command for this step if it is the upgrade or one of the set-up commands that follow it. */
bool generator_upgrade(struct generator *g, size_t step, struct command *c);
void generator_by_staff(struct generator *g, struct command *c); /* principal, key and reason */
/* Changes a provider's shortfall, settlement and max_win, or a player's limits and time zone. */
void generator_pressure(struct generator *g, struct command *c);
/* Adds level 2 fields to a new command. At any level, most wins get a real bet. */
void generator_extend(struct generator *g, struct command *c);
/* The gateway or one of the platforms. */
struct slice generator_reporter(struct generator *g, struct slice gateway);

/* protection/generate_rule_sets.c */
void generator_rule_set(struct generator *g, struct command *c);
/* An update of a rule set or of a limit that needs level 3, or a request to return. */
void generator_protection(struct generator *g, struct command *c);

/* settle/generate.c */
void generator_settle(struct generator *g, struct command *c);
/* Now and then directs a new command at a recent settle, or gives it an if_seq. */
void generator_aim_at_settle(struct generator *g, struct command *c);
void generator_settle_final(struct generator *g, struct command *c);
/* May add `missing_win` to a release. */
void generator_release_missing_win(struct generator *g, struct command *c);

/* payment/generate.c */
void generator_chargeback(struct generator *g, struct command *c); /* or refund */
void generator_reversal(struct generator *g, struct command *c);
void generator_return(struct generator *g, struct command *c);
/* Directs most confirmations and cancellations at an open withdrawal; may add `not_paid`. */
void generator_aim_at_hold(struct generator *g, struct command *c);
/* May add `paid` or `check_debt` to a confirmation. */
void generator_report_payout(struct generator *g, struct command *c);

/* Makes a gateway Adyen or Stripe, or enters the appeal of a dispute that its gateway has decided.
 */
void generator_appeal(struct generator *g, struct command *c);

/* payment/generate_sequel.c: from level 9, may make a payment that follows a recent one, and then
 * returns true. */
bool generator_payment_sequel(struct generator *g, struct command *c);

/* staff/generate_review.c */
void generator_correction(struct generator *g, struct command *c); /* or opening balance */
void generator_review(struct generator *g, struct command *c);     /* void or release */
/* May turn a command that has a preview into one, or give it a max_write_off. */
void generator_preview(struct generator *g, struct command *c);
/* May give a command the present or an outdated revision of its player. */
void generator_view(struct generator *g, struct command *c);
/* An update that sets or removes a few of twenty metadata keys. */
void generator_metadata(struct generator *g, struct command *c);
/* Closings with and without records, reopenings, and blocks during a break. */
void generator_closing(struct generator *g, struct command *c);
/* May make a command that follows a recent void or unallocated payment, and then returns true. */
bool generator_sequel(struct generator *g, struct command *c);

/* staff/generate_stake.c: from level 9, may make the next step after a recent void, held win,
 * retake or fee, and then returns true. */
bool generator_stake_sequel(struct generator *g, struct command *c);

/* voids/generate.c: from level 10, may make the next step of a voided play or close a row of the
 * exceptions report, and then returns true. */
bool generator_void_sequel(struct generator *g, struct command *c);

/* protection/generate_lock.c */
void generator_lock(struct generator *g, struct command *c);

/* import/generate.c */
void generator_import(struct generator *g, struct command *c);
void generator_import_usage(struct generator *g, struct command *c);
/* May make an opening balance a debt, or give a grant `wagering_left`. */
void generator_open_state(struct generator *g, struct command *c);

/* protection/generate_person.c: a linked account's creation, or a link, break or exclusion. */
void generator_person(struct generator *g, struct command *c);

/* bonus/generate_links.c */
/* May add a reference or a deposit, and then moves the grant to that deposit's wallet. */
void generator_link_terms(struct generator *g, struct command *c, struct bonus_terms *terms);
/* Gives some wins a reference, and directs some chargebacks at the deposit of a bonus. */
void generator_link(struct generator *g, struct command *c);

/* bonus/free_rounds.c */
void generator_free_rounds(struct generator *g, struct command *c);
void generator_rounds_step(struct generator *g, struct command *c); /* or cancellation */

/* bonus/generate.c */
void generator_bonus(struct generator *g, struct command *c);
void generator_bonus_terms(struct generator *g, struct command *c); /* sets the payload */
void generator_forfeit(struct generator *g, struct command *c);
void generator_expire(struct generator *g, struct command *c);
void generator_weights(struct generator *g, struct command *c);
/* Moves much of the play into new rounds, because only those belong to a bonus. */
void generator_aim_at_bonus(struct generator *g, struct command *c);

/* generate_aim.c: in a tight episode, these aim a new command at the model's state. */
void generator_steer_balance(struct generator *g, struct command *correction);
void generator_aim_review(struct generator *g, struct command *c);
void generator_aim_fee(struct generator *g, struct command *atomic);
/* Mostly false for g->made[i] if it is a bet, win or rollback that was not applied. */
bool generator_is_promising(struct generator *g, size_t i);

/* dialect/generate_play.c and dialect/generate_payment.c */
void generator_play(struct generator *g, struct command *c);
void generator_alter_play(struct generator *g, struct command *c);
void generator_grant(struct generator *g, struct command *c);
void generator_payment(struct generator *g, struct command *c);
void generator_kept_retried(struct generator *g, struct command *c);

/* shard/generate.c: in half of the tight episodes, adds the evidence of a claim to a new command,
 * or replaces it by a command from another shard. */
void generator_shard(struct generator *g, struct command *c);

/* Most changes of the configuration say by whom they came. */
void generator_actor(struct generator *g, struct command *c);
/* At level 3, makes some payments of a platform those of a key with scopes. */
void generator_staff(struct generator *g, struct command *c);

/* Changes one thing or two of an earlier command: an id that is used for something else. */
void generator_alter(struct generator *g, struct command *c);

/* staff/generate.c: true if it has made a key with an allowance, or a decision about an approval.
 */
bool generator_approval(struct generator *g, struct command *c);
/* Sometimes sends a new command under such a key. */
void generator_allowance(struct generator *g, struct command *c);

/* reopening/generate.c: true if it has made a command that changes the phase. */
bool generator_reopening(struct generator *g, struct command *c);

#endif
