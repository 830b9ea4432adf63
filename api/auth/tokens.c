#include "api/auth/tokens.h"

#include <sodium.h>
#include <stdio.h>

#include "statemachine/types/shard/shard.h"

enum {
    TOKEN_LEN =
        sodium_base64_ENCODED_LEN(TOKEN_RANDOM_BYTES, sodium_base64_VARIANT_URLSAFE_NO_PADDING) - 1
};

static_assert(TOKEN_PREFIX_LEN + TOKEN_LEN < 48, "a token fits its text");

void token_make(struct token *t, unsigned shard)
{
    uint8_t random[TOKEN_RANDOM_BYTES];
    uint8_t session[SESSION_RANDOM_BYTES];
    size_t at = shard > SHARD_HOME ? TOKEN_PREFIX_LEN : 0;

    snprintf(t->text, sizeof t->text, "s%02u-", shard);
    memcpy(t->session, t->text, at);
    randombytes_buf(session, sizeof session);
    sodium_bin2hex(t->session + at, sizeof t->session - at, session, sizeof session);
    randombytes_buf(random, sizeof random);
    sodium_bin2base64(t->text + at, sizeof t->text - at, random, sizeof random,
                      sodium_base64_VARIANT_URLSAFE_NO_PADDING);
    sodium_memzero(random, sizeof random);
    token_hash(slice_of(t->text), t->hash);
}

/* A random token can start like a prefix, so the length decides. */
unsigned token_shard(struct slice text)
{
    bool prefixed = text.len == TOKEN_PREFIX_LEN + TOKEN_LEN ||
                    text.len == TOKEN_PREFIX_LEN + 2 * SESSION_RANDOM_BYTES;
    uint64_t shard;

    return prefixed && text.base[0] == 's' &&
                   slice_number((struct slice){text.base + 1, 2}, &shard) == 0 && shard > SHARD_HOME
               ? (unsigned)shard
               : SHARD_HOME;
}

void token_hash(struct slice text, uint8_t hash[SECRET_HASH_BYTES])
{
    crypto_generichash(hash, SECRET_HASH_BYTES, (const uint8_t *)text.base, text.len, NULL, 0);
}
