/* Names and lists an archive's files; layout.h has the contract.
 *
 * The names are the archive's only index, so any tool that copies files can copy an archive, and no
 * catalogue can disagree with the files. A history's name begins with a time in UTC, so that the
 * order of the names is the order in which the histories began.
 *
 * A listing opens no file. It therefore says only what the names claim, and the reader of a file
 * must check the content against the name. */
#define _GNU_SOURCE /* versionsort, nftw, strptime, timegm */
#include "cluster-config/archive/layout.h"

#include <errno.h>
#include <ftw.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "statemachine/base/split.h"

#define STAMP_SHAPE "00000000T000000.000Z-"

constexpr int OPEN_DIRECTORIES_MAX = 8;

char *archive_path(char out[static ARCHIVE_PATH_MAX], const char *format, ...)
{
    va_list args;

    va_start(args, format);
    vsnprintf(out, ARCHIVE_PATH_MAX, format, args);
    va_end(args);
    return out;
}

static char *format_time(uint64_t unix_ms, const char *format, char out[static ARCHIVE_TIME_BYTES])
{
    time_t seconds = (time_t)(unix_ms / 1000);
    struct tm utc;
    size_t len = strftime(out, ARCHIVE_TIME_BYTES, format, gmtime_r(&seconds, &utc));

    snprintf(out + len, ARCHIVE_TIME_BYTES - len, ".%03uZ", (unsigned)(unix_ms % 1000));
    return out;
}

char *archive_time(uint64_t unix_ms, char out[static ARCHIVE_TIME_BYTES])
{
    return format_time(unix_ms, "%Y-%m-%dT%H:%M:%S", out);
}

void archive_history_name(uint64_t unix_ms, const char *cluster_id,
                          char out[static ARCHIVE_HISTORY_BYTES])
{
    size_t len = strlen(format_time(unix_ms, "%Y%m%dT%H%M%S", out));

    snprintf(out + len, ARCHIVE_HISTORY_BYTES - len, "-%s", cluster_id);
}

const char *archive_history_cluster(const char *history)
{
    for (const char *shape = STAMP_SHAPE; *shape != '\0'; shape++, history++) {
        if (*shape == '0' ? *history < '0' || *history > '9' : *history != *shape) {
            return NULL;
        }
    }
    return id_valid(slice_of(history)) ? history : NULL;
}

uint64_t archive_history_began_ms(const char *history)
{
    struct tm utc = {0};
    const char *milliseconds = strptime(history, "%Y%m%dT%H%M%S.", &utc);

    if (milliseconds == NULL || utc.tm_year < 70) {
        return 0;
    }
    return (uint64_t)timegm(&utc) * 1000 + strtoull(milliseconds, NULL, 10);
}

char *archive_file_name(const struct archive_file *f, char out[static ARCHIVE_NAME_BYTES])
{
    const char *suffix = f->encrypted ? "zst.age" : "zst";

    if (f->is_base) {
        snprintf(out, ARCHIVE_NAME_BYTES, "%s/base/%" PRIu64 "-%" PRIu64 "-%" PRIu64 ".%s",
                 f->history, f->last, f->seq, f->clock_ms, suffix);
    } else {
        snprintf(out, ARCHIVE_NAME_BYTES, "%s/log/%" PRIu64 "/%" PRIu64 "-%" PRIu64 ".%s",
                 f->history, f->bucket, f->first, f->last, suffix);
    }
    return out;
}

static bool take_number(struct slice *rest, char separator, uint64_t *out)
{
    return slice_number(slice_cut(rest, separator), out) == 0 && *out <= INT64_MAX;
}

bool archive_file_parse(const char *name, struct archive_file *f)
{
    struct slice rest = slice_of(name);
    char canonical[ARCHIVE_NAME_BYTES];
    bool ok = f->is_base
                  ? take_number(&rest, '-', &f->last) && take_number(&rest, '-', &f->seq) &&
                        take_number(&rest, '.', &f->clock_ms)
                  : take_number(&rest, '-', &f->first) && take_number(&rest, '.', &f->last) &&
                        f->first > 0 && f->first <= f->last;

    f->encrypted = slice_is(rest, "zst.age");
    return ok && strcmp(strrchr(archive_file_name(f, canonical), '/') + 1, name) == 0;
}

static int list(const char *path, int (*wanted)(const struct dirent *), struct archive_listing *out,
                struct fault *fault)
{
    int n = scandir(path, &out->entries, wanted, versionsort);

    if (n < 0) {
        *out = (struct archive_listing){0};
        return errno == ENOENT ? 0 : fault_set(fault, "cannot list %s: %s", path, strerror(errno));
    }
    out->n = (size_t)n;
    return 0;
}

void archive_listing_release(struct archive_listing *listing)
{
    while (listing->n > 0) {
        free(listing->entries[--listing->n]);
    }
    free(listing->entries);
    listing->entries = NULL;
}

static int is_shard(const struct dirent *entry)
{
    size_t len = sizeof ARCHIVE_SHARD_PREFIX - 1;

    return strncmp(entry->d_name, ARCHIVE_SHARD_PREFIX, len) == 0 &&
           id_valid(slice_of(entry->d_name + len));
}

