/* The model's rules of level 11: plays in which staff have voided something, and the rows of the
 * exceptions report. Conventions are as in records.h. A play of NULL has no entries. */
#ifndef FLORIN_MODEL_VOIDS_RULES_H
#define FLORIN_MODEL_VOIDS_RULES_H

#include "tests/model/records.h"

/* plays.c */
/* The entry at this place of the list, or NULL if it has moved to another play. */
const struct record *model_member(struct model *m, const struct m_changed_play *play, unsigned i);
/* What the entries of a play are now. A voided win of zero does not count. */
struct m_versions {
    unsigned voided, held; /* without the voids that the provider has followed */
    bool has_voided_credit, has_voided_stake;
    bool has_kept_void; /* staff have decided the play since */
    bool is_disputed;   /* the provider's next entry continues the play */
    uint64_t open_seq;  /* the entry that the exceptions report lists, or 0 */
};
struct m_versions model_versions(struct model *m, const struct m_changed_play *play);
/* Whether staff have voided the entry, and its provider has not rolled it back too. */
bool model_void_is_open(struct model *m, const struct record *r);
/* Whether the entry is a credit that is held because of a void. */
bool model_awaits_version(struct model *m, const struct record *r);
/* The bet that a win names, unless the win came first below level 3; or NULL. */
const struct record *model_linked_bet(struct model *m, const struct record *win);
/* These two list the play of voids from below level 11 when they first meet one. */
struct m_changed_play *model_play_of(struct model *m, const struct record *entry);
struct m_changed_play *model_play_of_round(struct model *m, struct slice provider,
                                           struct slice player, struct slice round);
/* The play that a row can stand for. A void stands for that of its entry. */
struct m_changed_play *model_play_of_row(struct model *m, const struct record *row);
/* Before an operation's steps: one of them names this id. */
void model_expect_entry(struct model *m, const struct command *c, struct slice id);
/* Before a deed is decided: sets d->play and d->leaves_play. */
void model_find_play(struct model *m, struct deed *d);
/* Before an applied deed is recorded. Returns whether it gets the category after_void. */
bool model_continue_play(struct model *m, const struct deed *d);
/* After the provider's rollback of a win that was reversed already. */
void model_expect_rebooking(struct model *m, const struct record *win);
/* The voids of one operation, which join one play. */
struct m_voiding {
    struct m_changed_play *play;
    bool is_whole; /* of a round, or of all later entries */
    bool was_over; /* before the void, the entry's round had its result */
    uint64_t seq_before;
};
bool model_round_is_over(struct model *m, const struct record *member);
void model_join_void(struct model *m, uint64_t seq, struct m_voiding *voiding);
/* After the void of a round, which makes one play of all its voids. */
void model_join_round_void(struct model *m, const struct command *c);

/* request.c: a request is the applied bets, wins and adjustments of one command. */
bool model_is_item(const struct record *r);
/* The item of the request of `member` after `last`, or its first if that is NULL; NULL at the end.
 */
const struct record *model_next_of_request(struct model *m, const struct record *member,
                                           const struct record *last);
/* Whether the void of `entry` alone takes `r` with it, as an adjustment of the same request. */
bool model_goes_with(struct model *m, const struct record *r, const struct record *entry);
/* Adds the adjustments that go with the *n sorted entries of a round, or says that one is unclear.
 * `seqs` has room for `most`. */
enum verdict model_add_adjustments(struct model *m, uint64_t *seqs, size_t *n, size_t most);

/* decide.c */
/* Before the release of a held credit: undoes the voids of its play, and decides that play. */
enum verdict model_before_release(struct model *m, const struct command *c, uint64_t seq,
                                  bool *is_stakeless, bool *has_retake);
enum verdict model_take_version(struct model *m, const struct command *c, uint64_t row_seq);

/* exceptions.c */
/* Whether the report lists the entry in a row that needs no version, unless staff have closed it.
 */
bool model_has_exception(struct model *m, const struct record *r);
/* Applied, or why the correction cannot close the row that it names. */
enum verdict model_check_resolves(struct model *m, const struct command *c);
void model_resolve(struct model *m, const struct command *c, struct outcome *o);

#endif
