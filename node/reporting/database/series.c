/* Running totals. The table `series` has each series' latest totals, and `history` has those of
 * earlier buckets.
 *
 * A row of `history` is filed under the bucket that replaced its totals (`until`), and not under
 * its own bucket. New rows therefore all fall into the newest era (sql.h), on few pages. The totals
 * at the start of a bucket are in the series' first row that is filed under that bucket or a later
 * one.
 *
 * A series is retired if it has long been idle, and has no balance, debt, bonus funds or open
 * stakes. Its row then moves to another range of kinds, which the scan for a recent period skips.
 * So players and games of the past cost such a report nothing. A change brings the row back.
 *
 * Totals have 128 bits and SQLite's integers only 64, so totals are a blob: a bitmap of the
 * non-zero measures, then their zigzag-encoded values, all as LEB128 varints.
 *
 * An era has 21 days, and a row's integer key begins with its era. A lookup searches one era after
 * another until it finds the series' next change. The scan for a period before last month merges
 * the range of retired series with the other. */
#include "node/reporting/database/sql.h"

typedef unsigned __int128 wide_bits;

enum { VARINT_BYTES_MAX = 19, TOTALS_BYTES_MAX = (MEASURES + 1) * VARINT_BYTES_MAX };

enum { RETIRED = 64, NO_KIND = -1 }; /* RETIRED is added to the stored kind */
/* A day has 96 buckets. Nine idle weeks are more than two months, so a report on last month never
 * needs a retired series. */
enum { IDLE_BUCKETS = 63 * 96, RETIRE_EVERY_BUCKETS = 7 * 96 };

#define SELECT_SERIES                                                                              \
    "SELECT id, bucket, totals, kind, name, detail, currency, scale, segment, first FROM series "
#define OF_KEY "WHERE kind = ? AND name = ? AND detail = ? AND currency = ? AND segment = ?"
/* SQLite merges the two ranges without a sort. */
#define SELECT_TWO_KINDS(condition)                                                                \
    SELECT_SERIES "WHERE kind = ?1 AND " condition " UNION ALL " SELECT_SERIES                     \
                  "WHERE kind = ?2 AND " condition " ORDER BY name, detail, currency, segment"

static const char scan_sql[] = SELECT_TWO_KINDS("name >= ?3");
static const char named_sql[] = SELECT_TWO_KINDS("name = ?3");

/* One statement for many rows is much cheaper. OR IGNORE skips the rows left unbound (NULL). */
static const char history_sql[] =
    "INSERT OR IGNORE INTO history VALUES " FOUR_TIMES(FOUR_TIMES(FOUR_TIMES("(?, ?, ?)")));

/* The key of `history` packs the era, the series' id and the bucket within the era into one
 * integer, because SQLite searches for one integer much faster than for three. Eras up to the year
 * 9999 leave 34 bits for the id. */
static int64_t place_of(const struct series *series, int64_t until)
{
    return ((until / HISTORY_ERA_BUCKETS << 34) + series->id) * HISTORY_ERA_BUCKETS +
           until % HISTORY_ERA_BUCKETS;
}

/* Every retired series had its last change before this bucket. */
static int64_t horizon(int64_t last_ms)
{
    return (last_ms / BUCKET_MS - IDLE_BUCKETS) / RETIRE_EVERY_BUCKETS * RETIRE_EVERY_BUCKETS;
}

static uint8_t *put_varint(uint8_t *at, wide_bits value)
{
    for (; value >= 0x80; value >>= 7) {
        *at++ = (uint8_t)(value | 0x80);
    }
    *at++ = (uint8_t)value;
    return at;
}

static wide_bits take_varint(struct cursor *in)
{
    wide_bits value = 0;
    uint8_t byte = 0x80;

    for (int shift = 0; shift < 128 && byte >= 0x80; shift += 7) {
        byte = cursor_u8(in);
        value |= (wide_bits)(byte & 0x7f) << shift;
    }
    return value;
}

static struct slice encode_totals(const struct sums *totals, uint8_t out[static TOTALS_BYTES_MAX])
{
    uint64_t present = 0;

    for (int m = 0; m < MEASURES; m++) {
        present |= totals->of[m] != 0 ? MEASURE_BIT(m) : 0;
    }
    uint8_t *at = put_varint(out, present);

