/* Keeps the searchable text of players current; player_indexer.h has the contract.
 *
 * The indexer stores a player's current metadata, and never its history. So erased metadata leaves
 * the search once the update has been indexed and committed.
 *
 * The metadata comes from the last checkpoint if that has the action, and from the main loop
 * otherwise. It may thus be newer than the action, which is harmless, because the later action
 * writes the text again. Only applied actions that create or update a player count.
 *
 * The database stores the number and hash of the last action that was indexed. If the next action
 * belongs to another hash chain, the node rebuilds the database. */
#include "node/reporting/player_indexer.h"

#include <sys/param.h>

#include "statemachine/types/texts.h"

/* One page of actions. The whole page is read before anything is written, because a write may
 * sleep, and a view of the store must be brief. */
struct page {
    struct feed_source *source;
    struct database_position position;
    uint64_t last;
    bool foreign;         /* the actions are of another chain */
    struct bytes players; /* for each: the id as a text, and the metadata as a frame */
};

static bool changes_player(const struct action *a)
{
    return !a->asked && a->verdict == VERDICT_APPLIED &&
           (slice_is(a->call, command_type_name(COMMAND_PLAYER_CREATE)) ||
            slice_is(a->call, command_type_name(COMMAND_PLAYER_UPDATE)));
}

/* Reads the player's current metadata, which may be newer than the action. That is harmless: the
 * later action writes the text again. */
static int read_player(struct page *page, struct machine *view, struct slice player,
                       struct fault *fault)
{
    const struct query query = {.type = QUERY_PLAYER, .player = player};
    struct bytes buffer = {0};
    struct answer answer;
    int rc = feed_source_ask(page->source, view, &query, &buffer, &answer, fault);

    if (rc == 1 && answer.verdict == VERDICT_APPLIED) {
        text_append(&page->players, player);
        frame_append(&page->players, answer.profile.metadata.base, answer.profile.metadata.len);
    }
    bytes_release(&buffer);
    return rc;
}

/* Reads from `view`, or from the main loop if `view` is NULL. Returns 1 if it has read an action, 0
 * if not, or -1. */
static int read_page(struct machine *view, void *context, struct fault *fault)
{
    struct page *page = context;
    struct database_position *position = &page->position;
    const struct query query = {
        .type = QUERY_ACTIONS,
        .seq = position->action + 1,
        .limit = (uint32_t)MIN(page->last - position->action, QUERY_RECORDS_MAX)};
    struct bytes buffer = {0};
    struct answer answer;
    struct action a;
    int rc = feed_source_ask(page->source, view, &query, &buffer, &answer, fault);

    while (rc == 1 && !page->source->detaching &&
           (rc = answer_next_action(&answer, &a, fault)) == 1) {
        page->foreign |= memcmp(a.prev_hash, position->action_hash, HASH_BYTES) != 0;
        if (!changes_player(&a) || (rc = read_player(page, view, a.subject, fault)) == 1) {
            position->action = a.number;
            memcpy(position->action_hash, a.hash, HASH_BYTES);
        }
    }
    bytes_release(&buffer);
    return rc < 0 ? -1 : position->action >= query.seq;
}

int player_indexer_add(struct database *db, struct feed_source *source, uint64_t last,
                       struct fault *fault)
{
    struct page page = {source, *database_position(db), .last = last};
    int rc = feed_source_view(source, read_page, &page, fault);

    if (rc == 0) {
        rc = read_page(NULL, &page, fault);
    }
    if (page.foreign) {
        database_invalidate(db, "built from a different audit log");
    }
    for (struct cursor in = cursor_of(page.players.base, page.players.len); in.left > 0;) {
        struct slice player = text_take(&in), metadata = {0};

        frame_next(&in, &metadata);
        player_text_put(db, player, metadata);
    }
    *database_position(db) = page.position;
    bytes_release(&page.players);
    return rc < 0 || database_check(db, fault) != 0 ? -1 : rc;
}
