/* Compares survivors, to choose which one to recover; recover_choice.h has the contract.
 *
 * The comparison contacts no node. It knows only the survivors in --other and --other-config, so a
 * better survivor that the operator has left out goes unnoticed, and what only that node has is
 * lost.
 *
 * Chains are compared by the entry at which each node first differs from its leader. An --other
 * that names no such entry is taken to agree with the leader. A node whose log is too short to tell
 * counts for neither side. A node in --other-config whose replay failed without finding such an
 * entry never counts as agreeing with this node, but can count against a node that differs from its
 * leader. The text of an --other cannot say that its replay failed, so such a node can count as
 * agreeing. This node counts for its own chain, so a single node that contradicts it does not stop
 * the recovery.
 *
 * Choosing a node that differs from its leader needs --overrule-leader, because that node would
 * otherwise stop at the same entry again. */
#include "node/datadir/recover_choice.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "cluster-config/archive/layout.h"
#include "cluster-config/config/value.h"

constexpr int PLACE_BYTES = 48;

/* Another node's hash chain, compared with this node's. */
enum chain { CHAIN_SAME, CHAIN_OTHER, CHAIN_UNKNOWN, CHAIN_UNREAD };

static enum chain chain_of(const struct survivor *s, const struct recover_other *other)
{
    const struct divergence *ours = &s->tried.divergence, *theirs = &other->divergence;

    /* Only a replay can show that a node differs from its leader. A node whose log was not replayed
     * to its end must therefore never count as a witness for this one. */
    if ((other->log_only || other->stopped_early) && ours->index == 0) {
        return CHAIN_UNREAD;
    }
    if ((theirs->index == 0 && other->index < ours->index) ||
        (ours->index == 0 && s->last_index < theirs->index)) {
        return CHAIN_UNKNOWN; /* one log ends before the entry that tells them apart */
    }
    return ours->index == theirs->index && strcmp(ours->hash, theirs->hash) == 0 ? CHAIN_SAME
                                                                                 : CHAIN_OTHER;
}

static size_t count_chains(const struct survivor *s, const struct recover_options *o,
                           enum chain chain)
{
    size_t n = 0;

    for (size_t i = 0; i < o->n_others; i++) {
        n += chain_of(s, &o->others[i]) == chain;
    }
    return n;
}

/* The term of a node's last entry is unknown only if its state came as a snapshot that is ahead of
 * its log, and was written by a release that did not yet store that term. */
static bool term_unknown(uint64_t term, uint64_t index)
{
    return term == 0 && index > 0;
}

/* "TERM/INDEX" */
static const char *place_text(uint64_t term, uint64_t index, char text[PLACE_BYTES])
{
    if (term_unknown(term, index)) {
        snprintf(text, PLACE_BYTES, "?/%" PRIu64, index);
    } else {
        snprintf(text, PLACE_BYTES, "%" PRIu64 "/%" PRIu64, term, index);
    }
    return text;
}

static int parse_term(struct slice text, uint64_t *term)
{
    if (slice_equal(text, slice_of("?"))) {
        *term = 0;
        return 0;
    }
    return slice_number(text, term);
}

/* "INDEX", or "INDEX/INDEX-HASH" */
static int parse_end(const char *text, struct recover_other *other)
{
    struct divergence *d = &other->divergence;
    const char *slash = strchr(text, '/');

    if (slash == NULL) {
        return slice_number(slice_of(text), &other->index);
    }
    const char *dash = strchr(slash, '-');

    if (dash == NULL || strlen(dash + 1) != DIVERGENCE_HASH_DIGITS ||
        strspn(dash + 1, "0123456789abcdef") != DIVERGENCE_HASH_DIGITS ||
        slice_number((struct slice){text, (size_t)(slash - text)}, &other->index) != 0 ||
        slice_number((struct slice){slash + 1, (size_t)(dash - slash - 1)}, &d->index) != 0) {
        return -1;
    }
    memcpy(d->hash, dash + 1, sizeof d->hash);
    return d->index > 0 && d->index <= other->index ? 0 : -1;
}

