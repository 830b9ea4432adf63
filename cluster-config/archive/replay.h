/* Rebuilds a state from an archive: unpacks a base backup, then applies the later log entries with
 * the production state machine. The archive is only read.
 *
 * The state lies unencrypted in a private directory under the target's work_dir until
 * replay_close. Functions that return int give 0, or -1 with the fault. A struct replay belongs to
 * one thread, and borrows its target. */
#ifndef FLORIN_ARCHIVE_REPLAY_H
#define FLORIN_ARCHIVE_REPLAY_H

#include "cluster-config/archive/meter.h"
#include "cluster-config/archive/target.h"
#include "statemachine/backup.h"
#include "statemachine/divergence.h"

/* Added to state_path, it names the base's report database, if it has one. */
#define REPLAY_REPORTS_SUFFIX "-reports"

struct replay {
    const struct archive_target *target;
    struct archive_file base;
    uint8_t base_digest[HASH_BYTES];
    char directory[ARCHIVE_PATH_MAX];
    char state_path[ARCHIVE_PATH_MAX]; /* the LMDB file */
    struct machine *machine;
    /* The position reached. Its digest names that position, whichever base led there. */
    struct backup_seal seal;
    /* The first command beyond the target's seq, or that cannot be applied, once it is known. */
    uint64_t stop_index;
    uint32_t stop_command;
    uint64_t overshot_seq;
    struct fault failure;       /* empty, or why that command cannot be applied */
    uint64_t stop_ms;           /* of the first entry beyond the target's time */
    uint64_t wrong_clock_until; /* an index; the times of the entries up to it do not count */
    struct fault warning;       /* empty, or what the archive has that could not be used */
    bool unreadable;            /* a segment is missing or unusable; the state before it is sound */
    bool idle_until_target; /* set by the caller: the history may end before the target's time */
    struct divergence divergence; /* from the chain heads in the log; it also sets `unreadable` */
    struct bytes segment;
    struct stage_meter meter;
    uint64_t last_index; /* of the history, if the meter needs it */
};

/* Unpacks and checks one base. Call replay_close after any result. */
int replay_open(struct replay *r, const struct archive_target *target,
                const struct archive_file *base, struct fault *fault);

/* Fails if the identity opens none of the first segments around that base. This spares the download
 * of base backups that it cannot open either. */
int replay_try_identity(const struct archive_target *target, const struct archive_file *base,
                        struct fault *fault);

/* Applies the log up to the target and writes the state out. It is an error if the history ends
 * before the target; the fault then names the last point that can be restored. */
int replay_run(struct replay *r, struct fault *fault);

/* Adds to the fault what to do if the base came from a faulty node. Returns -1. */
int replay_doubt_base(const struct replay *r, struct fault *fault);

/* Return 0 to continue. */
typedef int replay_time_fn(void *context, uint64_t index, uint64_t time_ms);

/* Visits the time of each command entry of any history behind `after`, without applying it. Skips
 * what it cannot read. */
void replay_each_time(struct replay *r, const char *history, uint64_t after, replay_time_fn *visit,
                      void *context);

/* Accepts a zeroed or closed struct. */
void replay_close(struct replay *r);

#endif
