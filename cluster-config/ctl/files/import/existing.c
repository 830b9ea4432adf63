/* Adds those of the file's players whom the ledger has to an import's sorter, so that a check meets
 * each of them next to the file's rows of the same id.
 *
 * The file's ids are sorted as GET /v1/players sorts, and the two lists are merged. Each page
 * starts at the next id of the file, and has no more players than the file has ids left. So a file
 * of one row reads one player, and a long file reads 1,000 with each request. */
#include <inttypes.h>
#include <sodium.h>
#include <sys/param.h>

#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/files/import/import.h"

constexpr int PAGE_PLAYERS = 1000;

struct merge {
    struct import *im;
    struct sorter *keys;
    import_key_fn *write_key;
    struct bytes key;
    char id[ID_MAX + 1]; /* the file's current one */
    uint64_t n_passed;
    int rc; /* 1 with an id, 0 after the last, or -1 */
};

int import_name_player(struct import *im, struct slice player)
{
    struct bytes id = {0};

    if (im->named == NULL && (im->named = sorter_open(&im->fault)) == NULL) {
        return -1;
    }
    bytes_append(&id, player.base, player.len);
    const int rc = sorter_add(im->named, &id, &im->fault);

    bytes_release(&id);
    im->n_named++;
    return rc;
}

static void next_id(struct merge *m)
{
    struct cursor in;

    m->rc = sorter_next(m->im->named, &in, &m->im->fault);
    if (m->rc == 1) {
        snprintf(m->id, sizeof m->id, "%.*s", (int)in.left, (const char *)in.at);
    }
}

static void pass_id(struct merge *m)
{
    if (++m->n_passed % IMPORT_PROGRESS_ROWS == 0) {
        ctl_progress(&m->im->progress, "looked up %" PRIu64 " players in the ledger", m->n_passed);
    }
    next_id(m);
}

/* The list's cursor is the id to continue after, in hex. No id has the byte 0xff, so none sorts
 * between this cursor and `id`. */
static json_t *cursor_before(const char *id)
{
    const size_t len = strlen(id);
    uint8_t before[ID_MAX + 1];
    char hex[2 * ID_MAX + 1];

    memcpy(before, id, len + 1);
    before[len - 1]--;
    before[len] = 0xff;
    return json_string(sodium_bin2hex(hex, sizeof hex, before, MIN(len + 1, ID_MAX)));
}

/* Passes every id up to the page's last player. */
static void merge_page(struct merge *m, const json_t *players)
{
    const char *listed = "";

    for (size_t i = 0; i < json_array_size(players); i++) {
        const json_t *player = json_array_get(players, i);

        listed = ctl_text(player, "id");
        while (m->rc == 1 && strcmp(m->id, listed) < 0) {
            pass_id(m);
        }
        if (m->rc == 1 && strcmp(m->id, listed) == 0) {
            m->write_key(&m->key, player);
            m->rc = sorter_add(m->keys, &m->key, &m->im->fault) == 0 ? 1 : -1;
        }
    }
    while (m->rc == 1 && strcmp(m->id, listed) == 0) {
        pass_id(m);
    }
}

int import_add_existing(struct import *im, struct sorter *keys, import_key_fn *write_key)
{
    char path[64];
    struct ctl_pager p = {path, "after", .member = "players"};
    struct merge m = {.im = im, .keys = keys, .write_key = write_key};
    uint64_t sought = UINT64_MAX; /* n_passed at the last jump */

    if (im->named != NULL) {
        next_id(&m);
    }
    for (bool more = true; more && m.rc == 1; more = p.rc == CTL_OK && p.next != NULL) {
        /* A page that has passed no id is continued by its own cursor. */
        if (m.n_passed != sought) {
            sought = m.n_passed;
            json_decref(p.next);
            p.next = cursor_before(m.id);
        }
        snprintf(path, sizeof path, "/v1/players?limit=%" PRIu64,
                 MIN(im->n_named - m.n_passed, PAGE_PLAYERS));
        if (ctl_pager_next(im->ctl, &p)) {
            merge_page(&m, p.rows);
        }
    }
    ctl_progress_end(&im->progress);
    im->file.request_error = ctl_pager_end(&p);
    bytes_release(&m.key);
    return MIN(m.rc, 0);
}
