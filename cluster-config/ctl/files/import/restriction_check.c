/* Checks a file of restrictions against the ledger, and spools the updates that are still needed.
 *
 * The rows are sorted together with the ledger's players. So an unknown player, or one of another
 * segment, is found before anything is sent, however large the file is. A restriction that the
 * player has already is only counted, which lets a repeat finish an interrupted run quickly. */
#include <inttypes.h>

#include "statemachine/files/scratch.h"
#include "cluster-config/ctl/files/import/import.h"

/* What a sort key says of a player, beside the bits 1 << enum restriction. */
constexpr int LOCKED_BY_COMPLIANCE = 1 << RESTRICTIONS;

/* A decoded sort key: a row of the file, or with line 0 a player of the ledger. */
struct entry {
    char player[UINT8_MAX + 1], segment[UINT8_MAX + 1];
    uint64_t line;
    unsigned value; /* of a row, its restriction; of the ledger's player, the bits above */
};

/* Keys sort by player and then by line, so the ledger's player comes before that player's rows. */
static void write_key(struct bytes *key, struct slice player, uint64_t line, unsigned value,
                      struct slice segment)
{
    bytes_clear(key);
    bytes_append_u8(key, (uint8_t)player.len);
    bytes_append(key, player.base, player.len);
    sorter_append_number(key, line);
    bytes_append_u8(key, (uint8_t)value);
    bytes_append_u8(key, (uint8_t)segment.len);
    bytes_append(key, segment.base, segment.len);
}

static struct entry read_key(struct cursor key)
{
    struct entry e = {0};

    cursor_copy(&key, e.player, cursor_u8(&key));
    e.line = sorter_take_number(&key);
    e.value = cursor_u8(&key);
    cursor_copy(&key, e.segment, cursor_u8(&key));
    return e;
}

static void write_existing(struct bytes *key, const json_t *player)
{
    unsigned bits = 0;

    bits |= ctl_is_true(player, "frozen") ? 1U << RESTRICTION_FROZEN : 0;
    bits |= ctl_is_true(player, "withdrawals_locked") ? 1U << RESTRICTION_LOCKED : 0;
    bits |= ctl_text_is(player, "status", "closed") ? 1U << RESTRICTION_CLOSED : 0;
    bits |= ctl_is_true(player, "locked_by_compliance") ? LOCKED_BY_COMPLIANCE : 0;
    /* Revisions and keep_records both came with level 9, and each shard has its own level. */
    write_key(key, slice_of(ctl_text(player, "id")), 0, bits,
              slice_of(ctl_text(player, "segment")));
}

static bool has_scope(const json_t *scopes, const char *name)
{
    for (size_t i = 0; i < json_array_size(scopes); i++) {
        if (slice_is(slice_of(json_string_value(json_array_get(scopes, i))), name)) {
            return true;
        }
    }
    return false;
}

/* Refuses a key that could not finish, or whose locks support staff could lift. A key without
 * scopes may do everything, but its locks are ordinary ones. Returns an exit code. */
static int check_key(struct ctl *ctl, bool *is_compliance)
{
    struct ctl_reply reply = {0};
    int rc = ctl_call(ctl, "/v1/whoami", NULL, &reply);
    const json_t *scopes = json_object_get(reply.body, "scopes");

    *is_compliance = has_scope(scopes, "compliance");
    const bool has_rights = scopes == NULL || (*is_compliance && has_scope(scopes, "players") &&
                                               has_scope(scopes, "read"));

    if (rc == CTL_OK && !(ctl_text_is(reply.body, "role", "platform") && has_rights)) {
        rc = ctl_fail(CTL_CREDENTIALS, "restrictions need a platform key with the scopes read, "
                                       "players and compliance; nothing was imported");
    }
    ctl_reply_release(&reply);
    return rc;
}

