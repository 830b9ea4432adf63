/* Lists the exceptions in order of time without reading those that a filter drops.
 *
 * Exceptions and open bets are indexed by source, which is a kind, a provider and a segment, and
 * then by time. The scan merges the wanted sources, one millisecond at a time. Each source costs
 * one search of an index, and one more for each of its milliseconds that the scan reaches. A scan
 * for one player instead collects all of that player's rows from other indexes, and sorts them.
 *
 * Every void has a row of EXCEPTION_AFTER_VOID, because a later command can make it the row of a
 * play. Few ever are, so the scan does not walk those sources. It asks for the seqs of the open
 * plays, and looks their rows up. The times of these rows never fall as their seqs rise. */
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
    void *context;          /* of the range's functions and the visitor */
    int64_t direction;      /* 1 or -1 */
    struct bytes sources;   /* by id, from 1 */
    struct bytes items;     /* collected, and not yet visited */
    struct item next_play;  /* not yet collected; its time_rank is ENDED if there is none */
    int64_t last_play_rank; /* of the last seq in the range that can be a play's */
};

/* Both queries give the columns that item_of reads. */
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

static struct item item_of(const struct merge *m, enum exception_kind kind, sqlite3_stmt *row)
{
    const int64_t at_ms = sqlite3_column_int64(row, 0), seq = sqlite3_column_int64(row, 2);

    return (struct item){{kind, at_ms, (uint64_t)seq, sqlite3_column_int64(row, 3)},
                         m->direction * at_ms,
                         m->direction * seq,
                         sqlite3_column_int64(row, 4)};
}

/* Adds a row to the collected items, if its source is wanted. The open bets of one round are added
 * up into one item, so their rows must arrive one after another. */
static void collect(struct merge *m, sqlite3_stmt *row)
{
    const struct source *source = source_of(m, sqlite3_column_int64(row, 1));
    struct item *last =
        m->items.len == 0 ? NULL : (struct item *)(m->items.base + m->items.len) - 1;

    if (source == NULL || !source->wanted) {
        return;
    }
    struct item item = item_of(m, source->kind, row);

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

/* Sets next_play to the first wanted open play from `seq` on. */
static void find_play(struct merge *m, int64_t seq)
{
    m->next_play.time_rank = ENDED;
    for (; database_proceeds(m->db); seq += m->direction) {
        seq = (int64_t)m->range.find_open_play(m->context, (uint64_t)seq);
        if (seq == 0 || m->direction * seq > m->last_play_rank) {
            return;
        }
        sqlite3_stmt *row = sql_bind(
            m->db, "SELECT at_ms, source, seq, amount, 0 FROM exception WHERE seq = ? AND kind = ?",
            "ii", seq, (int64_t)EXCEPTION_AFTER_VOID);
        const struct source *source =
            sql_step(m->db, row) ? source_of(m, sqlite3_column_int64(row, 1)) : NULL;

        if (source != NULL && source->wanted) {
            m->next_play = item_of(m, EXCEPTION_AFTER_VOID, row);
            return;
        }
    }
}

/* The lowest or highest seq in the range that can be a play's, or 0. */
static int64_t end_of_plays(const struct merge *m, bool highest)
{
    static const char *const sql[2] = {EXCEPTIONS("kind") "ORDER BY at_ms, seq LIMIT 1",
                                       EXCEPTIONS("kind") "ORDER BY at_ms DESC, seq DESC LIMIT 1"};
    sqlite3_stmt *row = sql_bind(m->db, sql[highest], "iii", (int64_t)EXCEPTION_AFTER_VOID,
                                 m->range.from_ms, m->range.end_ms);

    return sql_step(m->db, row) ? sqlite3_column_int64(row, 2) : 0;
}

static void begin_plays(struct merge *m)
{
    const int64_t first_seq = end_of_plays(m, m->range.newest_first);

    if (first_seq != 0) {
        m->last_play_rank = m->direction * end_of_plays(m, !m->range.newest_first);
        find_play(m, first_seq);
    }
}

/* Collects the next millisecond of all sources. False at the end. */
static bool collect_next(struct merge *m)
{
    int64_t rank = m->next_play.time_rank;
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
    while (rank != ENDED && m->next_play.time_rank == rank) {
        bytes_append(&m->items, &m->next_play, sizeof m->next_play);
        find_play(m, (int64_t)m->next_play.exception.seq + m->direction);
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

/* A scan for one player has collected all of that player's voids. */
static bool needs_no_decision(const struct merge *m, const struct exception *exception)
{
    return m->range.player.len > 0 && exception->kind == EXCEPTION_AFTER_VOID &&
           m->range.find_open_play(m->context, exception->seq) != exception->seq;
}

/* Visits and drops what is collected. False if the scan is to end. */
static bool visit_items(struct merge *m, exception_visitor *visit)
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
            const struct exception *exception = &items[i].exception;

            more = database_proceeds(m->db) &&
                   (needs_no_decision(m, exception) || visit(m->context, exception));
        }
    }
    bytes_clear(&m->items);
    return more;
}

void exception_scan(struct database *db, struct exception_range range, exception_visitor *visit,
                    void *context)
{
    struct merge m = {db, range, context, .direction = range.newest_first ? -1 : 1,
                      .next_play.time_rank = ENDED};
    sqlite3_stmt *row = sql_bind(db, "SELECT kind, provider, segment FROM source ORDER BY id", "");
    bool wants_plays = false;

    for (int64_t id = 1; sql_step(db, row); id++) {
        struct source source = {(enum exception_kind)sqlite3_column_int(row, 0),
                                .next_rank = ENDED};

        source.wanted = range.wants(context, source.kind, sql_slice(row, 1), sql_slice(row, 2));
        bytes_append(&m.sources, &source, sizeof source);
        if (source.kind == EXCEPTION_AFTER_VOID) {
            wants_plays |= source.wanted;
        } else if (source.wanted && range.player.len == 0) {
            advance(&m, id, false, 0);
        }
    }
    if (range.player.len > 0) {
        collect_player(&m);
    } else if (wants_plays) {
        begin_plays(&m);
    }
    while (visit_items(&m, visit) && collect_next(&m)) {
    }
    bytes_release(&m.sources);
    bytes_release(&m.items);
}
