/* The wallet state machine: same entries, same state, same outcomes, byte for byte, everywhere.
 *
 * It knows no network, no clock and no random number. Time comes with each entry and goes back only
 * by COMMAND_CLOCK_RESET. Refusals are values; a return of -1 means that this replica is broken and
 * must stop.
 *
 * State lives in three layers: the set of changes since the last checkpoint, the frozen set that
 * the checkpointer is writing, and the store. A look-up goes through them in that order.
 *
 * All functions belong to the loop thread, but machine_checkpoint_write and _fold, which the
 * checkpointer thread calls between begin and end, and those that say so. */
#ifndef FLORIN_MACHINE_H
#define FLORIN_MACHINE_H

#include <stdatomic.h>

#include "statemachine/base/mutant.h"
#include "statemachine/types/reopening/phase.h"
#include "statemachine/types/query.h"
#include "statemachine/store/store.h"

struct machine;

struct machine_options {
    size_t changes_bytes_soft; /* a checkpoint is wanted when the changes hold this much */
    size_t changes_bytes_hard; /* machine_ready says no from here on until one has ended; counts
                                  what is being written, too */
    size_t filter_bytes;       /* what the filter of known ids takes at first; 0 is 2 MiB. Each MiB
                                  knows some 520,000; when it is full, a larger one is made, for
                                  which all ids are read once more */
    size_t filter_bytes_max;   /* 0: a third of the memory */
    /* Reads exactly `len` bytes of the saved filter (saved_filter.h), on any thread; or NULL. */
    bool (*read_filter)(void *context, uint64_t offset, void *data, size_t len);
    void *filter_context;

    size_t resident_bytes; /* for players and balances that stay in memory (resident.h); 0: none
                              stay */

    /* Places changes in memory; it never shows in anything decided or written, and replicas need
     * not have the same. Random in production, so that clients can't choose names and ids that all
     * fall into one place; any constant in tests. */
    uint8_t hash_key[16];
#ifdef FLORIN_MUTANTS
    enum mutant mutant;
#endif
};

/* Takes the store over on success (closes it in machine_close); reads applied index, chain head
 * and clock from it. *machine is NULL on -1. */
int machine_open(struct machine **machine, struct store store,
                 const struct machine_options *options, struct fault *fault);
void machine_close(struct machine *m);

/* The last Raft index whose effect is in the state; entries up to it are skipped on replay. */
uint64_t machine_applied_index(const struct machine *m);
/* ... and its term; 0: not known, for the state was written before terms were kept in it. */
uint64_t machine_applied_term(const struct machine *m);

/* Says which command comes next after those that were expected so far; its bytes stay as they are
 * until it was applied or its entry ended. Changes nothing that is decided: it is read ahead, and
 * the memory that it will need is fetched. False: not now (enough are expected), or it can't be
 * read, as machine_apply will say. */
bool machine_expect(struct machine *m, const void *command, size_t len);

/* Applies one encoded command of the entry at `index` (the next after the applied one; several
 * commands share an index). time_ms is the entry's clock; the machine keeps its own from going
 * back. Appends one encoded outcome to `outcome` unless that is NULL. An index that is applied
 * already is skipped, without an outcome: only a replay meets one, and nobody waits there. */
int machine_apply(struct machine *m, uint64_t index, uint64_t time_ms, const void *command,
                  size_t len, struct bytes *outcome, struct fault *fault);

/* Every entry ends with this, one without commands (barrier, configuration) too. Its term (> 0) is
 * kept beside the index, and is no part of what replicas compare. */
int machine_end_entry(struct machine *m, uint64_t index, uint64_t term, struct fault *fault);

/* Appends one encoded answer. A malformed query is -1 with the fault: the caller's bytes came from
 * a peer, so it drops the link, it does not stop the node. Store failures abort through *broken. */
int machine_query(struct machine *m, const void *query, size_t len, struct bytes *answer,
                  bool *broken, struct fault *fault);

/* The same as it is at that time, if it is later than the last entry's: what ends or begins by the
 * clock (holds, exclusions, limits) does so although nobody sends a command. Changes no state. */
int machine_query_at(struct machine *m, uint64_t time_ms, const void *query, size_t len,
                     struct bytes *answer, bool *broken, struct fault *fault);

/* The same in slices, for the loop. 1: the meter has ended this slice, and nothing was appended.
 * Call again, after any other work: the query then gets further (store/slow_reads.h). */
int machine_query_slice(struct machine *m, uint64_t time_ms, struct slice query,
                        const struct read_meter *meter, struct bytes *out, bool *broken,
                        struct fault *fault);

