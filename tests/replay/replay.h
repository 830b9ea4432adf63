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
/* Prints a finding about the event read last, with its position and type. Returns false. */
bool log_report(const struct log *log, const struct event *e, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* These three exit with a message on failure. */
void replica_open(struct replica *r);
void replica_checkpoint(struct replica *r);
void replica_close(struct replica *r);
/* Runs the event read last. False, with a report, if the result differs from the saved one. */
bool replica_play(struct replica *r, const struct log *log, const struct event *e);

#endif
