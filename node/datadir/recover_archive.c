#include "node/datadir/recover_archive.h"

#include <stdlib.h>

#include "cluster-config/archive/packed.h"
#include "cluster-config/archive/segment.h"
#include "statemachine/base/generation.h"

struct search {
    const char *identity, *cluster;
    struct archive_end *end;
    bool is_related;
};

static int read_last_term(const struct search *s, const char *shard_dir,
                          const struct archive_file *segment, struct fault *fault)
{
    char name[ARCHIVE_NAME_BYTES], path[ARCHIVE_PATH_MAX];
    struct segment_reader reader;
    struct log_page_entry entry;
    struct bytes data = {0};

    if (segment->encrypted && s->identity == NULL) {
        return fault_set(fault, "the archive is encrypted; pass the private key with --identity");
    }
    archive_path(path, "%s/%s", shard_dir, archive_file_name(segment, name));
    int rc = packed_read(path, segment->encrypted ? s->identity : NULL,
                         (struct packed_content){-1, &data, SEGMENT_BYTES_MAX}, fault) != 0
                 ? -1
                 : segment_open(&reader, slice_of_bytes(&data), segment, fault);

    while (rc == 0 && segment_next(&reader, &entry)) {
        *s->end = (struct archive_end){entry.index, entry.term};
    }
    bytes_release(&data);
    return rc;
}

static int read_history(const struct search *s, const char *shard_dir, const char *history,
                        struct fault *fault)
{
    struct archive_file segment = {0};
    struct archive_bases bases;
    size_t n_segments = 0;
    int rc = archive_list_bases(shard_dir, history, &bases, fault);

    if (bases.n > 0 && bases.files[bases.n - 1].last > s->end->index) {
        *s->end = (struct archive_end){.index = bases.files[bases.n - 1].last};
    }
    free(bases.files);
    if (rc != 0 || archive_last_segment(shard_dir, history, &segment, &n_segments, fault) != 0) {
        return -1;
    }
    return n_segments > 0 && segment.last >= s->end->index
               ? read_last_term(s, shard_dir, &segment, fault)
               : 0;
}

static int read_shard(struct search *s, const char *shard_dir, struct fault *fault)
{
    struct archive_listing histories;
    int rc = archive_list_histories(shard_dir, &histories, fault);

    for (size_t i = histories.n; rc == 0 && i-- > 0;) {
        const char *history = histories.entries[i]->d_name;
        struct slice cluster = slice_of(archive_history_cluster(history));

        s->is_related |= generation_same_cluster(cluster, slice_of(s->cluster));
        if (generation_is_later(cluster, slice_of(s->cluster))) {
            rc = fault_set(fault,
                           "the archive has a later generation of this cluster, in history %s; "
                           "recover a node of that one, or restore the archive. To give that one "
                           "up, leave out --archive; see docs/operating/giving-up-a-restore.md",
                           history);
        } else if (slice_is(cluster, s->cluster)) {
            rc = read_history(s, shard_dir, history, fault);
        }
    }
    archive_listing_release(&histories);
    return rc;
}

int recover_read_archive(const char *dir, const char *identity, const char *cluster,
                         struct archive_end *end, struct fault *fault)
{
    struct search s = {.identity = identity, .cluster = cluster, .end = end};
    char path[ARCHIVE_PATH_MAX];
    struct archive_listing shards;
    int rc = archive_list_shards(dir, &shards, fault);

    *end = (struct archive_end){0};
    for (size_t i = 0; rc == 0 && i < shards.n; i++) {
        rc = read_shard(&s, archive_path(path, "%s/%s", dir, shards.entries[i]->d_name), fault);
    }
    archive_listing_release(&shards);
    return rc != 0 || s.is_related
               ? rc
               : fault_set(fault, "%s is no archive of cluster %s", dir, cluster);
}