/* The chain head as (seq, hash) in MACHINE_CHECK_BYTES opaque bytes, for the log; and the other
 * side: -1 when this replica's own record at that seq has another hash. */
enum { MACHINE_CHECK_BYTES = 40 };
void machine_head(const struct machine *m, uint8_t check[MACHINE_CHECK_BYTES]);
int machine_check(struct machine *m, const uint8_t check[MACHINE_CHECK_BYTES], struct fault *fault);

uint64_t machine_sequence(const struct machine *m);    /* last seq of the ledger */
uint64_t machine_last_action(const struct machine *m); /* its number; 0: none yet */
unsigned machine_feature_level(const struct machine *m);
/* The phase after a restore. Borrows until the next command. */
const struct reopening *machine_reopening(const struct machine *m);
uint64_t machine_clock_ms(const struct machine *m);

/* The ledger time from which a command may find an expired bonus to book; UINT64_MAX: never. */
uint64_t machine_next_expiry_ms(const struct machine *m);
/* The time set by the operator's last clock reset, or 0. */
uint64_t machine_clock_epoch(const struct machine *m);

/* Grows whenever a key or principal changes: caches of credentials compare it. */
uint64_t machine_directory_version(const struct machine *m);

/* Checkpoints. wanted: enough has gathered. begin freezes the set and returns false when there is
 * nothing to write, one is running, or an entry is half applied; write commits the frozen set to
 * the store (checkpointer thread; -1 is fatal; STORE_NO_ROOM: the set stays frozen, write again
 * when there is room); fold does what that left to be done, about `most` pages at a time (1:
 * perhaps there is more, 0: nothing was left, or as write; it may also be called before write, or
 * never: then the next write does it); end drops the set and returns the durable applied index.
 * possible: begin would begin one. An entry that changes nothing (a barrier) makes it so, too: the
 * log can only be cut behind what a checkpoint holds. */
bool machine_ready(const struct machine *m);
bool machine_checkpoint_wanted(const struct machine *m);
bool machine_checkpoint_possible(const struct machine *m);
bool machine_checkpoint_begin(struct machine *m);
int machine_checkpoint_write(struct machine *m, struct fault *fault);
int machine_checkpoint_fold(struct machine *m, size_t most, struct fault *fault);
int machine_checkpoint_end(struct machine *m, uint64_t *applied_index, struct fault *fault);
size_t machine_changes_bytes(const struct machine *m);     /* all of them, frozen ones too */
size_t machine_new_changes_bytes(const struct machine *m); /* not frozen */

/* The filter that tells new ids without a look into the store (seen.h) is made from the list of all
 * that are in there: of a small store when it is opened, else by another thread while the loop goes
 * on, and again each time that it is full.
 *
 * is_reading: the filter, or a larger one, is not whole. may_read_ids: it can be read now. Then any
 * one thread calls read_ids, while the machine stays open: 1, 0 when *stop became true, or -1: the
 * store failed. And after a 1 the loop calls end_read_ids. */
bool machine_is_reading(const struct machine *m);
bool machine_may_read_ids(const struct machine *m);
int machine_read_ids(struct machine *m, const atomic_bool *stop, struct fault *fault);
void machine_end_read_ids(struct machine *m);
/* The size of the filter in use, and whether it is full without memory for a larger one. */
uint64_t machine_filter_bytes(const struct machine *m);
bool machine_filter_lacks_memory(const struct machine *m);

/* Players and balances stay in memory once they have changed (resident.h). After a start none are
 * there: so another thread reads them, while the machine stays open, and the loop takes them over.
 * read_players fills `part`, and has `full` empty it, which says whether to go on: 1, 0 that said
 * no, -1 the store failed. take_players takes one part. False: no more are wanted. */
int machine_read_players(const struct machine *m, struct bytes *part, bool (*full)(void *context),
                         void *context, struct fault *fault);
bool machine_take_players(struct machine *m, const struct bytes *part);

/* How often one had to be looked for in the store since the machine was opened. */
uint64_t machine_players_missed(const struct machine *m);

/* The list of a queue scans its whole table until the open items are known (queries/queues.c). The
 * first three are used like those for ids; may_read_queues can stay true after a reading. The loop
 * calls tidy_queues often, between commands. It does a short step, and returns 0 or -1. */
bool machine_may_read_queues(const struct machine *m);
int machine_read_queues(struct machine *m, const atomic_bool *stop, struct fault *fault);
void machine_end_read_queues(struct machine *m);
int machine_tidy_queues(struct machine *m, struct fault *fault);

/* Writes the durable state (the last checkpoint, whole) to `fd` in the form that the store is
 * opened from. Any thread, while the machine stays open. And about how many bytes that is: loop
 * thread. */
