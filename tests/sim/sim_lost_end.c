#include "tests/sim/sim_lost_end.h"

#include <stdlib.h>

#include "consensus/log/segment.h"
#include "statemachine/base/alloc.h"

struct loss {
    uint64_t segment;
    char name[DISK_NAME_MAX];
    uint8_t *content;
    size_t kept_bytes;
    bool removes;
};

static void note_newest(void *newest, const char *name)
{
    uint64_t number;

    if (segment_name_parse(name, &number)) {
        *(uint64_t *)newest = number;
    }
}

/* Draws the start of a record. Later records are likelier, because no checkpoint covers them. */
static size_t draw_boundary(struct random *random, const struct loss *loss, size_t size)
{
    struct segment_record r;
    uint32_t end = SEGMENT_HEADER;
    size_t drawn = 0;

    while (segment_place(end) + SEGMENT_RECORD_HEADER <= size &&
           segment_record_decode(loss->content + segment_place(end), loss->segment,
                                 segment_place(end), &r) == SEGMENT_OK) {
        if (random_chance(random, 250)) {
            drawn = end;
        }
        end = r.offset + SEGMENT_RECORD_HEADER + r.len;
    }
    return drawn;
}

static void inflict(struct sim_disk *disk, const struct loss *loss)
{
    if (loss->removes) {
        sim_disk_erase(disk, loss->name);
    } else {
        sim_disk_put(disk, loss->name, loss->content, loss->kept_bytes);
    }
}

/* A supervisor starts a refused node again, so one refusal is not enough. */
static bool is_refused(const struct node *n, const struct loss *loss)
{
    struct sim_disk *copy = sim_disk_clone(n->disk);
    struct log *log = NULL;
    struct fault fault;
    struct disk files;
    bool refused = true;

    sim_disk_interface(copy, &files);
    inflict(copy, loss);
    for (unsigned start = 0; refused && start < 2; start++) {
        refused = node_open_log(n, &files, &log, &fault) != 0;
    }
    log_close(log);
    sim_disk_free(copy);
    return refused;
}

void lose_log_end(struct node *n)
{
    struct world *w = n->world;
    struct loss loss = {.removes = random_chance(&w->random, 300)};

    /* The first segment has only what the formatting wrote. */
    if (n->files.list(n->files.impl, note_newest, &loss.segment) != 0 || loss.segment < 2) {
        return;
    }
    segment_name(loss.segment, loss.name);
    const size_t size = (size_t)sim_disk_size(n->disk, loss.name);

    if (size == 0) {
        return;
    }
    loss.content = xcalloc(size, 1);
    sim_disk_get(n->disk, loss.name, loss.content, size, 0);
    loss.kept_bytes = draw_boundary(&w->random, &loss, size);
    w->counts[COUNT_LOST_END]++;
    if (!is_refused(n, &loss)) {
        world_say(w, "node %u has lost the end of %s", (unsigned)n->id, loss.name);
        inflict(n->disk, &loss);
    }
    free(loss.content);
}
