/* Reads the options that choose a point of an archive; target.h has the contract.
 *
 * `verify` and `restore` read their options here, so that the options mean the same in both
 * commands. Without a seq or a time, the target is the latest point.
 *
 * A wrong point loses transactions, so an unclear target is refused instead of guessed: a date
 * without a time of day, or both a seq and a time. A target is in one shard, so a command that
 * covers several shards reads a target for each. A time without an offset is in UTC, so that it
 * means the same on every machine. */
#include "cluster-config/archive/target.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#include "statemachine/files/csv/date.h"

bool archive_options_given(const struct archive_options *o)
{
    return o->history != NULL || o->identity != NULL || o->to_seq != NULL || o->to_time != NULL;
}

bool archive_is_directory(const char *path)
{
    struct stat status;

    return stat(path, &status) == 0 && S_ISDIR(status.st_mode);
}

static int find_shard(struct archive_target *t, const char *dir, const char *id,
                      struct fault *fault)
{
    struct archive_listing shards;
    size_t n_found = 0;

    if (strlen(dir) > ARCHIVE_DIR_MAX) {
        return fault_set(fault, "the archive's path is longer than %d bytes", ARCHIVE_DIR_MAX);
    }
    int rc = archive_list_shards(dir, &shards, fault);
    for (size_t i = 0; i < shards.n; i++) {
        const char *name = shards.entries[i]->d_name;

        if (id == NULL || strcmp(name + strlen(ARCHIVE_SHARD_PREFIX), id) == 0) {
            archive_path(t->shard_dir, "%s/%s", dir, name);
            n_found++;
        }
    }
    if (rc == 0 && shards.n == 0) {
        rc = fault_set(fault, "%s is not an archive: it has no directory such as shard-home", dir);
    } else if (rc == 0 && n_found == 0) {
        rc = fault_set(fault, "%s has no shard %s", dir, id);
    } else if (rc == 0 && n_found > 1) {
        rc = fault_set(fault, "%s has %zu shards; choose one with --shard ID", dir, n_found);
    }
    archive_listing_release(&shards);
    return rc;
}

static int read_time(const char *text, uint64_t *time_ms, struct fault *fault)
{
    struct zone *utc = zone_open(slice_of("UTC"));
    struct csv_date date;
    int64_t unix_ms = -1;

    if (utc != NULL && csv_date_parse_unambiguous(text, &date) == 0 && date.has_time) {
        unix_ms = csv_date_start_ms(date, utc);
    }
    zone_close(utc);
    if (unix_ms < 0) {
        return fault_set(fault,
                         "--to-time is '%.100s'; expected a date and time such as "
                         "2026-03-31T14:30:00Z",
                         text);
    }
    *time_ms = (uint64_t)unix_ms;
    return 0;
}

int archive_target_read(struct archive_target *t, const char *dir, const struct archive_options *o,
                        struct fault *fault)
{
    *t = (struct archive_target){.dir = dir,
                                 .history = o->history,
                                 .identity = o->identity,
                                 .seq = UINT64_MAX,
                                 .time_ms = UINT64_MAX,
                                 .index = UINT64_MAX,
                                 .base_index = UINT64_MAX};
    t->remote = archive_remote_of_download(&t->download, dir);
    if (o->to_seq != NULL && o->to_time != NULL) {
        return fault_set(fault, "--to-seq and --to-time exclude each other");
    }
    if (o->to_seq != NULL && strcmp(o->to_seq, "latest") != 0 &&
        (slice_number(slice_of(o->to_seq), &t->seq) != 0 || t->seq > INT64_MAX)) {
        return fault_set(fault, "--to-seq is '%.100s'; expected a number, or latest", o->to_seq);
    }
    if (o->to_time != NULL && read_time(o->to_time, &t->time_ms, fault) != 0) {
        return -1;
    }
    if (o->identity != NULL && access(o->identity, R_OK) != 0) {
        return fault_set(fault, "cannot read the file of --identity: %s", strerror(errno));
    }
    return find_shard(t, dir, o->shard, fault);
}
