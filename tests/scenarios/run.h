/* One table while it runs, and what the parts of the runner offer each other. */
#ifndef FLORIN_SCENARIO_RUN_H
#define FLORIN_SCENARIO_RUN_H

#include "statemachine/types/staff/approval.h"
#include "statemachine/types/zone_rules.h"
#include "tests/scenarios/words.h"
#include "tests/unit/support/ledger_fixture.h"

struct run {
    struct fixture memory;     /* never makes a checkpoint */
    struct fixture checkpoint; /* makes one after every line */
    struct command last;       /* for `again`; borrows from last_words */
    struct words last_words;
    uint8_t hashes[2][SECRET_HASH_BYTES];    /* of the command's token and its parent's */
    struct compiled_zone zone;               /* of the last `update` */
    char terms[sizeof(struct terms)];        /* encoded, of the last rule set */
    struct bytes payload;                    /* of the last play or payment */
    char row[sizeof "18446744073709551615"]; /* the seq of the last `row=` */
    char stop_id[ID_MAX + 1];                /* of the last `lift` */
    unsigned level;                          /* now */
    unsigned final_level;                    /* of this pass through the file */
    int final_level_line;                    /* the file's last `level` line, or 0 */
    uint64_t origin;
    uint64_t seen_revision; /* by the last `revision` line */
    const char *file;
    int line;
    unsigned passed, failed;
};