int recover_parse_other(const char *text, struct recover_other *other, struct fault *fault)
{
    const char *colon = strchr(text, ':');
    const char *slash = colon == NULL ? NULL : strchr(colon, '/');

    if (slash == NULL || colon == text || (size_t)(colon - text) >= sizeof other->name ||
        parse_term((struct slice){colon + 1, (size_t)(slash - colon - 1)}, &other->term) != 0 ||
        parse_end(slash + 1, other) != 0) {
        return fault_set(fault,
                         "--other is \"%.100s\"; expected NODE:TERM/INDEX of its last entry, "
                         "as `recover` prints it there",
                         text);
    }
    memcpy(other->name, text, (size_t)(colon - text));
    other->name[colon - text] = '\0';
    return 0;
}

/* The highest last index among the survivors whose term is unknown, or 0. That index comes from a
 * state, and a state holds only committed entries, so the index is known to be committed. */
static uint64_t decided_index(const struct survivor *s, const struct recover_options *o)
{
    uint64_t decided = term_unknown(s->last_term, s->last_index) ? s->last_index : 0;
    size_t i;

    for (i = 0; i < o->n_others; i++) {
        const struct recover_other *other = &o->others[i];
        if (term_unknown(other->term, other->index) && other->index > decided &&
            chain_of(s, other) != CHAIN_OTHER) {
            decided = other->index;
        }
    }
    return decided;
}

/* An unknown term is never guessed. A log that ends before an entry which is known to be committed
 * lacks that entry, and is out whatever its term. Among the other logs, a known term beats an
 * unknown one. */
const struct recover_other *choice_best(const struct survivor *s, const struct recover_options *o)
{
    const struct recover_other *best = NULL;
    uint64_t decided = decided_index(s, o);
    uint64_t term = s->last_index < decided ? 0 : s->last_term;
    uint64_t index = s->last_index;
    size_t i;

    for (i = 0; i < o->n_others; i++) {
        const struct recover_other *other = &o->others[i];
        if (other->index >= decided && chain_of(s, other) != CHAIN_OTHER &&
            (other->term > term || (other->term == term && other->index > index))) {
            best = other;
            term = other->term;
            index = other->index;
        }
    }
    return best;
}

void choice_print_voters(const struct survivor *s, const char *label)
{
    struct configuration_voter voters[STATUS_MEMBERS_MAX];
    size_t n = configuration_voters(slice_of_bytes(&s->members), voters);

    fputs(label, stdout);
    for (size_t i = 0; i < n; i++) {
        printf(" %" PRIu64 "=%s", voters[i].id, voters[i].address);
    }
    putchar('\n');
}

void choice_print_survivor(const struct survivor *s)
{
    const struct divergence *d = &s->tried.divergence;
    uint8_t check[MACHINE_CHECK_BYTES];
    char hex[2 * HASH_BYTES + 1];
    char place[PLACE_BYTES], time[ARCHIVE_TIME_BYTES];

    machine_head(s->machine, check);
    sodium_bin2hex(hex, sizeof hex, check + MACHINE_CHECK_BYTES - HASH_BYTES, HASH_BYTES);
    printf("node %" PRIu64 " of cluster %s, in %s\n", s->config->node_id, s->cluster_name,
           s->config->data_dir);
    if (s->lineage.successor != 0) {
        printf("  replaced  by generation %" PRIu64
               ", which a recovery here would replace in turn\n",
               s->lineage.successor);
    }
    if (s->is_old_copy) {
        puts("  old copy  this node has had newer data, so this copy lacks acknowledged entries.\n"
             "            Recover from its current data directory, if that exists");
    }
    printf("  state     up to entry %" PRIu64 ", seq %" PRIu64 ", chain head %s; %s\n",
           s->applied_index, machine_sequence(s->machine), hex,
           s->verify_later ? "not verified yet" : "it verifies");
    printf("  log       term %" PRIu64 ", entries %" PRIu64 " to %" PRIu64 ", snapshot at %" PRIu64
           "\n",
           log_term(s->log), log_oldest_index(s->log), log_last_index(s->log),
           log_snapshot(s->log)->index);
    printf("  to apply  %" PRIu64 " entries behind the state\n", s->last_index - s->applied_index);
    printf("  last      entry at %s\n", archive_time(s->tried.clock_ms, time));
    choice_print_voters(s, "  voters   ");
    if (d->index != 0) {
        printf("  differs   from its leader before entry %" PRIu64 ", at its own seq %" PRIu64
               " with hash %s\n  agrees    with its leader at least up to seq %" PRIu64 "\n",
               d->index, d->seq, d->hash, d->agreed_seq);
    }
    printf("  for `recover` on another survivor: --other %" PRIu64 ":%s", s->config->node_id,
           place_text(s->last_term, s->last_index, place));
    if (d->index != 0) {
        printf("/%" PRIu64 "-%s", d->index, d->hash);
    }
    putchar('\n');
}

