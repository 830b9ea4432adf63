/* Validates a request to launch a game. launch_request_read checks what holds for every provider.
 * launch_request_check then refuses what the provider's dialect cannot do, such as a demo, with an
 * error that names the dialect.
 *
 * Both checks run before a session is opened or the provider is called, so a request that they
 * refuse leaves nothing behind. The optional texts, such as names and links, may be passed on to
 * the provider, so each must be printable and of bounded length.
 * The provider's page sends the player to return_url and deposit_url, so those must be http or
 * https. The language defaults to "en". */
#include "api/v1/launch/request.h"

#include <ctype.h>

#include "api/http/network.h"
#include "api/request/fields.h"
#include "api/v1/handlers.h"
#include "statemachine/base/split.h"
#include "statemachine/base/utf8.h"

#define AT(member) offsetof(struct launch_request, member)

enum { NAME_MAX_BYTES = 200, LINK_MAX_BYTES = 2048 };

static bool is_word(struct slice text, size_t min, size_t max, int (*is)(int))
{
    for (size_t i = 0; i < text.len; i++) {
        if (!is((unsigned char)text.base[i])) {
            return false;
        }
    }
    return text.len >= min && text.len <= max;
}

static bool is_country(struct slice text)
{
    return is_word(text, 2, 2, isalpha);
}

static bool is_language(struct slice text)
{
    if (text.len <= 2) {
        return is_word(text, 2, 2, isalpha);
    }
    return is_word((struct slice){text.base, 2}, 2, 2, isalpha) &&
           (text.base[2] == '-' || text.base[2] == '_') &&
           is_word((struct slice){text.base + 3, text.len - 3}, 2, 8, isalnum);
}

/* address_parse also takes brackets and a zone, which a provider would not. */
static bool is_address(struct slice text)
{
    uint8_t address[ADDRESS_BYTES];

    return address_parse(text, address) == 0 && text.base[0] != '[' &&
           memchr(text.base, '%', text.len) == NULL;
}

static bool is_name(struct slice text)
{
    return text.len <= NAME_MAX_BYTES;
}

static bool is_table(struct slice text)
{
    return text.len <= LINK_MAX_BYTES;
}

/* The provider's page sends the player to this link, so a scheme such as javascript: is refused. */
static bool is_link(struct slice text)
{
    struct slice rest = text, scheme = slice_cut(&rest, ':');

    return (slice_is(scheme, "https") || slice_is(scheme, "http")) && text.len <= LINK_MAX_BYTES &&
           rest.len > 2 && memcmp(rest.base, "//", 2) == 0;
}

static const struct {
    const char *name;
    size_t offset;
    bool (*valid)(struct slice text);
    const char *expected;
} texts[] = {
    {"language", AT(launch.language), is_language, "a code such as en or pt-BR"},
    {"country", AT(launch.country), is_country, "a code of two letters, such as DE"},
    {"ip", AT(launch.ip), is_address, "the player's IPv4 or IPv6 address"},
    {"return_url", AT(launch.return_url), is_link, "an http or https URL of at most 2048 bytes"},
    {"deposit_url", AT(launch.deposit_url), is_link, "an http or https URL of at most 2048 bytes"},
    {"first_name", AT(launch.first_name), is_name, "one line of at most 200 bytes"},
    {"last_name", AT(launch.last_name), is_name, "one line of at most 200 bytes"},
    {"nickname", AT(launch.nickname), is_name, "one line of at most 200 bytes"},
    {"table", AT(launch.table), is_table, "an id from GET /v1/tables"},
};

constexpr int TEXTS = sizeof texts / sizeof *texts;

/* An empty text counts as absent. */
static int read_texts(const struct value *body, struct launch_request *r, struct problem *problem)
{
    for (size_t i = 0; i < TEXTS; i++) {
        const struct value *value = value_get(body, texts[i].name);
        struct slice text = value_text(value);

        if (value != NULL && (!value_is(value, VALUE_TEXT) ||
                              (text.len > 0 && !(utf8_printable(text) && texts[i].valid(text))))) {
            return problem_set(problem, PROBLEM_MALFORMED, "%s: expected %s", texts[i].name,
                               texts[i].expected);
        }
        memcpy((char *)r + texts[i].offset, &text, sizeof text);
    }
    return 0;
}