int machine_copy(const struct machine *m, int fd, struct fault *fault);
uint64_t machine_copy_bytes(const struct machine *m);

/* Reads all records of the durable state, to know that none is damaged. Any thread, while the
 * machine stays open: 1, 0 when `watch` ended it, -1 with what is damaged. */
int machine_scrub(const struct machine *m, struct store_watch watch, struct fault *fault);

/* The same for about `bytes` from `at` on, which it moves: 1 that was the last part, 0, or -1. */
int machine_scrub_part(const struct machine *m, struct store_scrub_position *at, uint64_t bytes,
                       struct store_watch watch, struct fault *fault);

/* The durable state (the last checkpoint, whole) as a machine of its own that is only asked: it
 * goes on showing that state beside later checkpoints. Any thread may make one, and it then belongs
 * to that thread; machine_close ends it, before `m` is closed. While it is open the store can't use
 * its old pages again: not for long. */
int machine_view(const struct machine *m, struct machine **view, struct fault *fault);

/* Visits entries of the ledger feed (types/feed.h), on the machine's thread. Slices from earlier
 * reads of `m` end with it. Returns 0 or -1. */
struct feed_scan;
int machine_feed(const struct machine *m, const struct feed_scan *scan, struct fault *fault);

/* The parts of what deciding that command reads that are not in the machine's own memory, as a set
 * of enum fetch_part (fetch.h). 0: there is nothing to fetch. */
unsigned machine_lacks(const struct machine *m, const void *command, size_t len);
/* Looks those parts up in a view, so that machine_apply need not wait for the disk. The view is
 * good for nothing else afterwards. */
void machine_fetch(struct machine *view, const void *command, size_t len, unsigned parts);
/* Whether the filter is there: a larger one that is being made does not count. */
bool machine_knows_ids(const struct machine *m);

/* Invariants that must hold after every entry: for each currency the sum over all accounts is zero
 * (kept as a running sum), no player below zero, seq and chain agree with the last record. Cheap.
 */
int machine_invariants(const struct machine *m, struct fault *fault);

/* The same from the ground up, over all accounts and the whole ledger: recomputes the chain, every
 * balance and every sum. For tests and verification; its time grows with the state. The key of
 * its checksums is the hash key of the machine's options. */
int machine_audit(struct machine *m, struct fault *fault);
/* The same, but what is only an audit_report's warning passes, and is left in *warning. `threads`
 * is as in that struct. */
int machine_audit_lenient(struct machine *m, unsigned threads, struct fault *warning,
                          struct fault *fault);

/* What a currency's accounts hold together; house is all that is none of the others. */
struct audit_total {
    char currency[ID_MAX + 1];
    uint8_t scale;
    wide_sum players_minor, providers_minor, gateways_minor, house_minor;
    wide_sum debts_minor; /* zero or below */
    wide_sum bonuses_minor;
};

/* What an audit found; and how it is watched. Zero it before, release it after. */
struct audit_report {
    /* Asked now and then, with an estimate of how far it is; false stops it (-1). Or NULL. */
    bool (*go_on)(void *context, unsigned percent);
    void *context;
    /* Of its checksums. Random, so that whoever wrote the state cannot make them match. */
    uint8_t key[16];
    /* Looks up every id, which is slow. The audit sets it and starts again if a checksum differs.
     */
    bool by_lookup;
    /* For a machine that nothing else uses: how many threads read it (base/pool.h). Any number from
     * 1 gives the same result. With 0, or with changes that no checkpoint holds, the caller's
     * thread reads alone. */
    unsigned threads;

    struct fault warning; /* names records with a known, harmless flaw; or empty */
    uint64_t records, actions, players, balances;
    struct audit_total *totals; /* by currency; filled on 0 */
    size_t n_totals;
};

/* machine_audit with the figures. A view's own thread may do it. */
int machine_audit_report(struct machine *m, struct audit_report *report, struct fault *fault);
void audit_report_release(struct audit_report *report);

/* A digest of the whole state (all tables, in key order): equal on replicas at the same index. */
int machine_digest(struct machine *m, uint8_t digest[HASH_BYTES], struct fault *fault);

struct table_digest {
    const char *name; /* static; NULL for a table that replicas need not agree on */
    uint64_t rows;
    uint8_t digest[HASH_BYTES];
};

/* The same for each table; "meta" stands for the clock, the level and the chain heads. A view's own
 * thread may do it. -1 also if `watch` ends it. */
int machine_table_digests(struct machine *m, struct store_watch watch,
                          struct table_digest digests[TABLE_COUNT], struct fault *fault);

#endif
