/* The stored secrets of HMAC keys and dialects; secret.h has the contract.
 *
 * Replicas may differ in their encryption keys, and must still decide alike. So the API decrypts
 * and encrypts, and the state machine only exchanges bytes. It cannot check that `to` has the same
 * secret as `from`. Comparing `from` keeps a re-encryption from undoing a rotation that came in
 * between.
 *
 * Only a `required` secret has to decrypt. One that is not required counts as no fault if no key
 * fits (api/monitor/secrets.c). A re-encryption changes only the current state, so earlier backups
 * and the archive still need the old key. */
#include "statemachine/types/dialect/secret.h"

#include "statemachine/types/texts.h"

void stored_secret_append(struct bytes *out, const struct stored_secret *secret)
{
    text_append(out, secret->owner);
    text_append(out, secret->dialect);
    bytes_append_u8(out, secret->required);
    bytes_append_u16(out, (uint16_t)secret->value.len);
    bytes_append(out, secret->value.base, secret->value.len);
}

struct stored_secret stored_secret_take(struct cursor *in)
{
    struct stored_secret secret;

    secret.owner = text_take_id(in);
    secret.dialect = text_take_id(in);
    secret.required = cursor_u8(in) != 0;
    size_t len = cursor_u16(in);

    secret.value.base = (const char *)cursor_take(in, len);
    secret.value.len = in->failed ? 0 : len;
    return secret;
}

void reencryption_encode(const struct reencryption *change, struct bytes *out)
{
    bytes_append_u8(out, (uint8_t)change->kind);
    bytes_append(out, change->from.base, change->from.len);
    bytes_append(out, change->to.base, change->to.len);
}

int reencryption_decode(struct slice payload, struct reencryption *change)
{
    size_t len = payload.len / 2;

    if (len == 0 || payload.len % 2 == 0 || (uint8_t)payload.base[0] >= SECRET_KINDS) {
        return -1;
    }
    *change = (struct reencryption){
        (uint8_t)payload.base[0], {payload.base + 1, len}, {payload.base + 1 + len, len}};
    return 0;
}
