/* The inside of struct log, shared by log.c (changes), log_cut.c (snapshots), log_open.c (start)
 * and log_read.c. */
#ifndef FLORIN_LOG_PRIVATE_H
#define FLORIN_LOG_PRIVATE_H

#include <pthread.h>

#include "consensus/log/log.h"
#include "consensus/log/log_index.h"
#include "consensus/log/manifest.h"
#include "consensus/log/segment.h"
#include "consensus/log/vote.h"

struct log_segment {
    uint64_t number;
    char name[DISK_NAME_MAX];
    int handle;
    uint32_t end;     /* of the last record, also of one still in `pending` */
    bool pristine;    /* nothing behind its header but zeros */
    unsigned readers; /* log_read is in it: it may be doomed, but not closed yet */
    bool doomed;
};

struct log {
    struct disk *disk;
    struct reporter *reporter;
    uint32_t segment_bytes;
    void (*progress)(void);
    bool starts_node;         /* of log_options */
    uint64_t needed_from;     /* of log_options */
    uint64_t unopened_from;   /* the first index in the segments that were left out; 0: none were */
    uint64_t damaged_through; /* segments up to this number are given up, but still there; or 0 */
    bool has_lost_end;
    struct vote_file vote;
    struct manifest manifest; /* snapshot.index 0: there is none */

    /* The writer's thread changes these with the lock held, and reads them without; another thread
     * reads them with the lock held. The lock is never held over a disk operation. */
    pthread_mutex_t lock;
    struct log_segment **segments; /* ascending numbers, without gaps; never none */
    size_t n_segments;
    size_t cap_segments;
    struct log_index index;
    uint64_t first;
    uint64_t last;
    uint64_t term; /* what vote holds, for the getters */
    uint64_t candidate;
    uint64_t bytes_written;
    uint64_t cut_before;                /* the highest index given to log_cut_before */
    uint64_t retain_from, retain_bytes; /* log_retain's, set by any thread */
    bool broken; /* a change failed: everything fails from now on, with this: */
    struct fault broken_by;

    /* The writer's thread only. */
    uint64_t last_term;         /* of the last entry */
    struct log_segment *active; /* the newest one, when this life writes to it; or NULL */
    uint32_t active_bytes;      /* its size */
    uint32_t written;           /* bytes of it handed to the disk */
    uint32_t synced;            /* ... and synced */
    uint32_t zeroed;            /* behind `written` and up to here zeros were written */
    struct bytes pending;       /* stands behind `written` */
#ifdef FLORIN_MUTANTS
    enum mutant mutant;
#endif
};

/* Appends a segment to the table and takes the handle over. */
struct log_segment *log_segment_add(struct log *log, uint64_t number, int handle);
/* Takes it out of the table and the index and closes it (once nobody reads in it). */
void log_segment_drop(struct log *log, struct log_segment *s);
struct log_segment *log_newest(const struct log *log);
/* Makes the next one, durable with its name, and writes to it from now on. `restart`: nothing
 * before it counts. */
int log_segment_begin(struct log *log, uint64_t next_index, bool restart, uint32_t bytes,
                      struct fault *fault);

/* All that was appended is on the disk when it gives back 0. */
int log_flush_and_sync(struct log *log, struct fault *fault);
/* -1 with the fault of the change that broke the log, if one did. */
int log_check(const struct log *log, struct fault *fault);
/* Asserts the invariants of log.c, which hold after every change that has succeeded. */
void log_assert_invariants(const struct log *log);
/* Remembers the first failure; gives back -1 with the fault in any case. */
int log_break(struct log *log, const struct fault *fault);

/* Ends a read that was counted in s->readers, and closes a removed segment after its last one. */
void log_reader_leave(struct log *log, struct log_segment *s);

/* Only its header's fields: 0, or -1 with the fault. */
int log_read_term(struct log *log, uint64_t index, uint64_t *term, struct fault *fault);

/* Writes a new segment file, whole and synced, but for its name. */
int log_segment_create(struct disk *disk, const struct segment_header *header, uint32_t bytes,
                       int *handle, struct fault *fault);

/* The segments in the folder, ascending. `base` is the caller's to free, also after -1. */
struct log_numbers {
    uint64_t *base;
    size_t n;
    size_t cap;
    bool others; /* files that an interrupted log_format can't have left */
};
int log_numbers_list(struct log_numbers *numbers, struct disk *disk, struct fault *fault);

/* The index with which a segment begins; 0 if its header can't be read, or it does not count. */
uint64_t log_segment_begins_at(struct disk *disk, const struct manifest *manifest, uint64_t number);
/* How many of the oldest segments have only entries before both `index` and the snapshot's. */
size_t log_segments_before(struct disk *disk, const struct manifest *manifest,
                           const struct log_numbers *numbers, uint64_t index);

/* log_loss.c: the last steps of log_open, which differ between a node's start and a tool. */
int log_judge_end(struct log *log, struct fault *fault);
int log_give_up_damaged(struct log *log, const struct fault *why, struct fault *fault);

/* 0 also when there is no such file. */
int log_remove_file(struct disk *disk, const char *name, struct fault *fault);
int log_remove_leftovers(struct disk *disk, struct fault *fault);

#endif
