/* Lists the exceptions in order of time without reading those that a filter drops.
 *
 * Exceptions and open bets are indexed by source, which is a kind, a provider and a segment, and
 * then by time. The scan merges the wanted sources, one millisecond at a time. Each source costs
 * one search of an index, and one more for each of its milliseconds that the scan reaches. A scan
 * for one player instead collects all of that player's rows from other indexes, and sorts them. */
#include <stdlib.h>

#include "node/reporting/database/sql.h"

#define ENDED INT64_MAX

/* A "rank" is a time or a seq, negated if the scan runs backwards, so that the merge always takes
 * the lowest rank next. */
struct source {
    enum exception_kind kind;
    bool wanted;
    int64_t next_rank; /* of its next time, or ENDED */
};

struct item {
    struct exception exception;
    int64_t time_rank, seq_rank, round;
};

struct merge {
    struct database *db;
    struct exception_range range;
    int64_t direction;    /* 1 or -1 */
    struct bytes sources; /* by id, from 1 */
    struct bytes items;   /* collected, and not yet visited */
};

/* Both queries give the columns that `collect` reads. */
#define EXCEPTIONS(index)                                                                          \
    "SELECT at_ms, source, seq, amount, 0 FROM exception INDEXED BY exception_by_" index           \
    " WHERE listed AND " index " = ?1 AND at_ms >= ?2 AND at_ms < ?3 "
#define OPEN_BETS(index)                                                                           \
    "SELECT opened_ms, source, seq, amount, round FROM open_bet INDEXED BY open_bet_by_" index     \
    " WHERE closed = 0 AND " index " = ?1 AND opened_ms >= ?2 AND opened_ms < ?3 "

/* Returns the source with this id, or NULL beyond the last source. */
static struct source *source_of(const struct merge *m, int64_t id)
{
    return id >= 1 && (size_t)id <= m->sources.len / sizeof(struct source)
               ? (struct source *)m->sources.base + id - 1
               : NULL;
}

/* Adds a row to the collected items, if its source is wanted. The open bets of one round are added
 * up into one item, so their rows must arrive one after another. */
static void collect(struct merge *m, sqlite3_stmt *row)
{
    const struct source *source = source_of(m, sqlite3_column_int64(row, 1));
    const int64_t at_ms = sqlite3_column_int64(row, 0), seq = sqlite3_column_int64(row, 2);
    struct item *last =
        m->items.len == 0 ? NULL : (struct item *)(m->items.base + m->items.len) - 1;

    if (source == NULL || !source->wanted) {
        return;
    }
    struct item item = {{source->kind, at_ms, (uint64_t)seq, sqlite3_column_int64(row, 3)},
                        m->direction * at_ms,
                        m->direction * seq,
                        sqlite3_column_int64(row, 4)};

    if (source->kind != EXCEPTION_STUCK_ROUND || last == NULL || last->round != item.round ||
        last->time_rank != item.time_rank) {
        bytes_append(&m->items, &item, sizeof item);
        return;
    }
    item.exception.amount_minor += last->exception.amount_minor;
    last->exception.amount_minor = item.exception.amount_minor;
    if (item.exception.seq < last->exception.seq) {
        *last = item;
    }
}

/* Sets the source's next_rank. If `collects`, first collects the source's rows of the millisecond
 * with this `rank`. Otherwise starts from the beginning of the range. */
static void advance(struct merge *m, int64_t id, bool collects, int64_t rank)
{
    static const char *const sql[2][2] = {
        {EXCEPTIONS("source") "ORDER BY at_ms", EXCEPTIONS("source") "ORDER BY at_ms DESC"},
        {OPEN_BETS("source") "ORDER BY opened_ms, round",
         OPEN_BETS("source") "ORDER BY opened_ms DESC, round DESC"},
    };
    struct source *source = source_of(m, id);
    const bool stuck = source->kind == EXCEPTION_STUCK_ROUND, backwards = m->range.newest_first;
    const int64_t end_ms = stuck ? m->range.stuck_end_ms : m->range.end_ms;
    sqlite3_stmt *row = sql_bind(m->db, sql[stuck][backwards], "iii", id,
                                 collects && !backwards ? rank : m->range.from_ms,
                                 collects && backwards ? 1 - rank : end_ms);

    while (sql_step(m->db, row)) {
        source->next_rank = m->direction * sqlite3_column_int64(row, 0);
        if (!collects || source->next_rank != rank) {
            return;
        }
        collect(m, row);
    }
    source->next_rank = ENDED;
}