static int is_history(const struct dirent *entry)
{
    return archive_history_cluster(entry->d_name) != NULL;
}

static int is_bucket(const struct dirent *entry)
{
    uint64_t number;

    return slice_number(slice_of(entry->d_name), &number) == 0;
}

static int is_base(const struct dirent *entry)
{
    return archive_file_parse(entry->d_name, &(struct archive_file){.is_base = true});
}

static int is_segment(const struct dirent *entry)
{
    return archive_file_parse(entry->d_name, &(struct archive_file){0});
}

int archive_list_shards(const char *dir, struct archive_listing *out, struct fault *fault)
{
    return list(dir, is_shard, out, fault);
}

int archive_list_histories(const char *shard_dir, struct archive_listing *out, struct fault *fault)
{
    return list(shard_dir, is_history, out, fault);
}

static struct archive_file file_of(const char *history, const struct dirent *bucket,
                                   const struct dirent *entry)
{
    struct archive_file file = {.is_base = bucket == NULL};

    memcpy(file.history, history, strnlen(history, sizeof file.history - 1));
    if (bucket != NULL) {
        slice_number(slice_of(bucket->d_name), &file.bucket);
    }
    archive_file_parse(entry->d_name, &file);
    return file;
}

int archive_list_bases(const char *shard_dir, const char *history, struct archive_bases *out,
                       struct fault *fault)
{
    struct archive_listing histories, bases;
    struct bytes files = {0};
    char path[ARCHIVE_PATH_MAX];
    int rc = archive_list_histories(shard_dir, &histories, fault);

    for (size_t h = 0; rc == 0 && h < histories.n; h++) {
        const char *name = histories.entries[h]->d_name;

        if (history != NULL && strcmp(history, name) != 0) {
            continue;
        }
        rc = list(archive_path(path, "%s/%s/base", shard_dir, name), is_base, &bases, fault);
        for (size_t i = 0; i < bases.n; i++) {
            struct archive_file base = file_of(name, NULL, bases.entries[i]);

            bytes_append(&files, &base, sizeof base);
        }
        archive_listing_release(&bases);
    }
    archive_listing_release(&histories);
    *out = (struct archive_bases){(void *)files.base, files.len / sizeof *out->files};
    return rc;
}

/* Lists the history's buckets if `bucket` is NULL. Otherwise fetches that bucket, and lists its
 * segments. */
static int list_log(struct archive_remote *remote, const char *shard_dir, const char *history,
                    const struct dirent *bucket, struct archive_listing *out, struct fault *fault)
{
    char path[ARCHIVE_PATH_MAX];

    archive_path(path, "%s/%s/log/%s", shard_dir, history, bucket == NULL ? "" : bucket->d_name);
    if (bucket != NULL && archive_remote_fetch(remote, path, fault) != 0) {
        *out = (struct archive_listing){0};
        return -1;
    }
    return list(path, bucket == NULL ? is_bucket : is_segment, out, fault);
}

int archive_each_segment(struct archive_remote *remote, const char *shard_dir, const char *history,
                         uint64_t after, archive_visit_fn *visit, void *context,
                         struct fault *fault)
{
    struct archive_listing buckets, segments;
    int rc = list_log(remote, shard_dir, history, NULL, &buckets, fault);

    for (size_t b = 0; rc == 0 && b < buckets.n; b++) {
        if (b + 1 < buckets.n && strtoull(buckets.entries[b + 1]->d_name, NULL, 10) <= after) {
            continue;
        }
        rc = list_log(remote, shard_dir, history, buckets.entries[b], &segments, fault);
        for (size_t i = 0; rc == 0 && i < segments.n; i++) {
            struct archive_file segment = file_of(history, buckets.entries[b], segments.entries[i]);

            rc = segment.last > after ? visit(context, &segment, fault) : 0;
        }
        archive_listing_release(&segments);
    }
    archive_listing_release(&buckets);
    return rc;
}

int archive_last_segment(struct archive_remote *remote, const char *shard_dir, const char *history,
                         struct archive_file *segment, size_t *n_in_bucket, struct fault *fault)
{
    struct archive_listing buckets, segments;
    int rc = list_log(remote, shard_dir, history, NULL, &buckets, fault);

    *n_in_bucket = 0;
    for (size_t b = buckets.n; rc == 0 && *n_in_bucket == 0 && b-- > 0;) {
        rc = list_log(remote, shard_dir, history, buckets.entries[b], &segments, fault);
        if (segments.n > 0) {
            *segment = file_of(history, buckets.entries[b], segments.entries[segments.n - 1]);
        }
        *n_in_bucket = segments.n;
        archive_listing_release(&segments);
    }
    archive_listing_release(&buckets);
    return rc;
}

static int remove_one(const char *path, const struct stat *status, int type, struct FTW *walk)
{
    (void)status;
    (void)type;
    (void)walk;
    return remove(path);
}

int archive_remove_tree(const char *path, struct fault *fault)
{
    return nftw(path, remove_one, OPEN_DIRECTORIES_MAX, FTW_DEPTH | FTW_PHYS) == 0
               ? 0
               : fault_set(fault, "cannot remove %s: %s", path, strerror(errno));
}