/* Says what is wrong with this line; returns false. */
bool run_fail(const struct run *r, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* commands.c: the line's command; *known is false when its first word is none. */
bool run_command_of(struct run *r, struct words *w, struct command *c, bool *known);
bool run_amount(struct run *r, const char *text, struct decimal *d);

/* The lines that are about more than one movement of money, each in its own words. */
typedef bool (*run_verb)(struct run *r, struct words *w, struct command *c);
bool run_withdraw(struct run *r, struct words *w, struct command *c);
bool run_withdraw_end(struct run *r, struct words *w, struct command *c);
bool run_round_close(struct run *r, struct words *w, struct command *c);
bool run_together(struct run *r, struct words *w, struct command *c);
bool run_session(struct run *r, struct words *w, struct command *c);
bool run_session_end(struct run *r, struct words *w, struct command *c);
bool run_rotate(struct run *r, struct words *w, struct command *c);
bool run_authenticate(struct run *r, struct words *w, struct command *c);
bool run_state(struct run *r, struct words *w, struct command *c);
bool run_remind(struct run *r, struct words *w, struct command *c);
bool run_limit_list(struct run *r, struct words *w, int at, struct command *c);
bool run_rule_set(struct run *r, struct words *w, struct command *c);
bool run_join(struct run *r, struct words *w, struct command *c);
bool run_import(struct run *r, struct words *w, struct command *c);
bool run_moved(struct run *r, struct words *w, struct command *c);
bool run_used(struct run *r, struct words *w, struct command *c);
bool run_link(struct run *r, struct words *w, struct command *c);
bool run_break(struct run *r, struct words *w, struct command *c);
bool run_update(struct run *r, struct words *w, struct command *c);
bool run_limit(struct run *r, struct words *w, struct command *c);
bool run_password(struct run *r, struct words *w, struct command *c);
bool run_policy(struct run *r, struct words *w, struct command *c);
bool run_key_switch(struct run *r, struct words *w, struct command *c);
bool run_asks(struct run *r, struct words *w, struct command *c);
/* `as NAME` before a command: takes it off the words and gives the actor. False: there is none. */
bool run_as(struct words *w, struct actor *by);

const uint8_t *run_token_hash(uint8_t hash[SECRET_HASH_BYTES], const char *token);

/* dialect.c */
bool run_play(struct run *r, struct words *w, struct command *c);
bool run_payment(struct run *r, struct words *w, struct command *c);
bool run_ask_kept(struct run *r, struct fixture *f, struct words *w);
bool run_grant(struct run *r, struct words *w, struct command *c);
bool run_check_play(struct run *r, const struct outcome *o, const char *what, const char *expected);
bool run_ask_unallocated(struct run *r, struct fixture *f, struct words *w);
bool run_ask_grant(struct run *r, struct fixture *f, struct words *w);

/* bonus.c */
bool run_bonus(struct run *r, struct words *w, struct command *c);
bool run_rounds(struct run *r, struct words *w, struct command *c);
bool run_rounds_step(struct run *r, struct words *w, struct command *c);
bool run_forfeit(struct run *r, struct words *w, struct command *c);
bool run_expire(struct run *r, struct words *w, struct command *c);
bool run_weights(struct run *r, struct words *w, struct command *c);
bool run_check_bonus(struct run *r, const struct outcome *o, const char *what,
                     const char *expected);
bool run_ask_funds(struct run *r, struct fixture *f, struct words *w);
bool run_ask_bonus(struct run *r, struct fixture *f, struct words *w);

/* stops.c. run_ceilings_of reads the words from `at` on. A provider without a loss has 0. */
bool run_ceilings(struct run *r, struct words *w, struct command *c);
bool run_ceilings_of(struct run *r, const struct words *w, int at, struct command *c);
bool run_stop(struct run *r, struct words *w, struct command *c);
bool run_lift(struct run *r, struct words *w, struct command *c);
bool run_ask_stops(struct run *r, struct fixture *f, struct words *w);
bool run_ask_loss(struct run *r, struct fixture *f, struct words *w);
bool run_find_loss(struct run *r, struct fixture *f, const char *provider, const char *currency,
                   wide_sum *loss_minor, uint8_t *scale);

/* reopening.c */
bool run_phase(struct run *r, struct words *w, struct command *c);
bool run_ask_rejected(struct run *r, struct fixture *f, struct words *w);

/* reconciliations.c */
bool run_save_step(struct run *r, struct words *w, struct command *c);
bool run_resolve(struct run *r, struct words *w, struct command *c);
bool run_ask_reconciliation(struct run *r, struct fixture *f, struct words *w);

/* approvals.c */
bool run_allow(struct run *r, struct words *w, struct command *c);
bool run_dismiss(struct run *r, struct words *w, struct command *c);
bool run_decide_approval(struct run *r, struct words *w, struct command *c);
bool run_rewind(struct run *r, struct words *w, struct command *c);
bool run_ask_approval(struct run *r, struct fixture *f, struct words *w);
bool run_find_approval(struct fixture *f, const char *number, struct approval *a);

/* commands_fields.c: `do PRINCIPAL TYPE FIELD=VALUE ...` */
bool run_do(struct run *r, struct words *w, struct command *c);

/* Words that come in pairs from `at` on, up to the word `end` or the last. False when one is not
 * among those that a money command knows. */
bool run_options(struct run *r, struct words *w, int at, struct command *c);

/* expect.c: what stands behind the arrow. */
bool run_check_outcome(struct run *r, const struct words *w, const struct outcome *o);
bool run_same_amount(struct run *r, const char *what, const char *expected, wide_sum minor,
                     uint8_t scale);

/* questions.c: `... = ...`, asked of one of the two machines; questions_data.c: those that are not
 * about money. */
bool run_ask(struct run *r, struct fixture *f, const struct query *q, struct bytes *out,
             struct answer *a);
bool run_ask_rounds(struct run *r, struct fixture *f, struct words *w);
bool run_ask_accounts(struct run *r, struct fixture *f, struct words *w);
bool run_ask_status(struct run *r, struct fixture *f, struct words *w);
bool run_ask_doubts(struct run *r, struct fixture *f, struct words *w);
bool run_ask_plays(struct run *r, struct fixture *f, struct words *w);
bool run_ask_metadata(struct run *r, struct fixture *f, struct words *w);
bool run_ask_hold_cause(struct run *r, struct fixture *f, struct words *w);
bool run_ask_profile(struct run *r, struct fixture *f, struct words *w);
bool run_ask_limit(struct run *r, struct fixture *f, struct words *w);
bool run_ask_password(struct run *r, struct fixture *f, struct words *w);
bool run_ask_principal(struct run *r, struct fixture *f, struct words *w);
bool run_ask_key(struct run *r, struct fixture *f, struct words *w);
bool run_ask_session(struct run *r, struct fixture *f, struct words *w);
bool run_ask_actions(struct run *r, struct fixture *f, struct words *w);
bool run_ask_action(struct run *r, struct fixture *f, struct words *w);
bool run_question(struct run *r, struct fixture *f, struct words *w);

/* Sets the field that FIELD=VALUE names. */
bool run_pair(struct run *r, const char *pair, struct command *c);

/* revision.c */
bool run_if_revision(struct run *r, struct words *w, struct command *c);
bool run_ask_revision(struct run *r, struct fixture *f, struct words *w);

#endif