static int read_fields(const struct value *body, struct launch_request *r, struct problem *problem)
{
    const struct value *demo = value_get(body, "demo");
    bool real = !value_is(demo, VALUE_BOOL) || !demo->boolean;
    const struct field own[] = {
        {"provider", FIELD_ID, AT(session.principal), true},
        {"game", FIELD_LONG_ID, AT(session.game), true},
        {"player", FIELD_LONG_ID, AT(session.player), real},
        {"currency", FIELD_ID, AT(session.currency), real},
        {"ttl_s", FIELD_TTL, AT(session.ttl_s), false},
        {"reminder_s", FIELD_REMINDER, AT(session.reminder_s), false},
        {"demo", FIELD_BOOL, AT(launch.demo), false},
        {"device", FIELD_SKIP, 0, false},
    };
    struct field fields[sizeof own / sizeof *own + TEXTS];

    memcpy(fields + TEXTS, own, sizeof own);
    for (size_t i = 0; i < TEXTS; i++) {
        fields[i] = (struct field){texts[i].name, FIELD_SKIP, 0, false};
    }
    return fields_read(body, fields, sizeof fields / sizeof *fields, r, problem);
}

/* Gives the codes their standard form: "de" becomes "DE", and "pt_BR" becomes "pt-BR". */
static void normalize(struct launch_request *r)
{
    struct launch *l = &r->launch;

    for (size_t i = 0; i < l->country.len && i < sizeof r->country - 1; i++) {
        r->country[i] = (char)toupper((unsigned char)l->country.base[i]);
    }
    for (size_t i = 0; i < l->language.len && i < sizeof r->language - 1; i++) {
        char c = l->language.base[i];

        r->language[i] = (char)(i < 2 ? tolower((unsigned char)c) : i == 2 ? '-' : c);
    }
    l->country = slice_of(r->country);
    l->language = slice_of(l->language.len > 0 ? r->language : "en");
}

int launch_request_read(const struct value *body, struct launch_request *r, struct problem *problem)
{
    const struct value *device = value_get(body, "device");

    *r = (struct launch_request){.launch.mobile = slice_is(value_text(device), "mobile")};
    session_command_init(&r->session);
    if (read_fields(body, r, problem) != 0 || read_texts(body, r, problem) != 0) {
        return -1;
    }
    if (device != NULL && !r->launch.mobile && !slice_is(value_text(device), "desktop")) {
        return problem_set(problem, PROBLEM_MALFORMED, "device: expected desktop or mobile");
    }
    r->launch.game = r->session.game;
    r->launch.currency = r->session.currency;
    normalize(r);
    return 0;
}

int launch_request_check(const struct launch_request *r, const struct dialect *dialect,
                         struct problem *problem)
{
    const struct launcher *launcher = dialect->launcher;
    const struct launch *l = &r->launch;

    if (l->demo && !launcher->has_demo) {
        return problem_set(problem, PROBLEM_LAUNCH_UNAVAILABLE, "%s has no demo games.",
                           dialect->name);
    }
    if (launcher->needs_location && (l->country.len == 0 || l->ip.len == 0)) {
        return problem_set(problem, PROBLEM_MALFORMED, "%s needs the player's country and ip",
                           dialect->name);
    }
    if (launcher->needs_country && !l->demo && l->country.len == 0) {
        return problem_set(problem, PROBLEM_MALFORMED, "%s needs the player's country",
                           dialect->name);
    }
    if (launcher->player_chars_max > 0 && !l->demo &&
        launch_characters(r->session.player) > launcher->player_chars_max) {
        return problem_set(problem, PROBLEM_MALFORMED,
                           "player: %s takes ids of at most %u characters", dialect->name,
                           launcher->player_chars_max);
    }
    if (l->table.len > 0 && launcher->tables == NULL && !launcher->takes_table) {
        return problem_set(problem, PROBLEM_MALFORMED, "table: %s has none; name it in game",
                           dialect->name);
    }
    return 0;
}