/* Collects the next millisecond of all sources. False at the end. */
static bool collect_next(struct merge *m)
{
    int64_t rank = ENDED;
    const struct source *source;

    for (int64_t id = 1; (source = source_of(m, id)) != NULL; id++) {
        if (source->next_rank < rank) {
            rank = source->next_rank;
        }
    }
    for (int64_t id = 1; rank != ENDED && (source = source_of(m, id)) != NULL; id++) {
        if (source->next_rank == rank) {
            advance(m, id, true, rank);
        }
    }
    return rank != ENDED;
}

static void collect_player(struct merge *m)
{
    const struct exception_range *range = &m->range;
    const struct database_position *position = database_position(m->db);
    sqlite3_stmt *row =
        sql_bind(m->db, EXCEPTIONS("player"), "bii", range->player, range->from_ms, range->end_ms);

    while (sql_step(m->db, row)) {
        collect(m, row);
    }
    row = sql_bind(m->db, "SELECT min(opened_ms) FROM open_bet WHERE closed = 0", "");
    int64_t era = sql_step(m->db, row) && sqlite3_column_type(row, 0) != SQLITE_NULL
                      ? sqlite3_column_int64(row, 0) >> OPEN_BET_ERA_SHIFT
                      : ENDED;

    for (; era <= position->last_ms >> OPEN_BET_ERA_SHIFT; era++) {
        row = sql_bind(m->db,
                       OPEN_BETS("player") "AND " OPEN_BET_ERA " = ?4 ORDER BY opened_ms, round",
                       "iiii", (int64_t)database_player_tag(range->player), range->from_ms,
                       range->stuck_end_ms, era);
        while (sql_step(m->db, row)) {
            collect(m, row);
        }
    }
}

static int compare_items(const void *left, const void *right)
{
    const struct item *a = left, *b = right;

    if (a->time_rank != b->time_rank) {
        return a->time_rank < b->time_rank ? -1 : 1;
    }
    if (a->seq_rank != b->seq_rank) {
        return a->seq_rank < b->seq_rank ? -1 : 1;
    }
    /* A page's cursor has the name of the kind. */
    return strcmp(exception_kind_name(a->exception.kind), exception_kind_name(b->exception.kind));
}

/* Visits and drops what is collected. False if the scan is to end. */
static bool visit_items(struct merge *m, exception_visitor *visit, void *context)
{
    const struct exception_range *range = &m->range;
    const int64_t first_ms = range->newest_first ? range->end_ms - 1 : range->from_ms;
    struct item *items = (struct item *)m->items.base;
    const size_t n = m->items.len / sizeof *items;
    bool more = true;

    if (n > 1) {
        qsort(items, n, sizeof *items, compare_items);
    }
    for (size_t i = 0; more && i < n; i++) {
        if (range->first_seq == 0 || items[i].exception.at_ms != first_ms ||
            items[i].seq_rank >= m->direction * (int64_t)range->first_seq) {
            more = database_proceeds(m->db) && visit(context, &items[i].exception);
        }
    }
    bytes_clear(&m->items);
    return more;
}

void exception_scan(struct database *db, struct exception_range range, exception_visitor *visit,
                    void *context)
{
    struct merge m = {db, range, .direction = range.newest_first ? -1 : 1};
    sqlite3_stmt *row = sql_bind(db, "SELECT kind, provider, segment FROM source ORDER BY id", "");

    for (int64_t id = 1; sql_step(db, row); id++) {
        struct source source = {(enum exception_kind)sqlite3_column_int(row, 0),
                                .next_rank = ENDED};

        source.wanted = range.wants(context, source.kind, sql_slice(row, 1), sql_slice(row, 2));
        bytes_append(&m.sources, &source, sizeof source);
        if (source.wanted && range.player.len == 0) {
            advance(&m, id, false, 0);
        }
    }
    if (range.player.len > 0) {
        collect_player(&m);
    }
    while (visit_items(&m, visit, context) && collect_next(&m)) {
    }
    bytes_release(&m.sources);
    bytes_release(&m.items);
}
