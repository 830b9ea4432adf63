/* Replays saved command logs (format.h) and compares the results. One thread only. */
#ifndef FLORIN_REPLAY_H
#define FLORIN_REPLAY_H

#include "tests/replay/format.h"
#include "tests/sim/sim_store.h"

/* A position in one log. Borrows the file's name and bytes; a copy reads on independently. */
struct log {
    const char *file;
    unsigned number;  /* in the file, from 1 */
    unsigned command; /* commands read so far */
    uint64_t time_ms; /* of the last command */
    struct cursor rest;
};

/* Borrows from the log. */
struct event {
    enum event_kind kind;
    bool new_edge;
    uint64_t time_ms;
    struct slice input; /* the encoded command or query */
    uint32_t hash;      /* of the outcome or answer */
    uint16_t verdict, head_hash;
    uint32_t records;
    const uint8_t *head, *digest;
};

/* A machine on a store in memory. */
struct replica {
    struct sim_store *store;
    struct machine *machine;
    struct bytes output; /* the last outcome or answer */
    struct fault fault;
};

/* Appends the decompressed file. Exits with a message if it cannot. */
void log_read_file(const char *path, struct bytes *content);
/* False at the end of the log. Exits with a message if the log is malformed. */
bool log_next(struct log *log, struct event *e);
/* Whether an entry is open after this event. */
bool log_stays_in_entry(bool in_entry, const struct event *e);
/* Prints a finding about the event read last, with its position and type. Returns false. */
bool log_report(const struct log *log, const struct event *e, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Exits with the replica's fault unless rc is 0. So do the next two on failure. */
void replica_require(const struct replica *r, int rc);
void replica_open(struct replica *r);
void replica_checkpoint(struct replica *r);
void replica_close(struct replica *r);
/* Runs the event read last. False, with a report, if the result differs from the saved one. */
bool replica_play(struct replica *r, const struct log *log, const struct event *e);

constexpr int FAULTS_PATHS = 1 << 20;

/* A step is an entry, a query between entries, or an audit in place of a state event. By default
 * only audits and steps that reached a new edge are tried, and one read for each call path. */
struct faults {
    uint64_t one_in, seed; /* the sample of steps; one_in is above 0 */
    bool every_read;       /* of every step in the sample */
    uint64_t failed_reads;
    bool paths[FAULTS_PATHS]; /* by hash: the call paths that were tried */
};

/* If the log's next step is in the sample, fails its reads in turn on a copy of the replica, which
 * must be between entries. False, with a report, if the machine mishandles one. */
bool faults_try_step(struct faults *f, struct replica *r, const struct log *log);

#endif
