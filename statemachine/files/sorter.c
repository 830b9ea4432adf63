/* Sorts byte strings in memcmp order with SQLite's external merge sort; sorter.h has the contract.
 *
 * Statements, imports and report downloads can have more rows than fit in memory, and must be put
 * in order. SQLite is already a dependency and has an external merge sort, so Florin has none of
 * its own. A caller puts the sort key at the start of each string.
 *
 * Equal strings are all kept. The first sorter_next does the sorting, and so can take long. The
 * temporary files have no name and are never synced, so nothing is left after a crash. The ledger
 * may share the disk, so sorter_add fails when free space runs low (scratch_account). That check
 * leaves room for the second copy that sorting makes, but reserves nothing, and sorter_next does
 * not repeat it. */
#include "statemachine/files/sorter.h"

#include <sqlite3.h>
#include <stdlib.h>

#include "statemachine/files/scratch.h"

struct sorter {
    sqlite3 *db;
    sqlite3_stmt *insert, *select;
    uint64_t bytes;
};

static int failed(const struct sorter *s, struct fault *fault)
{
    return fault_set(fault, "cannot sort in temporary files: %s; free space or set TMPDIR",
                     sqlite3_errmsg(s->db));
}

struct sorter *sorter_open(struct fault *fault)
{
    static const char setup[] = "PRAGMA page_size = 32768; PRAGMA cache_size = -4096;"
                                "PRAGMA journal_mode = OFF; PRAGMA temp_store = FILE;"
                                "BEGIN; CREATE TABLE strings (value BLOB)";
    const int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX;
    struct sorter *s = calloc(1, sizeof *s);

    if (s == NULL) {
        fault_set(fault, "out of memory");
        return NULL;
    }
    if (sqlite3_open_v2("", &s->db, flags, NULL) != SQLITE_OK ||
        sqlite3_exec(s->db, setup, NULL, NULL, NULL) != SQLITE_OK ||
        sqlite3_prepare_v2(s->db, "INSERT INTO strings VALUES (?)", -1, &s->insert, NULL) !=
            SQLITE_OK ||
        sqlite3_prepare_v2(s->db, "SELECT value FROM strings ORDER BY value", -1, &s->select,
                           NULL) != SQLITE_OK) {
        failed(s, fault);
        sorter_close(s);
        return NULL;
    }
    return s;
}

void sorter_close(struct sorter *s)
{
    if (s != NULL) {
        sqlite3_finalize(s->insert);
        sqlite3_finalize(s->select);
        sqlite3_close(s->db);
        free(s);
    }
}

int sorter_add(struct sorter *s, const struct bytes *string, struct fault *fault)
{
    if (sqlite3_bind_blob64(s->insert, 1, string->base, string->len, SQLITE_STATIC) != SQLITE_OK ||
        sqlite3_step(s->insert) != SQLITE_DONE || sqlite3_reset(s->insert) != SQLITE_OK) {
        return failed(s, fault);
    }
    return scratch_account(&s->bytes, string->len, fault);
}

int sorter_next(struct sorter *s, struct cursor *string, struct fault *fault)
{
    int rc = sqlite3_step(s->select);

    if (rc != SQLITE_ROW) {
        return rc == SQLITE_DONE ? 0 : failed(s, fault);
    }
    const void *data = sqlite3_column_blob(s->select, 0);
    *string = cursor_of(data, (size_t)sqlite3_column_bytes(s->select, 0));
    return 1;
}
