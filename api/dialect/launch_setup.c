/* Validates the settings for Florin's own calls to a provider.
 *
 * Those calls carry credentials, so the provider's URL must be https, except on loopback. A proxy
 * may use plain http on any host, because it only relays a tunnel. URLs are stored and shown in the
 * clear, so a URL with a password or a query is refused. A secret is refused if the node has no
 * secret box key with which to encrypt it.
 *
 * A change names only some settings, but must either remove all launch settings or leave a complete
 * set: the URL, and the id and secret if the provider has them.
 *
 * Nothing is checked with the provider, so a wrong credential shows only at the first call. A
 * change of the URL keeps the stored credentials, which then go to the new address. The secret of
 * the game list is optional, because launches work without it. */
#include "api/dialect/launch_setup.h"

#include <stdio.h>

#include "api/auth/signature.h"
#include "api/http/outbound.h"
#include "statemachine/base/split.h"

enum { URL_MAX = 512, TOKEN_MAX = 256, PRIVATE_KEY_MAX = 4000, HOST_SHOWN_MAX = 60 };

static const struct {
    const char *name;
    uint32_t min, max, initial;
} numbers[LAUNCH_NUMBERS] = {
    [LAUNCH_TIMEOUT_MS] = {"launch_timeout_ms", 100, TIMEOUT_MAX_MS, 10000},
    [LAUNCH_CONCURRENCY] = {"launch_concurrency", 1, 1024, 32},
    [LAUNCH_REFRESH_S] = {"games_refresh_s", 1, 7 * 86400, 3600},
};

const char *launch_setting_name(const struct launcher *launcher, unsigned setting)
{
    if (launcher == NULL) {
        return NULL;
    }
    const char *const texts[LAUNCH_TEXTS] = {"launch_url", "launch_proxy", launcher->id_name,
                                             launcher->secret_name, launcher->list_secret_name};

    return setting < LAUNCH_TEXTS ? texts[setting] : numbers[setting - LAUNCH_TEXTS].name;
}

uint32_t launch_number(const struct launch_settings *settings, enum launch_number which)
{
    return settings->numbers[which] != 0 ? settings->numbers[which] : numbers[which].initial;
}

static int expect(struct launch_setup *s, unsigned setting, const char *expected)
{
    return problem_set(&s->x->problem, PROBLEM_MALFORMED, "dialect.%s: expected %s",
                       launch_setting_name(s->launcher, setting), expected);
}

static bool is_visible_ascii(struct slice text, size_t max)
{
    for (size_t i = 0; i < text.len; i++) {
        if (text.base[i] <= ' ' || text.base[i] > '~') {
            return false;
        }
    }
    return text.len > 0 && text.len <= max;
}

/* The host and port of a URL that has a scheme. *path receives what follows the next slash. */
static struct slice host_of(struct slice url, struct slice *path)
{
    *path = url;
    slice_cut(path, '/');
    slice_cut(path, '/');
    return slice_cut(path, '/');
}

/* A proxy may have an http URL on any host, because it only relays a tunnel, inside which the call
 * has its own TLS. Such a URL is checked as if it began with https. */
static bool url_valid(struct slice url, bool is_proxy, bool origin_only)
{
    static const char plain[] = "http://";
    char text[URL_MAX + 2];
    struct slice path;
    size_t skip = is_proxy && url.len > strlen(plain) && memcmp(url.base, plain, strlen(plain)) == 0
                      ? strlen(plain)
                      : 0;

    if (!is_visible_ascii(url, URL_MAX) || host_of(url, &path).len == 0 ||
        (origin_only && path.len > 0)) {
        return false;
    }
    snprintf(text, sizeof text, "%s%.*s", skip > 0 ? "https://" : "", (int)(url.len - skip),
             url.base + skip);
    return strchr(text, '?') == NULL && url_classify(text) != URL_INVALID;
}

/* An empty text removes the setting. */
static int read_url(struct launch_setup *s, unsigned setting, const struct value *value)
{
    bool is_proxy = setting == LAUNCH_PROXY, origin_only = is_proxy || s->launcher->base_is_origin;
    struct slice url = slice_trimmed(value_text(value));

    if (value_is(value, VALUE_TEXT) && value->n == 0) {
        return 0;
    }
    while (url.len > 0 && url.base[url.len - 1] == '/') {
        url.len--;
    }
    s->change->to.launch.texts[setting] = url;
    if (url_valid(url, is_proxy, origin_only)) {
        return 0;
    }
    if (is_proxy) {
        return expect(s, setting, "http://HOST:PORT or https://HOST:PORT, without a password");
    }
    return expect(s, setting,
                  origin_only ? "https://HOST without a path (http only on loopback)"
                              : "an https URL of at most 512 characters, without a query or "
                                "password (http only on loopback)");
}

static int read_id(struct launch_setup *s, const struct value *value)
{
    struct slice id = value_as_text(value, s->storage.id);
    uint64_t number;

    s->change->to.launch.texts[LAUNCH_ID] = id;
    if (s->launcher->id_is_number) {
        return id.len <= 20 && slice_number(id, &number) == 0
                   ? 0
                   : expect(s, LAUNCH_ID, "a whole number");
    }
    return is_visible_ascii(id, ID_MAX)
               ? 0
               : expect(s, LAUNCH_ID, "1 to 128 characters without spaces");
}

