/* Running totals. The `series` table has the latest totals, and `history` those of earlier buckets.
 * A row of `history` is filed under the bucket that replaced it (`until`), so new rows all fall
 * into the newest era.
 *
 * SQLite's integers have 64 bits, so totals are a blob: a bitmap of the non-zero measures, then
 * their zigzag-encoded values, all as LEB128 varints. */
#include "node/reporting/database/sql.h"

typedef unsigned __int128 wide_bits;

enum { VARINT_BYTES_MAX = 19, TOTALS_BYTES_MAX = (MEASURES + 1) * VARINT_BYTES_MAX };

static const char scan_sql[] =
    "SELECT id, bucket, totals, kind, name, detail, currency, scale, segment, first FROM series "
    "WHERE kind = ? AND name >= ? ORDER BY name, detail, currency, segment";

static const char named_sql[] =
    "SELECT id, bucket, totals, kind, name, detail, currency, scale, segment, first FROM series "
    "WHERE kind = ? AND name = ? ORDER BY detail, currency, segment";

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

struct series series_find(struct database *db, const struct series_key *key)
{
    sqlite3_stmt *row =
        sql_bind(db,
                 "SELECT id, bucket, totals, first FROM series "
                 "WHERE kind = ? AND name = ? AND detail = ? AND currency = ? AND segment = ?",
                 "ibbbb", (int64_t)key->kind, key->name, key->detail, key->currency, key->segment);
    struct series series = {*key, .bucket = -1};

    if (sql_step(db, row)) {
        read_totals(db, row, &series);
        series.first_bucket = sqlite3_column_int64(row, 3);
    }
    sqlite3_reset(row);
    return series;
}

void series_change(struct database *db, struct series *series, int64_t bucket,
                   const struct sums *change)
{
    uint8_t blob[TOTALS_BYTES_MAX];

    if (series->bucket < 0) {
        series->id = ++database_position(db)->n_series;
        series->first_bucket = bucket;
    } else if (series->bucket != bucket) {
        SQL_RUN(db, "INSERT INTO history VALUES (?, ?, ?, ?, ?)", "iiiib",
                bucket / HISTORY_ERA_BUCKETS, series->id, bucket, series->bucket,
                encode_totals(&series->totals, blob));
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

void series_scan(struct database *db, enum series_kind kind, struct slice first_name)
{
    sql_bind(db, scan_sql, "ib", (int64_t)kind, first_name);
}

void series_scan_named(struct database *db, enum series_kind kind, struct slice name)
{
    sql_bind(db, named_sql, "ib", (int64_t)kind, name);
}

static bool read_next(struct database *db, sqlite3_stmt *row, struct series *series)
{
    if (!sql_step(db, row)) {
        return false;
    }
    read_totals(db, row, series);
    series->first_bucket = sqlite3_column_int64(row, 9);
    series->key = (struct series_key){
        .kind = (enum series_kind)sqlite3_column_int(row, 3),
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

void series_rewind(struct database *db, struct series *series, int64_t bucket)
{
    if (series->bucket < bucket) {
        return;
    }
    for (int64_t era = bucket / HISTORY_ERA_BUCKETS;
         bucket > series->first_bucket && era <= series->bucket / HISTORY_ERA_BUCKETS; era++) {
        sqlite3_stmt *row =
            sql_bind(db,
                     "SELECT id, bucket, totals FROM history "
                     "WHERE era = ? AND id = ? AND until >= ? ORDER BY until LIMIT 1",
                     "iii", era, series->id, bucket);

        if (sql_step(db, row)) {
            read_totals(db, row, series);
            return;
        }
    }
    series->bucket = -1;
    series->totals = (struct sums){0};
}
