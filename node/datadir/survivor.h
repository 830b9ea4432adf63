/* The data directory of a stopped node, opened and locked for a recovery. One thread at a time.
 * Functions return 0, or -1 with the fault. */
#ifndef FLORIN_SURVIVOR_H
#define FLORIN_SURVIVOR_H

#include "cluster-config/config/config.h"
#include "consensus/log/log.h"
#include "consensus/member.h"
#include "node/datadir/lineage.h"
#include "node/datadir/seed.h"
#include "node/datadir/trial.h"

enum { SURVIVOR_PATH_BYTES = CONFIG_PATH_MAX + 64 };

struct survivor {
    const struct florin_config *config; /* borrowed */
    bool verify_later;                  /* its state and its held log are not checked */
    struct reporter reporter;
    struct disk disk;
    struct log *log;
    struct lineage lineage;
    char cluster_name[SHORT_ID_MAX + 1]; /* with its generation */
    char state[SURVIVOR_PATH_BYTES];     /* its LMDB file */
    uint64_t last_index, last_term;
    uint64_t applied_index, applied_term;
    bool log_lags; /* the state came as a copy, and the log does not lead up to it */
    struct machine *machine;
    struct trial_findings tried;
    struct bytes members;             /* the newest configuration in its log */
    uint64_t members_index;           /* of the entry that has it */
    char address[MEMBER_ADDRESS_MAX]; /* where the others are to find it */
};

/* Verifies the state, unless `verify_later`; then the log is opened only from its snapshot on.
 * `log_folder` is within the data directory. After a failure there is nothing to close. */
int survivor_open(struct survivor *s, const struct florin_config *config, const char *log_folder,
                  bool verify_later, struct fault *fault);
void survivor_close(struct survivor *s);

/* Replays the log after the state, and fills s->tried. */
int survivor_try(struct survivor *s, struct fault *fault);

/* Opens the log as far back as an entry that is at most `index` and of at most `term`, or else
 * whole. Damage in that part is a failure. It must precede survivor_adopt_log. */
int survivor_reach_back(struct survivor *s, uint64_t index, uint64_t term, struct fault *fault);

/* Opens only the log, from its snapshot on, and finds its end and its members. Close it with
 * survivor_close. */
int survivor_open_log(struct survivor *s, const struct florin_config *config,
                      const char *log_folder, struct fault *fault);

/* For a log and a machine that are open already: the rest of survivor_open, and survivor_try. */
int survivor_examine(struct survivor *s, struct fault *fault);

/* Closes s->log, and examines in its place this one, which has the same entries up to the state. */
int survivor_adopt_log(struct survivor *s, struct log *log, struct fault *fault);

/* False, and `address` is untouched, if neither the log nor the config names that member. */
bool survivor_address_of(const struct survivor *s, uint64_t id, char address[MEMBER_ADDRESS_MAX]);

/* The seed that continues its state and log, still without members, generation and restoration. */
struct seed survivor_seed(const struct survivor *s);

#endif