    for (int m = 0; m < MEASURES; m++) {
        wide_bits doubled = (wide_bits)totals->of[m] << 1;

        if (present & MEASURE_BIT(m)) {
            at = put_varint(at, totals->of[m] < 0 ? ~doubled : doubled);
        }
    }
    return (struct slice){(const char *)out, (size_t)(at - out)};
}

/* Reads the first three columns: id, bucket and totals. */
static void read_totals(struct database *db, sqlite3_stmt *row, struct series *series)
{
    struct slice blob = sql_slice(row, 2);
    struct cursor in = cursor_of(blob.base, blob.len);
    uint64_t present = (uint64_t)take_varint(&in);

    series->id = sqlite3_column_int64(row, 0);
    series->bucket = sqlite3_column_int64(row, 1);
    for (int m = 0; m < MEASURES; m++) {
        wide_bits value = present & MEASURE_BIT(m) ? take_varint(&in) : 0;

        series->totals.of[m] = (wide_sum)(value & 1 ? ~(value >> 1) : value >> 1);
    }
    if (in.failed || in.left > 0) {
        database_invalidate(db, "malformed totals");
    }
}

static sqlite3_stmt *bind_key(struct database *db, const char *sql, const struct series_key *key,
                              bool is_retired)
{
    return sql_bind(db, sql, "ibbbb", (int64_t)key->kind + (is_retired ? RETIRED : 0), key->name,
                    key->detail, key->currency, key->segment);
}

struct series series_find(struct database *db, const struct series_key *key)
{
    struct series series = {*key, .bucket = -1};

    for (int retired = 0; retired <= 1 && series.bucket < 0; retired++) {
        sqlite3_stmt *row =
            bind_key(db, "SELECT id, bucket, totals, first FROM series " OF_KEY, key, retired);

        if (sql_step(db, row)) {
            read_totals(db, row, &series);
            series.first_bucket = sqlite3_column_int64(row, 3);
            series.is_retired = retired;
        }
        sqlite3_reset(row);
    }
    return series;
}

void history_flush(struct database *db)
{
    sqlite3_stmt *insert = sql_statement(db, history_sql);

    if (insert != NULL && *sql_history_bound(db) > 0) {
        sql_step(db, insert);
        sqlite3_reset(insert);
        sqlite3_clear_bindings(insert);
    }
    *sql_history_bound(db) = 0;
}

static void history_add(struct database *db, const struct series *series, int64_t until)
{
    uint8_t blob[TOTALS_BYTES_MAX];
    const struct slice totals = encode_totals(&series->totals, blob);
    sqlite3_stmt *insert = sql_statement(db, history_sql);
    int *bound = sql_history_bound(db);

    if (insert == NULL) {
        return;
    }
    sqlite3_bind_int64(insert, ++*bound, place_of(series, until));
    sqlite3_bind_int64(insert, ++*bound, series->bucket);
    sqlite3_bind_blob(insert, ++*bound, totals.base, (int)totals.len, SQLITE_TRANSIENT);
    if (*bound == sqlite3_bind_parameter_count(insert)) {
        history_flush(db);
    }
}

void series_change(struct database *db, struct series *series, int64_t bucket,
                   const struct sums *change)
{
    if (series->bucket < 0) {
        series->id = ++database_position(db)->n_series;
        series->first_bucket = bucket;
    } else if (series->bucket != bucket) {
        history_add(db, series, bucket);
    }
    series->bucket = bucket;
    for (int m = 0; m < MEASURES; m++) {
        series->totals.of[m] += change->of[m];
    }
}

void series_store(struct database *db, const struct series *series)
{
    const struct series_key *key = &series->key;
    uint8_t blob[TOTALS_BYTES_MAX];

    if (series->is_retired) {
        sql_step(db, bind_key(db, "DELETE FROM series " OF_KEY, key, true));
    }
    SQL_RUN(db, "REPLACE INTO series VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", "ibbbbiiiib",
            (int64_t)key->kind, key->name, key->detail, key->currency, key->segment,
            (int64_t)key->scale, series->id, series->first_bucket, series->bucket,
            encode_totals(&series->totals, blob));
}

void series_add(struct database *db, const struct series_key *key, int64_t bucket,
                const struct sums *change)
{
    struct series series = series_find(db, key);

    series_change(db, &series, bucket, change);
    series_store(db, &series);
}

void series_scan(struct database *db, enum series_kind kind, struct slice first_name,
                 int64_t first_bucket)
{
    const bool is_recent = first_bucket >= horizon(database_position(db)->last_ms);

    sql_bind(db, scan_sql, "iib", (int64_t)kind, is_recent ? NO_KIND : (int64_t)kind + RETIRED,
             first_name);
}