static int add_rows(struct import *im, struct sorter *keys)
{
    struct restriction_row row;
    struct bytes key = {0};
    int rc = csv_table_rewind(&im->file.table, &im->fault);

    while (rc >= 0 && (rc = csv_table_next(&im->file.table, &im->fault)) == 1) {
        const uint64_t line = im->file.table.row.line;

        if (restriction_file_row(&im->file, &row, &im->fault) != 0) {
            import_report_error(im);
        } else if (row.is_total) {
            ctl_fail(CTL_OK, "line %" PRIu64 " is skipped as a total row", line);
        } else {
            import_count_row(im);
            write_key(&key, row.player, line, row.restriction, row.segment);
            rc = sorter_add(keys, &key, &im->fault) != 0 ? -1 : import_name_player(im, row.player);
        }
    }
    bytes_release(&key);
    return rc;
}

/* `known` is the last of the ledger's players that sorts before the row. */
static int check_player(struct import *im, const struct entry *row, const struct entry *known)
{
    if (strcmp(row->player, known->player) != 0) {
        return fault_set(&im->fault,
                         "line %" PRIu64 ": player '%s' does not exist; correct the id, or import "
                         "the players first",
                         row->line, row->player);
    }
    if (im->file.columns[IMPORT_SEGMENT] != CSV_NO_COLUMN &&
        strcmp(row->segment, known->segment) != 0) {
        im->refusals++;
        return fault_set(&im->fault,
                         "line %" PRIu64 ": player '%s' exists %s%s, and may be another person; "
                         "correct the id or the segment",
                         row->line, row->player,
                         known->segment[0] != '\0' ? "in the segment " : "without a segment",
                         known->segment);
    }
    return 0;
}

/* Counts a player's restriction, and spools its update unless it is set. Returns 0 or -1. */
static int plan_update(struct import *im, const struct entry *row, bool is_set)
{
    struct restriction_update update = {.line = row->line, .restriction = row->value};

    im->restrictions[row->value].players++;
    im->restrictions[row->value].already_set += is_set;
    if (is_set || im->dry_run || im->errors > 0) {
        return 0;
    }
    memcpy(update.player, row->player, ID_MAX);
    return scratch_write(im->spool, &im->spool_bytes,
                         (struct slice){(const char *)&update, sizeof update}, &im->fault);
}

/* With `is_compliance`, an ordinary lock is set again, and so becomes one of compliance's. */
static int plan_updates(struct import *im, struct sorter *keys, bool is_compliance)
{
    const unsigned set_bit[RESTRICTIONS] = {
        [RESTRICTION_FROZEN] = 1U << RESTRICTION_FROZEN,
        [RESTRICTION_LOCKED] = is_compliance ? LOCKED_BY_COMPLIANCE : 1U << RESTRICTION_LOCKED,
        [RESTRICTION_CLOSED] = 1U << RESTRICTION_CLOSED,
    };
    struct entry known = {0};
    unsigned planned = 0; /* the restrictions of that player's rows so far */
    struct cursor key;
    int rc = 0;

    while (rc >= 0 && (rc = sorter_next(keys, &key, &im->fault)) == 1) {
        const struct entry e = read_key(key);

        if (e.line == 0) {
            known = e;
            planned = 0;
        } else if (check_player(im, &e, &known) != 0) {
            import_report_error(im);
        } else if ((planned & 1U << e.value) == 0) {
            planned |= 1U << e.value;
            rc = plan_update(im, &e, (known.value & set_bit[e.value]) != 0);
        }
    }
    return rc;
}

int import_check_restrictions(struct import *im, struct sorter *keys)
{
    const struct restriction_count *locks = &im->restrictions[RESTRICTION_LOCKED];
    bool is_compliance;

    im->file.request_error = check_key(im->ctl, &is_compliance);
    if (im->file.request_error != CTL_OK || add_rows(im, keys) < 0 ||
        import_add_existing(im, keys, write_existing) < 0 || im->file.request_error != CTL_OK ||
        plan_updates(im, keys, is_compliance) < 0) {
        return -1;
    }
    if (!is_compliance && im->errors == 0 && locks->players > locks->already_set) {
        ctl_fail(CTL_OK, "note: this key has no scopes, so support staff can lift its withdrawal "
                         "locks. To prevent that, use a key with the scope compliance");
    }
    return 0;
}
