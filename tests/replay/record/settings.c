/* Sends the recorder random commands that the other recorded programs leave out, at every level:
 * rates, notes, labels, a dialect's settings, re-encryptions, compliance's lock and reindexing.
 * Needs 2.0.0 or later.
 */
#include "statemachine/state/index.h"
#include "statemachine/types/dialect/secret.h"
#include "statemachine/types/dialect/settings.h"
#include "statemachine/types/label.h"
#include "statemachine/types/rate.h"
#include "statemachine/types/staff/note.h"
#include "statemachine/types/staff/rights.h"
#include "tests/model/random.h"
#include "tests/unit/support/ledger_fixture.h"

enum { HISTORIES = 4, COMMANDS = 120 };

#define ONE_OF(chance, ...)                                                                        \
    slice_of((const char *[]){                                                                     \
        __VA_ARGS__}[chance_below(chance, sizeof(const char *[]){__VA_ARGS__} / sizeof(char *))])

/* Each maker's command borrows from `out`. */
static struct command set_rate(struct chance *chance, struct bytes *out)
{
    bool inverse = chance_below(chance, 2) == 0;
    const struct rate rate = {(uint32_t)chance_below(chance, 2), slice_of(inverse ? "USD" : "EUR"),
                              slice_of(inverse ? "EUR" : "USD"),
                              whole(1 + (int64_t)chance_below(chance, 3))};

    rate_append(out, &rate);
    return (struct command){COMMAND_RATES_SET, .name = rate.base, .payload = slice_of_bytes(out)};
}

static struct command change_note(struct chance *chance, struct bytes *out)
{
    struct command c = {COMMAND_NOTE_ERASE, .player = ONE_OF(chance, "ann", "ben", "nobody")};

    c.id = ONE_OF(chance, "n1", "n2", "n3");
    if (chance_below(chance, 3) > 0) {
        bytes_append_u8(out, (uint8_t)chance_below(chance, NOTE_KINDS));
        bytes_append(out, "called", 6);
        c.type = COMMAND_PLAYER_NOTE;
        c.payload = slice_of_bytes(out);
    }
    return c;
}

static struct command set_label(struct chance *chance, struct bytes *out)
{
    const struct label label = {.name = ONE_OF(chance, "tier", "country"),
                                .value = ONE_OF(chance, "a", "b"),
                                .since_ms = chance_below(chance, 3) * 900000};

    (void)out;
    return label_command(ONE_OF(chance, "ann", "ben", "nobody"), label);
}

static struct command change_dialect(struct chance *chance, struct bytes *out)
{
    struct dialect_change change = {.options_mask = 1, .summary = slice_of(" dialect=any")};

    change.to.name = ONE_OF(chance, "hub88", "hub88", "hub88", "qtech");
    change.to.key = ONE_OF(chance, "", "key-1", "key-2");
    change.to.options = (uint32_t)chance_below(chance, 2);
    change.sets_overlap = chance_below(chance, 3) > 0;
    change.overlap_s = change.sets_overlap ? (uint32_t)chance_below(chance, 3) : 0;
    dialect_change_encode(&change, out);
    return (struct command){COMMAND_PRINCIPAL_UPDATE, .name = slice_of("demo"),
                            .role = ROLE_PROVIDER, .payload = slice_of_bytes(out)};
}

static struct command reencrypt(struct chance *chance, struct bytes *out)
{
    reencryption_encode(&(struct reencryption){SECRET_OF_DIALECT, ONE_OF(chance, "key-1", "key-2"),
                                               slice_of("key-3")},
                        out);
    return (struct command){COMMAND_REENCRYPT, .name = ONE_OF(chance, "demo", "demo", "bank"),
                            .payload = slice_of_bytes(out)};
}

static struct command add_staff_key(struct chance *chance, struct bytes *out)
{
    static const uint8_t secret_hash[HASH_BYTES] = {1};
    const struct slice name = ONE_OF(chance, "agent", "officer");
    struct rights rights = {.scoped = true, .scopes = SCOPE_READ | SCOPE_PLAYERS};

    rights.scopes |= slice_is(name, "officer") ? SCOPE_COMPLIANCE : 0;
    rights_append(&rights, out);
    return (struct command){COMMAND_KEY_CREATE,         .name = name,
                            .principal = name,          .role = ROLE_PLATFORM,
                            .secret_hash = secret_hash, .rights = slice_of_bytes(out)};
}

static struct command lock_or_close(struct chance *chance, struct bytes *out)
{
    struct command c = {COMMAND_PLAYER_UPDATE, .player = ONE_OF(chance, "ann", "ben")};

    (void)out;
    if (chance_below(chance, 6) == 0) {
        c.sets = SET_STATUS;
        c.status = PLAYER_CLOSED;
    } else {
        c.sets = SET_WITHDRAWALS_LOCKED;
        c.withdrawals_locked = chance_below(chance, 2) == 0;
    }
    return c;
}

static bool send_one(struct chance *chance, struct fixture *f)
{
    static struct command (*const makers[])(struct chance *, struct bytes *) = {
        set_rate, change_note, set_label, change_dialect, reencrypt, add_staff_key, lock_or_close};
    const struct slice sender = ONE_OF(chance, "agent", "officer");
    struct bytes buffer = {0};
    struct command c =
        makers[chance_below(chance, sizeof makers / sizeof *makers)](chance, &buffer);

    c.origin = f->index;
    c.n_by = 1;
    c.by[0] =
        (struct actor){sender, sender, slice_of("127.0.0.1"), slice_of("r"), ROLE_PLATFORM, 1};
    f->time_ms += chance_below(chance, 500);
    bool ok = fixture_apply(f, &c) == 0;

    bytes_release(&buffer);
    return ok;
}

/* Level 1 leaves more records than the upgrade itself indexes. */
static bool reindex(struct fixture *f)
{
    bool ok = fixture_world(f, (const char *[]){"ann"}, 1) == 0;
    char id[16];

    for (unsigned i = 0; ok && i < BACKFILL_PER_COMMAND * 3 / 2; i++) {
        snprintf(id, sizeof id, "t%u", i);
        struct command c =
            money(i % 2 == 0 ? COMMAND_BET : COMMAND_WIN, "demo", id, "ann", "EUR", 1);

        ok = fixture_apply(f, &c) == 0;
    }
    return ok && fixture_upgrade(f, FEATURE_LEVEL_2) == 0 &&
           fixture_apply(f, &(struct command){.type = COMMAND_REINDEX}) == 0;
}

int main(void)
{
    static const char *const players[] = {"ann", "ben"};
    struct command dollar = create(COMMAND_CURRENCY_CREATE, "USD");
    struct chance chance = {1};
    struct fixture f;

    fixture_open(&f, 1);
    bool ok = reindex(&f);

    fixture_close(&f);
    for (unsigned i = 0; ok && i < HISTORIES * (FEATURE_LEVEL_MAX - 1); i++) {
        fixture_open(&f, 1);
        ok = fixture_world(&f, players, 2) == 0 && fixture_apply(&f, &dollar) == 0 &&
             fixture_upgrade(&f, FEATURE_LEVEL_2 + i / HISTORIES) == 0;
        for (unsigned k = 0; ok && k < COMMANDS; k++) {
            ok = send_one(&chance, &f);
        }
        fixture_close(&f);
    }
    printf("settings: %s\n", ok ? "recorded" : f.fault.text);
    return ok ? 0 : 1;
}
