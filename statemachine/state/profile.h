/* Player state of feature level 2 that is kept beside the player's row, in TABLE_PROFILE. None of
 * it is part of a hash chain. A key is a letter, a length-prefixed name and a suffix:
 *
 *   'm' player            metadata (metadata.h); empty once erased
 *   's' player            segment (level 3)
 *   'r' player            struct protection (level 3)
 *   'p' player            the ids of the person's linked accounts; empty once unlinked (level 6)
 *   'n' player            u64 revision; without the row, it is 1 (level 9)
 *   'c' player, u64 seq   no value: that entry closed a round, since reopened or voided (level 3)
 *   'z' zone name         its rules (zone_rules.h), shared by all players in the zone
 *   'e' player, u32 epoch u64 time at which the sessions of that epoch were ended
 *   'v' player, provider  the "visits": ids of the sessions that may be live
 *
 * Return values, borrowing and threads are as in state.h. */
#ifndef FLORIN_PROFILE_H
#define FLORIN_PROFILE_H

#include "statemachine/state/state.h"

/* *metadata is empty if the player has none. */
[[nodiscard]] int state_player_metadata(const struct state *s, struct slice player,
                                        struct slice *metadata, struct fault *fault);
void state_put_player_metadata(struct state *s, struct slice player, struct slice metadata);

/* *segment is empty if the player has none. */
[[nodiscard]] int state_player_segment(const struct state *s, struct slice player,
                                       struct slice *segment, struct fault *fault);
void state_put_player_segment(struct state *s, struct slice player, struct slice segment);

/* Returns 0, with the default terms in *p, if the player has no such row. */
[[nodiscard]] int state_protection(const struct state *s, struct slice player, struct protection *p,
                                   struct fault *fault);
void state_put_protection(struct state *s, struct slice player, const struct protection *p);

/* A player's revision (statemachine/revision.h). It is 0 below level 9, where raising it does
 * nothing. Neither function touches the state's buffers, so a rule's decision stays valid. */
[[nodiscard]] int state_revision(const struct state *s, struct slice player, uint64_t *revision,
                                 struct fault *fault);
[[nodiscard]] int state_raise_revision(struct state *s, struct slice player, struct fault *fault);

/* The linked accounts of one person, in the order of their linking. */
struct person {
    unsigned n_accounts;
    char accounts[PERSON_ACCOUNTS_MAX][ID_MAX + 1];
};

/* *texts is the ids of the player's linked accounts, each with a u8 length. It is empty if the
 * player is linked to no other. */
[[nodiscard]] int state_player_accounts(const struct state *s, struct slice player,
                                        struct slice *texts, struct fault *fault);
/* If the player is linked to no other, this returns 0 with the player as the only account. */
[[nodiscard]] int state_person(const struct state *s, struct slice player, struct person *person,
                               struct fault *fault);
/* Puts the row of each account. */
void state_put_person(struct state *s, const struct person *person);

/* A call can close a round without an entry of its own, and the round's row forgets the close when
 * the round is reopened or voided. These two functions remember such a past close, so that a report
 * gets the same history whenever it is indexed. The lookup returns 1, 0 or -1. */
void state_put_past_close(struct state *s, struct slice player, uint64_t closed_by);
[[nodiscard]] int state_past_close(const struct state *s, struct slice player, uint64_t seq,
                                   struct fault *fault);

/* Returns 0 or -1. A zone that a player names always exists, so a missing zone counts as damage. */
[[nodiscard]] int state_zone_rules(const struct state *s, struct slice zone, struct slice *rules,
                                   struct fault *fault);
void state_put_zone_rules(struct state *s, struct slice zone, struct slice rules);

/* Ends all of a player's sessions in constant time. Each session carries the player's epoch from
 * when it was opened, and this starts a new epoch. The caller must put *p. */
void state_end_sessions(struct state *s, struct slice player, struct player *p);
/* Closes a decoded session if its epoch ended while the session was live. state_session does this.
 * 0 or -1. */
[[nodiscard]] int state_apply_epoch(const struct state *s, struct session *session,
                                    struct fault *fault);

/* Adds a session to the visits of its player and provider, for the two lookups below. Idempotent. 0
 * or -1. */
[[nodiscard]] int state_note_session(struct state *s, const struct session *session,
                                     struct fault *fault);
/* Whether the player has ever had a session with the provider. While sessions from level 1 are
 * still being indexed the answer is yes, so that no rightful win is rejected. */
[[nodiscard]] int state_had_session(const struct state *s, struct slice player,
                                    struct slice provider, struct fault *fault);
/* Whether the player's visits to the provider have a live session that allows the currency. The
 * answer is also yes while sessions from level 1 are being indexed. */
[[nodiscard]] int state_has_live_session(const struct state *s, struct slice player,
                                         struct slice provider, struct slice currency,
                                         struct fault *fault);
/* Reads the rows that the three functions above may read, to prefetch them (fetch.h). */
void state_read_visits(const struct state *s, struct slice player, struct slice provider);

#endif