static int read_secret(struct launch_setup *s, unsigned setting, struct slice secret)
{
    const struct keyring *keyring = s->x->api->keyring;
    uint8_t *encrypted = s->storage.secrets[setting - LAUNCH_SECRET];

    static_assert(PRIVATE_KEY_MAX + BOX_OVERHEAD <= DIALECT_KEY_MAX, "its ciphertext fits");
    if (setting == LAUNCH_SECRET && s->launcher->secret_is_rsa_key) {
        secret = pem_without_bom(secret);
        if (secret.len > PRIVATE_KEY_MAX || !rsa_private_key_valid(secret)) {
            return expect(s, setting,
                          "your own RSA private key of 2048 to 4096 bits, as PEM without a "
                          "passphrase");
        }
    } else if (!is_visible_ascii(secret, TOKEN_MAX)) {
        return expect(s, setting, "1 to 256 characters without spaces");
    }
    if (keyring->count == 0) {
        return problem_set(&s->x->problem, PROBLEM_UNAVAILABLE, NO_SECRET_BOX_TEXT);
    }
    s->change->to.launch.texts[setting] = (struct slice){
        (const char *)encrypted, secret_encrypt(keyring->keys[0], secret, encrypted)};
    return 0;
}

static int read_number(struct launch_setup *s, unsigned which, const struct value *value)
{
    char range[64];

    if (!value_is(value, VALUE_INTEGER) || value->integer < numbers[which].min ||
        value->integer > numbers[which].max) {
        snprintf(range, sizeof range, "an integer from %u to %u", numbers[which].min,
                 numbers[which].max);
        return expect(s, LAUNCH_TEXTS + which, range);
    }
    s->change->to.launch.numbers[which] = (uint32_t)value->integer;
    return 0;
}

static int read_setting(struct launch_setup *s, unsigned setting, const struct value *value)
{
    if (setting >= LAUNCH_TEXTS) {
        return read_number(s, setting - LAUNCH_TEXTS, value);
    }
    if (setting >= LAUNCH_SECRET) {
        return read_secret(s, setting, value_text(value));
    }
    return setting == LAUNCH_ID ? read_id(s, value) : read_url(s, setting, value);
}

int launch_setup_read(struct launch_setup *s, const struct value *member)
{
    for (unsigned i = 0; i < LAUNCH_SETTINGS; i++) {
        const char *name = launch_setting_name(s->launcher, i);

        if (name != NULL && slice_is(member->key, name)) {
            s->change->launch_mask |= (uint8_t)(1U << i);
            return read_setting(s, i, member) == 0 ? 1 : -1;
        }
    }
    return 0;
}

static bool changes(const struct launch_setup *s, unsigned setting)
{
    return (s->change->launch_mask >> setting & 1) != 0;
}

static void summarize(const struct launch_setup *s, unsigned setting,
                      char summary[static NOTE_MAX + 1])
{
    const struct launch_settings *to = &s->change->to.launch;
    struct slice shown = slice_of("set"), path;
    size_t len = strlen(summary);
    char digits[16];

    if (setting >= LAUNCH_TEXTS) {
        snprintf(digits, sizeof digits, "%u", to->numbers[setting - LAUNCH_TEXTS]);
        shown = slice_of(digits);
    } else if (setting <= LAUNCH_PROXY) {
        shown = to->texts[setting].len > 0 ? host_of(to->texts[setting], &path) : slice_of("none");
    }
    snprintf(summary + len, NOTE_MAX + 1 - len, " %s=%.*s",
             launch_setting_name(s->launcher, setting),
             (int)(shown.len < HOST_SHOWN_MAX ? shown.len : HOST_SHOWN_MAX), shown.base);
}

int launch_setup_finish(struct launch_setup *s, const struct launch_settings *current,
                        char summary[static NOTE_MAX + 1])
{
    static const unsigned required[] = {LAUNCH_URL, LAUNCH_ID, LAUNCH_SECRET};
    struct dialect_change *change = s->change;

    for (unsigned i = 0; i < LAUNCH_SETTINGS; i++) {
        if (changes(s, i)) {
            summarize(s, i, summary);
        }
    }
    if (change->launch_mask == 1 << LAUNCH_URL && change->to.launch.texts[LAUNCH_URL].len == 0) {
        change->launch_mask = (1 << LAUNCH_SETTINGS) - 1; /* removes the credentials too */
        return 0;
    }
    for (size_t i = 0; change->launch_mask != 0 && i < sizeof required / sizeof *required; i++) {
        const struct launch_settings *source =
            changes(s, required[i]) ? &change->to.launch : current;
        const char *name = launch_setting_name(s->launcher, required[i]);

        if (name != NULL && source->texts[required[i]].len == 0) {
            return problem_set(&s->x->problem, PROBLEM_MALFORMED,
                               "dialect.%s is required to launch games", name);
        }
    }
    return 0;
}

void launch_setup_render(const struct launcher *launcher, const struct launch_settings *settings,
                         struct writer *w)
{
    if (launcher == NULL || settings->texts[LAUNCH_URL].len == 0) {
        return;
    }
    for (unsigned i = 0; i < LAUNCH_SECRET; i++) {
        writer_put_given(w, launch_setting_name(launcher, i), settings->texts[i]);
    }
    for (unsigned i = 0; i < LAUNCH_NUMBERS; i++) {
        writer_put_u64(w, numbers[i].name, launch_number(settings, i));
    }
}
