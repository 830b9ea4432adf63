/* Maps a provider's id of any length and alphabet to a ledger id; foreign_id.h has the contract.
 *
 * A provider chooses its own ids, and cannot send a transaction again under another id, so an id
 * that the ledger cannot store is mapped instead of refused. The hash covers the whole id, so two
 * ids with the same first 48 bytes stay distinct. Those bytes are there only for people to read:
 * the original id cannot be recovered from the result.
 *
 * A mapped id is itself a valid id, and maps to itself. A lookup can thus use either form, but an
 * id and its mapped form name the same transaction. */
#include "statemachine/types/dialect/foreign_id.h"

#include <sodium.h>

#include "statemachine/types/command_spec.h"

constexpr int READABLE_BYTES = 48;

struct slice foreign_id(struct slice id, char out[static ID_MAX + 1])
{
    uint8_t hash[crypto_hash_sha256_BYTES];
    size_t len = 0;

    if (id.len == 0 || long_id_valid(id)) {
        memcpy(out, id.len == 0 ? "" : id.base, id.len);
        out[id.len] = '\0';
        return (struct slice){out, id.len};
    }
    for (; len < id.len && len < READABLE_BYTES; len++) {
        uint8_t c = (uint8_t)id.base[len];

        out[len] = (char)(c > ' ' && c <= '~' ? c : '_');
    }
    out[len++] = '~';
    crypto_hash_sha256(hash, (const uint8_t *)id.base, id.len);
    sodium_bin2hex(out + len, ID_MAX + 1 - len, hash, sizeof hash);
    return slice_of(out);
}

struct slice foreign_id_derive(struct slice id, struct slice suffix, char out[static ID_MAX + 1])
{
    struct bytes joined;
    struct slice result;

    bytes_init(&joined);
    bytes_append(&joined, id.base, id.len);
    bytes_append_u8(&joined, ':');
    bytes_append(&joined, suffix.base, suffix.len);
    result = foreign_id((struct slice){(const char *)joined.base, joined.len}, out);
    bytes_release(&joined);
    return result;
}

struct slice foreign_id_with_suffix(struct slice id, char out[static RECORD_ID_MAX + 1])
{
    for (unsigned type = 0; id.len > ID_MAX && type <= UINT8_MAX; type++) {
        const struct command_spec *spec = command_spec(type);
        struct slice word = slice_of(spec == NULL ? NULL : spec->id_suffix);
        struct slice stem = {id.base, id.len - word.len - 1};

        if (word.len > 0 && id.base[stem.len] == ':' &&
            memcmp(id.base + stem.len + 1, word.base, word.len) == 0) {
            size_t len = foreign_id(stem, out).len;

            out[len] = ':';
            memcpy(out + len + 1, word.base, word.len + 1);
            return slice_of(out);
        }
    }
    return slice_of("");
}

bool foreign_id_strip(struct slice *id, struct slice suffix)
{
    if (id->len <= suffix.len + 1) {
        return false;
    }
    size_t len = id->len - suffix.len - 1;
    if (id->base[len] != ':' ||
        !slice_equal((struct slice){id->base + len + 1, suffix.len}, suffix)) {
        return false;
    }
    id->len = len;
    return true;
}
