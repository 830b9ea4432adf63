/* Sends random single sign-on commands for the recorder: the other recorded programs send none. */
#include "statemachine/types/reopening/restoration.h"
#include "statemachine/types/staff/rights.h"
#include "tests/model/random.h"
#include "tests/unit/support/ledger_fixture.h"

enum { HISTORIES = 40, COMMANDS = 60, SESSION_MS = 20 };

static void append_rights(struct chance *chance, const struct fixture *f, enum role role,
                          struct bytes *out)
{
    struct rights rights = {.expires_at_ms = f->time_ms + SESSION_MS};

    if (role == ROLE_PLATFORM) {
        rights.scoped = rights.limited = true;
        rights.scopes = SCOPE_READ;
        rights_allow(&rights, slice_of(chance_below(chance, 4) > 0 ? "EUR" : "XTS"), whole(5));
    }
    rights_append(&rights, out);
}

/* Borrows from `buffer`. */
static struct command random_command(struct chance *chance, const struct fixture *f,
                                     struct bytes *buffer)
{
    static const uint8_t secret_hash[HASH_BYTES] = {1};
    static const char *const keys[] = {"k1", "k2", "k3"};
    static const enum command_type types[] = {
        COMMAND_SSO_LINK, COMMAND_SSO_LINK,   COMMAND_SIGN_ON,    COMMAND_SIGN_ON, COMMAND_SIGN_ON,
        COMMAND_SIGN_OUT, COMMAND_KEY_CREATE, COMMAND_KEY_UPDATE, COMMAND_RESTORE};
    struct command c = {.type = types[chance_below(chance, sizeof types / sizeof *types)],
                        .name = slice_of(keys[chance_below(chance, 3)]),
                        .n_by = 1,
                        .by = {{.principal = slice_of("root"),
                                .key = slice_of("root"),
                                .address = slice_of("127.0.0.1"),
                                .request = slice_of("r"),
                                .role = ROLE_OPERATOR,
                                .node = 1}}};

    if (c.type == COMMAND_SSO_LINK || c.type == COMMAND_SIGN_ON || c.type == COMMAND_KEY_CREATE) {
        c.principal = slice_of(chance_below(chance, 4) > 0 ? "ann" : "ben");
        c.role = chance_below(chance, 4) > 0 ? ROLE_PLATFORM : ROLE_OPERATOR;
        c.secret_hash = c.type == COMMAND_SSO_LINK ? NULL : secret_hash;
    }
    if (c.type == COMMAND_SSO_LINK) {
        c.id = slice_of("subject");
    } else if (c.type == COMMAND_SIGN_ON) {
        append_rights(chance, f, c.role, buffer);
        c.rights = slice_of_bytes(buffer);
        c.until_ms = f->time_ms - chance_below(chance, SESSION_MS);
    } else if (c.type == COMMAND_KEY_UPDATE) {
        c.disabled = chance_below(chance, 2) == 0;
    } else if (c.type == COMMAND_RESTORE) {
        restoration_encode(&(struct restoration){.source = "lost"}, buffer);
        c.payload = slice_of_bytes(buffer);
    }
    return c;
}

int main(void)
{
    struct chance chance = {1};
    struct bytes buffer = {0};
    struct fixture f;
    bool ok = true;

    for (unsigned history = 0; ok && history < HISTORIES; history++) {
        fixture_open(&f, 1);
        ok = fixture_world(&f, NULL, 0) == 0 && fixture_upgrade(&f, FEATURE_LEVEL_2) == 0 &&
             fixture_upgrade(&f, FEATURE_LEVEL_3) == 0;
        for (unsigned i = 0; ok && i < COMMANDS; i++) {
            bytes_clear(&buffer);
            struct command c = random_command(&chance, &f, &buffer);

            c.origin = f.index;
            ok = fixture_apply(&f, &c) == 0;
        }
        fixture_close(&f);
    }
    bytes_release(&buffer);
    printf("sign_on: %s\n", ok ? "recorded" : f.fault.text);
    return ok ? 0 : 1;
}
