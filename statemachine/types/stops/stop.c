/* The encodings of stops and losses; stop.h has the contract. */
#include "statemachine/types/stops/stop.h"

#include <sodium.h>

#include "statemachine/types/staff/reconciliation.h"
#include "statemachine/types/texts.h"

static const char *const names[STOP_WHATS] = {"bets", "wins", "payouts"};

const char *stop_what_name(enum stop_what what)
{
    return what < STOP_WHATS ? names[what] : "";
}

int stop_what_parse(struct slice text, enum stop_what *what)
{
    for (*what = 0; *what < STOP_WHATS; ++*what) {
        if (slice_is(text, names[*what])) {
            return 0;
        }
    }
    return -1;
}

/* A catalogue entry's name must be an id, which a game's name need not be. */
struct slice stop_key(const struct stop *stop, char out[static STOP_KEY_BYTES])
{
    uint8_t digest[crypto_generichash_BYTES_MIN];
    struct bytes scope = {0};

    bytes_append_u8(&scope, (uint8_t)stop->what);
    text_append(&scope, stop->principal);
    text_append(&scope, stop->game);
    crypto_generichash(digest, sizeof digest, scope.base, scope.len, NULL, 0);
    bytes_release(&scope);
    return slice_of(sodium_bin2hex(out, STOP_KEY_BYTES, digest, sizeof digest));
}

void stop_append(struct bytes *out, const struct stop *stop)
{
    bytes_append_u8(out, stop->is_active); /* first, for catalogue_disabled_offset */
    bytes_append_u8(out, (uint8_t)stop->what);
    bytes_append_u64(out, stop->since_ms);
    text_append(out, stop->id);
    text_append(out, stop->principal);
    text_append(out, stop->game);
    text_append(out, stop->by);
    blob_append(out, stop->reason);
}

struct stop stop_take(struct cursor *in)
{
    struct stop stop;

    stop.is_active = cursor_u8(in) != 0;
    stop.what = cursor_u8(in);
    stop.since_ms = cursor_u64(in);
    stop.id = text_take_id(in);
    stop.principal = text_take_id(in);
    stop.game = text_take_long_id(in);
    stop.by = text_take_id(in);
    stop.reason = blob_take(in);
    in->failed |= stop.what >= STOP_WHATS;
    return stop;
}

bool stop_command_valid(const struct command *c)
{
    enum stop_what what;

    return stop_what_parse(c->category, &what) == 0 &&
           (c->game.len == 0 || (c->name.len > 0 && what != STOP_PAYOUTS));
}

struct stop stop_of_command(const struct command *c)
{
    struct stop stop = {.principal = c->name, .game = c->game, .reason = c->reason};

    stop_what_parse(c->category, &stop.what);
    return stop;
}

void loss_append(struct bytes *out, const struct provider_loss *loss)
{
    uint8_t wide[sizeof loss->loss_minor];

    text_append(out, loss->provider);
    text_append(out, loss->currency);
    bytes_append_u8(out, loss->scale);
    store_wide(wide, loss->loss_minor);
    bytes_append(out, wide, sizeof wide);
    bytes_append_u64(out, (uint64_t)loss->ceilings.max_win_minor);
    bytes_append_u64(out, (uint64_t)loss->ceilings.max_loss_minor);
}

struct provider_loss loss_take(struct cursor *in)
{
    struct provider_loss loss;

    loss.provider = text_take_id(in);
    loss.currency = text_take_id(in);
    loss.scale = cursor_u8(in);
    loss.loss_minor = cursor_wide(in);
    loss.ceilings = ceilings_take(in);
    in->failed |= loss.scale > SCALE_MAX;
    return loss;
}
