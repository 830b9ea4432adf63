/* A survivor: the data directory of a stopped node, opened and locked for a recovery (recover.h).
 *
 * Opening a survivor finds how far its state and its log reach, and who the members were. A trial
 * (trial.h) then tells what the rest of the log would do to the state, without changing it. One
 * thread at a time. Functions that return int return 0, or -1 with the fault. */
#ifndef FLORIN_SURVIVOR_H
#define FLORIN_SURVIVOR_H

#include "cluster-config/config/config.h"
#include "consensus/log/log.h"
#include "consensus/member.h"
#include "node/datadir/lineage.h"
#include "node/datadir/seed.h"
#include "node/datadir/trial.h"

constexpr int SURVIVOR_PATH_BYTES = CONFIG_PATH_MAX + 64;

struct survivor {
    const struct florin_config *config; /* borrowed */
    bool verify_later;                  /* as given to survivor_open */
    struct reporter reporter;
    struct disk disk;
    struct log *log;
    struct lineage lineage;
    bool is_old_copy;                    /* a start has shown that this node had newer data */
    char cluster_name[SHORT_ID_MAX + 1]; /* with its generation */
    char state[SURVIVOR_PATH_BYTES];     /* its LMDB file */
    uint64_t last_index, last_term;
    uint64_t applied_index, applied_term;
    bool log_lags; /* the state came as a snapshot, and the log does not lead up to it */
    struct machine *machine;
    struct trial_findings tried;
    struct bytes members;             /* the newest configuration in its log */
    uint64_t members_index;           /* of the entry with that configuration */
    char address[MEMBER_ADDRESS_MAX]; /* where the other nodes are to reach this node */
};

/* Opens the log and the state, and verifies the state. With `verify_later`, the state is not
 * verified, and the log is opened only from its snapshot on. `log_folder` is within the data
 * directory. After a failure there is nothing to close. */
[[nodiscard]] int survivor_open(struct survivor *s, const struct florin_config *config,
                                const char *log_folder, bool verify_later, struct fault *fault);
void survivor_close(struct survivor *s);

/* Replays the log after the state, and fills s->tried. */
[[nodiscard]] int survivor_try(struct survivor *s, struct fault *fault);

/* Reopens the log so that it reaches back to an entry whose index is at most `index` and whose term
 * is at most `term`, or else opens the whole log. Damage in that part is a failure. Call this
 * before survivor_adopt_log. */
[[nodiscard]] int survivor_reach_back(struct survivor *s, uint64_t index, uint64_t term,
                                      struct fault *fault);

/* Opens only the log, from its snapshot on, and finds its end and its members. Close it with
 * survivor_close. */
[[nodiscard]] int survivor_open_log(struct survivor *s, const struct florin_config *config,
                                    const char *log_folder, struct fault *fault);

/* For a log and a machine that are open already: the rest of survivor_open, and survivor_try. */
[[nodiscard]] int survivor_examine(struct survivor *s, struct fault *fault);

/* Closes s->log, takes over `log` in its place, and runs the trial again. `log` must have the same
 * entries as far as the state has applied them. */
[[nodiscard]] int survivor_adopt_log(struct survivor *s, struct log *log, struct fault *fault);

/* False, and `address` is untouched, if neither the log nor the config names that member. */
bool survivor_address_of(const struct survivor *s, uint64_t id, char address[MEMBER_ADDRESS_MAX]);

/* The seed (seed.h) that continues the survivor's state and log. The caller must add the members,
 * the generation and the restoration. */
struct seed survivor_seed(const struct survivor *s);

#endif