void series_scan_named(struct database *db, enum series_kind kind, struct slice name)
{
    sql_bind(db, named_sql, "iib", (int64_t)kind, (int64_t)kind + RETIRED, name);
}

static bool read_next(struct database *db, sqlite3_stmt *row, struct series *series)
{
    if (!sql_step(db, row)) {
        return false;
    }
    read_totals(db, row, series);
    series->first_bucket = sqlite3_column_int64(row, 9);
    series->key = (struct series_key){
        .kind = (enum series_kind)(sqlite3_column_int(row, 3) % RETIRED),
        .name = sql_slice(row, 4),
        .detail = sql_slice(row, 5),
        .currency = sql_slice(row, 6),
        .scale = (uint8_t)sqlite3_column_int(row, 7),
        .segment = sql_slice(row, 8),
    };
    if (series->key.scale > SCALE_MAX || series->key.name.len > ID_MAX ||
        series->key.detail.len > ID_MAX || series->key.currency.len > ID_MAX ||
        series->key.segment.len > ID_MAX) {
        database_invalidate(db, "malformed series");
        return false;
    }
    return true;
}

bool series_next(struct database *db, struct series *series)
{
    return read_next(db, sql_statement(db, scan_sql), series);
}

bool series_next_named(struct database *db, struct series *series)
{
    return read_next(db, sql_statement(db, named_sql), series);
}

void series_retire(struct database *db, int64_t previous_ms)
{
    const int64_t bucket = horizon(database_position(db)->last_ms);
    struct series series;

    if (bucket == horizon(previous_ms)) {
        return;
    }
    sqlite3_stmt *row =
        sql_bind(db, SELECT_SERIES "WHERE kind < ? AND bucket < ?", "ii", (int64_t)RETIRED, bucket);

    while (read_next(db, row, &series)) {
        const struct series_key *key = &series.key;
        const wide_sum *of = series.totals.of;

        if (of[SUM_BALANCE] == 0 && of[SUM_DEBT_CHANGE] == 0 && of[SUM_BONUS_CHANGE] == 0 &&
            of[SUM_OPEN_STAKES] == 0) {
            SQL_RUN(db, "UPDATE series SET kind = kind + ? " OF_KEY, "iibbbb", (int64_t)RETIRED,
                    (int64_t)key->kind, key->name, key->detail, key->currency, key->segment);
        }
    }
}

void series_rewind(struct database *db, struct series *series, int64_t bucket)
{
    if (series->bucket < bucket) {
        return;
    }
    for (int64_t from = bucket, end; bucket > series->first_bucket && from <= series->bucket;
         from = end) {
        end = (from / HISTORY_ERA_BUCKETS + 1) * HISTORY_ERA_BUCKETS;
        sqlite3_stmt *row =
            sql_bind(db,
                     "SELECT ?, bucket, totals FROM history "
                     "WHERE place BETWEEN ? AND ? ORDER BY place LIMIT 1",
                     "iii", series->id, place_of(series, from), place_of(series, end - 1));

        if (sql_step(db, row)) {
            read_totals(db, row, series);
            return;
        }
    }
    series->bucket = -1;
    series->totals = (struct sums){0};
}

/* Reads the walk's next row, if that holds the totals which the series' bucket has replaced. */
static bool read_replaced(struct database *db, sqlite3_stmt *walk, struct series *series)
{
    if (!sql_step(db, walk) || sqlite3_column_int64(walk, 3) != place_of(series, series->bucket)) {
        return false;
    }
    read_totals(db, walk, series);
    return true;
}

/* A walk covers the series' rows in one era. */
void series_step_back(struct database *db, struct series *series, bool continues)
{
    static const char sql[] = "SELECT ?, bucket, totals, place FROM history "
                              "WHERE place BETWEEN ? AND ? ORDER BY place DESC";
    const int64_t bucket = series->bucket;
    const int64_t era_start = bucket - bucket % HISTORY_ERA_BUCKETS;
    const bool has_history = bucket > series->first_bucket;

    if (has_history && continues && read_replaced(db, sql_statement(db, sql), series)) {
        return;
    }
    if (!has_history ||
        !read_replaced(db,
                       sql_bind(db, sql, "iii", series->id, place_of(series, era_start),
                                place_of(series, bucket)),
                       series)) {
        series_rewind(db, series, bucket);
    }
}
