/* Finds the time of a stopped node's last transaction; last_transaction.h has the contract.
 *
 * The store has only the last checkpoint, so the log after it is searched too. Its commands are
 * decoded but not applied, because one of them may be the reason for the restore. A money command
 * there thus counts even if it was rejected or never committed. In the log, dry runs, sessions and
 * administrative commands do not count. The merge of a duplicate player is administrative, although
 * it moves money. An approval does count, whatever it approves.
 *
 * Damage may also be the reason for the restore, so errors are ignored. On a damaged node the
 * result can thus be too early, and then protects nothing. Damage inside the store's pages can
 * still make LMDB abort the process. No data has been moved by then, and a restore with --force
 * skips this search. */
#include "node/datadir/last_transaction.h"

#include <stdio.h>

#include "consensus/log/log.h"
#include "consensus/replica/entry.h"
#include "node/datadir/format.h"
#include "statemachine/backup.h"

struct search {
    uint64_t applied_index; /* of the store */
    uint64_t last_ms;
};

static void read_store(const struct florin_config *config, struct search *s)
{
    char path[CONFIG_PATH_MAX + 32];
    struct bytes query = {0}, encoded = {0};
    struct machine *m;
    struct answer answer;
    struct record last;
    struct fault ignored;
    uint8_t hash_key[16];
    bool broken = false;

    node_folder(config, "state/data.mdb", path, sizeof path);
    randombytes_buf(hash_key, sizeof hash_key);
    if (backup_open_state(path, hash_key, &m, &ignored) != 0) {
        return;
    }
    query_encode(&(struct query){QUERY_LEDGER, .seq = machine_sequence(m), .limit = 1}, &query);
    if (machine_query(m, query.base, query.len, &encoded, &broken, &ignored) == 0 &&
        answer_decode(encoded.base, encoded.len, &answer, &ignored) == 0 &&
        answer_next_record(&answer, &last, &ignored) == 1) {
        *s = (struct search){machine_applied_index(m), last.at_ms};
    }
    bytes_release(&query);
    bytes_release(&encoded);
    machine_close(m);
}

/* The commands are only decoded and not applied, because one of them may be the reason for the
 * restore. */
static void note_entry(void *context, const struct log_entry *e)
{
    struct search *s = context;
    struct entry_header header;
    struct cursor frames;
    struct slice frame;
    struct command c;
    struct fault ignored;

    if (e->index <= s->applied_index || e->type != LOG_COMMAND ||
        entry_decode(e->data, e->len, &header, &frames, &ignored) != 0) {
        return;
    }
    while (header.time_ms > s->last_ms && header.count-- > 0 && frame_next(&frames, &frame)) {
        if (command_decode(frame.base, frame.len, &c, &ignored) == 0 && !c.dry_run &&
            (command_traffic(&c) == TRAFFIC_STAFF || command_traffic(&c) == TRAFFIC_EXTERNAL ||
             c.type == COMMAND_APPROVE)) {
            s->last_ms = header.time_ms;
        }
    }
}

uint64_t last_transaction_ms(const struct florin_config *config, struct disk *log_disk)
{
    struct log_identity identity = {.node_id = config->node_id};
    struct search s = {0};
    struct fault ignored;
    struct log *log;

    read_store(config, &s);
    snprintf(identity.cluster_id, sizeof identity.cluster_id, "%s", config->cluster_id);
    if (log_open(&log, log_disk, &identity, NULL, NULL, &ignored) == 0) {
        (void)log_walk(log, note_entry, &s, &ignored);
        log_close(log);
    }
    return s.last_ms;
}