static void print_chains(const struct survivor *s, const struct recover_options *o)
{
    static const char *const texts[] = {
        [CHAIN_SAME] = "agrees with this node",
        [CHAIN_OTHER] = "has another chain",
        [CHAIN_UNKNOWN] = "cannot be compared: one of the two logs is too short",
        [CHAIN_UNREAD] = "cannot be compared: its log was not replayed to its end",
    };

    if (s->tried.divergence.index == 0 &&
        count_chains(s, o, CHAIN_SAME) + count_chains(s, o, CHAIN_UNREAD) == o->n_others) {
        return;
    }
    puts("\nthe replicas differ; see " DIVERGENCE_RUNBOOK ":");
    for (size_t i = 0; i < o->n_others; i++) {
        printf("  node %-10s%s\n", o->others[i].name, texts[chain_of(s, &o->others[i])]);
    }
    if (count_chains(s, o, CHAIN_SAME) == 0) {
        puts("  No other node is known to agree with this one, which may be the faulty one.");
    }
}

int choice_check_chain(const struct survivor *s, const struct recover_options *o,
                       struct fault *fault)
{
    if (count_chains(s, o, CHAIN_OTHER) > 1 + count_chains(s, o, CHAIN_SAME)) {
        return fault_set(fault, "more nodes contradict this one than agree with it; nothing was "
                                "done. Recover one of them, or leave those that are known to be "
                                "faulty out of --other");
    }
    if (s->tried.divergence.index != 0 && !o->overrule_leader) {
        return fault_set(fault,
                         "this node differs from its leader, and would stop at entry %" PRIu64
                         " again; nothing was done. If the leader is the faulty one, add "
                         "--overrule-leader; see " DIVERGENCE_RUNBOOK,
                         s->tried.divergence.index);
    }
    if (s->tried.divergence.index == 0 && o->overrule_leader) {
        return fault_set(fault, "this node has its leader's chain as far as it can apply its log, "
                                "so there is nothing to overrule; nothing was done. Recover a "
                                "node that stopped with 'differs from its leader'");
    }
    return 0;
}

void choice_print(const struct survivor *s, const struct recover_options *o)
{
    const struct recover_other *best = choice_best(s, o);
    char place[PLACE_BYTES];
    size_t i;

    print_chains(s, o);
    if (o->n_others == 0) {
        puts("\nNothing is known of other survivors. Whatever was acknowledged and is not in this "
             "log\nis lost: run `recover` at each survivor first, and compare with --other.");
        return;
    }
    printf("\nsurvivors, by where their logs end (term/entry):\n");
    printf("  node %-10" PRIu64 "%s%s\n", s->config->node_id,
           place_text(s->last_term, s->last_index, place),
           best == NULL ? "   the best choice" : "");
    for (i = 0; i < o->n_others; i++) {
        printf("  node %-10s%s%s\n", o->others[i].name,
               place_text(o->others[i].term, o->others[i].index, place),
               best == &o->others[i] ? "   the best choice" : "");
    }
    for (i = 0; i < o->n_others; i++) {
        if (o->others[i].is_old_copy) {
            printf("The directory of node %s is an old copy: that node has had newer data.\n",
                   o->others[i].name);
        }
        if (o->others[i].log_only) {
            printf("The log of node %s was only read, because it cannot be replayed:\n%s\n",
                   o->others[i].name, o->others[i].why.text);
        }
    }
    if (decided_index(s, o) > 0) {
        puts("Where the term is \"?\" it is not known: that state was copied from another node by "
             "a\n"
             "florind that did not keep it yet. A majority had all of it, so whoever ends before "
             "it\n"
             "lacks something; among the others the known terms decide.");
    }
    if (best != NULL) {
        printf("Node %s has what this one lacks: recover that one.\n", best->name);
    }
}
