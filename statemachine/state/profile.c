/* Stores the player state that is kept beside the player's row; profile.h has the contract.
 *
 * Every bet reads the player's row. What only some commands need is kept in these rows instead.
 * Metadata is outside the hash chains so that it can be erased.
 *
 * A self-exclusion must end all of a player's sessions, however many there are, so that is done by
 * an epoch and rewrites no session. A session's stored row may therefore look open although it has
 * ended, and must be read through state_session. The visits remember at most 32 live sessions for
 * one player and provider. A bet in an older session may have to name that session.
 *
 * Erasing metadata only replaces its row. Earlier backups and the archive keep their copies, the
 * log keeps its copy until that space is reused, and the store keeps the old row until a compaction
 * has rewritten it. */
#include "statemachine/state/profile.h"

#include <stdio.h>
#include <sys/param.h>

#include "statemachine/state/state_private.h"
#include "statemachine/state/index.h"

enum row {
    ROW_METADATA = 'm',
    ROW_ZONE = 'z',
    ROW_EPOCH = 'e',
    ROW_VISITS = 'v',
    ROW_SEGMENT = 's',
    ROW_PROTECTION = 'r',
    ROW_PERSON = 'p',
    ROW_REVISION = 'n',
    ROW_PAST_CLOSE = 'c'
};

/* The most live sessions that are remembered for one player and provider. A bet in an older session
 * may have to name that session. */
constexpr int VISITS_MAX = 32;

static struct slice row_key(enum row row, struct slice name, struct slice suffix,
                            char out[static STORE_KEY_MAX])
{
    size_t len = put_key_text(out, 1, name);

    out[0] = (char)row;
    if (suffix.len > 0) {
        memcpy(out + len, suffix.base, suffix.len);
    }
    return (struct slice){out, len + suffix.len};
}

static int get(const struct state *s, enum row row, struct slice name, struct slice suffix,
               struct slice *value, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    *value = slice_of("");
    return layers_get(&s->layers, TABLE_PROFILE, row_key(row, name, suffix, key), value, fault);
}

static void put(struct state *s, enum row row, struct slice name, struct slice suffix,
                struct slice value)
{
    char key[STORE_KEY_MAX];

    layers_put(&s->layers, TABLE_PROFILE, row_key(row, name, suffix, key),
               value.len > 0 ? value : slice_of(""));
}

int state_player_metadata(const struct state *s, struct slice player, struct slice *metadata,
                          struct fault *fault)
{
    return get(s, ROW_METADATA, player, slice_of(NULL), metadata, fault);
}

void state_put_player_metadata(struct state *s, struct slice player, struct slice metadata)
{
    put(s, ROW_METADATA, player, slice_of(NULL), metadata);
}

int state_player_segment(const struct state *s, struct slice player, struct slice *segment,
                         struct fault *fault)
{
    *segment = slice_of("");
    return s->level < FEATURE_LEVEL_3 ? 0
                                      : get(s, ROW_SEGMENT, player, slice_of(NULL), segment, fault);
}

void state_put_player_segment(struct state *s, struct slice player, struct slice segment)
{
    put(s, ROW_SEGMENT, player, slice_of(NULL), segment);
}

int state_protection(const struct state *s, struct slice player, struct protection *p,
                     struct fault *fault)
{
    struct slice row;
    int rc = s->level < FEATURE_LEVEL_3
                 ? 0
                 : get(s, ROW_PROTECTION, player, slice_of(NULL), &row, fault);

    *p = (struct protection){slice_of(""), terms_default(), .former = terms_default()};
    if (rc != 1) {
        return rc;
    }
    struct cursor in = cursor_over(row);

    *p = protection_take(&in);
    return in.failed || in.left > 0 ? state_damaged(fault, "rule set of", player) : 1;
}

void state_put_protection(struct state *s, struct slice player, const struct protection *p)
{
    bytes_clear(&s->value);
    protection_append(&s->value, p);
    put(s, ROW_PROTECTION, player, slice_of(NULL), slice_of_bytes(&s->value));
}

int state_revision(const struct state *s, struct slice player, uint64_t *revision,
                   struct fault *fault)
{
    struct slice row;

    if (s->level < FEATURE_LEVEL_9) {
        *revision = 0;
        return 0;
    }
    const int rc = get(s, ROW_REVISION, player, slice_of(NULL), &row, fault);

    if (rc == 1 && row.len != sizeof *revision) {
        return state_damaged(fault, "revision of", player);
    }
    *revision = rc == 1 ? load_le64((const uint8_t *)row.base) : 1;
    return rc;
}

/* A revision follows the clock, because a plain counter would give out the numbers that a restore
 * has lost a second time. */
int state_raise_revision(struct state *s, struct slice player, struct fault *fault)
{
    uint64_t revision = 0;

    if (state_revision(s, player, &revision, fault) < 0) {
        return -1;
    }
    if (revision != 0) {
        const uint64_t next = htole64(MAX(revision + 1, s->clock_ms));

        put(s, ROW_REVISION, player, slice_of(NULL),
            (struct slice){(const char *)&next, sizeof next});
    }
    return 0;
}

int state_player_accounts(const struct state *s, struct slice player, struct slice *texts,
                          struct fault *fault)
{
    *texts = slice_of("");
    return s->level < FEATURE_LEVEL_6 ? 0
                                      : get(s, ROW_PERSON, player, slice_of(NULL), texts, fault);
}

static void add_account(struct person *person, struct slice account)
{
    snprintf(person->accounts[person->n_accounts++], sizeof *person->accounts, "%.*s",
             (int)account.len, account.base);
}

int state_person(const struct state *s, struct slice player, struct person *person,
                 struct fault *fault)
{
    struct slice texts;

    if (state_player_accounts(s, player, &texts, fault) < 0) {
        return -1;
    }
    person->n_accounts = 0;
    if (texts.len == 0) {
        add_account(person, player);
        return 0;
    }
    for (struct cursor in = cursor_over(texts); in.left > 0;) {
        const struct slice account = text_take_long_id(&in);

        if (in.failed || person->n_accounts == PERSON_ACCOUNTS_MAX) {
            return state_damaged(fault, "accounts of", player);
        }
        add_account(person, account);
    }
    return 1;
}

void state_put_person(struct state *s, const struct person *person)
{
    bytes_clear(&s->value);
    for (unsigned i = 0; i < person->n_accounts && person->n_accounts > 1; i++) {
        text_append(&s->value, slice_of(person->accounts[i]));
    }
    for (unsigned i = 0; i < person->n_accounts; i++) {
        put(s, ROW_PERSON, slice_of(person->accounts[i]), slice_of(NULL),
            slice_of_bytes(&s->value));
    }
}

void state_put_past_close(struct state *s, struct slice player, uint64_t closed_by)
{
    uint64_t suffix = htole64(closed_by);

    put(s, ROW_PAST_CLOSE, player, (struct slice){(const char *)&suffix, sizeof suffix},
        slice_of(""));
}

int state_past_close(const struct state *s, struct slice player, uint64_t seq, struct fault *fault)
{
    uint64_t suffix = htole64(seq);
    struct slice empty;

    return get(s, ROW_PAST_CLOSE, player, (struct slice){(const char *)&suffix, sizeof suffix},
               &empty, fault);
}

int state_zone_rules(const struct state *s, struct slice zone, struct slice *rules,
                     struct fault *fault)
{
    int rc = get(s, ROW_ZONE, zone, slice_of(NULL), rules, fault);

    if (rc == 0) {
        return state_damaged(fault, "time zone", zone);
    }
    return rc < 0 ? -1 : 0;
}

void state_put_zone_rules(struct state *s, struct slice zone, struct slice rules)
{
    put(s, ROW_ZONE, zone, slice_of(NULL), rules);
}

void state_end_sessions(struct state *s, struct slice player, struct player *p)
{
    uint32_t epoch = htole32(p->session_epoch);
    uint64_t now = htole64(s->clock_ms);

    put(s, ROW_EPOCH, player, (struct slice){(const char *)&epoch, sizeof epoch},
        (struct slice){(const char *)&now, sizeof now});
    p->session_epoch++;
}

int state_apply_epoch(const struct state *s, struct session *session, struct fault *fault)
{
    struct session_info *info = &session->info;
    uint32_t epoch = htole32(session->epoch);
    struct player p;
    struct slice ended;
    uint64_t ended_at_ms;
    int rc;

    if (s->level < FEATURE_LEVEL_2 || info->closed_at_ms != 0) {
        return 0;
    }
    /* The epoch is first compared with the player's row, which is cached. Looking for an epoch row
     * that does not exist would cost a search of the store. */
    rc = state_player(s, info->player, &p, fault);
    if (rc < 1 || p.session_epoch == session->epoch) {
        return rc < 0 ? -1 : 0;
    }
    if (get(s, ROW_EPOCH, info->player, (struct slice){(const char *)&epoch, sizeof epoch}, &ended,
            fault) < 0) {
        return -1;
    }
    if (ended.len != sizeof ended_at_ms) {
        return state_damaged(fault, "session epoch of", info->player);
    }
    ended_at_ms = load_le64((const uint8_t *)ended.base);
    /* A session that had expired before its epoch ended stays "expired" and is not "closed", unless
     * a clock reset has since put its expiry back into the future. */
    if (ended_at_ms < info->expires_at_ms || s->clock_ms < info->expires_at_ms) {
        info->closed_at_ms = ended_at_ms;
    }
    return 0;
}

/* The next live session of a visits row: 1, 0 at the end, or -1. */
static int next_live(const struct state *s, struct cursor *ids, struct session *session,
                     struct fault *fault)
{
    while (ids->left > 0) {
        struct slice id = text_take(ids);
        int rc = id.len == 0 ? 0 : state_session(s, id, session, fault);

        if (rc < 1) {
            return rc < 0 ? -1 : state_damaged(fault, "session", id);
        }
        if (!session_is_over(s, session)) {
            return 1;
        }
    }
    return 0;
}

int state_note_session(struct state *s, const struct session *session, struct fault *fault)
{
    const struct session_info *info = &session->info;
    struct session other;
    struct slice before;
    struct cursor ids;
    int n = 0, rc;

    if (info->provider.len == 0) {
        return 0;
    }
    rc = get(s, ROW_VISITS, info->player, info->provider, &before, fault);
    if (rc < 0) {
        return -1;
    }
    ids = cursor_over(before);
    bytes_clear(&s->value);
    if (!session_is_over(s, session)) {
        text_append(&s->value, info->id);
        n++;
    }
    while (n < VISITS_MAX && (rc = next_live(s, &ids, &other, fault)) == 1) {
        if (!slice_equal(other.info.id, info->id)) {
            text_append(&s->value, other.info.id);
            n++;
        }
    }
    if (rc < 0) {
        return -1;
    }
    put(s, ROW_VISITS, info->player, info->provider,
        (struct slice){(const char *)s->value.base, s->value.len});
    return 0;
}

/* Until the sessions of level 1 are backfilled, any player may have a session that the visits lack.
 * A wrong rejection would be permanent, so the doubt counts in the player's favour. */
static int may_have_old_session(const struct state *s, struct fault *fault)
{
    struct index_progress progress;

    return index_progress(s, &progress, fault) != 0 ? -1 : progress.sessions_left;
}

int state_had_session(const struct state *s, struct slice player, struct slice provider,
                      struct fault *fault)
{
    struct slice ids;
    int rc = get(s, ROW_VISITS, player, provider, &ids, fault);

    return rc != 0 ? rc : may_have_old_session(s, fault);
}

int state_has_live_session(const struct state *s, struct slice player, struct slice provider,
                           struct slice currency, struct fault *fault)
{
    struct session session = {.epoch = 0};
    struct slice row;
    int rc = get(s, ROW_VISITS, player, provider, &row, fault);
    struct cursor ids = cursor_over(row);

    while (rc == 1 && (rc = next_live(s, &ids, &session, fault)) == 1) {
        if (session.info.currency.len == 0 || slice_equal(session.info.currency, currency)) {
            break;
        }
    }
    return rc != 0 ? rc : may_have_old_session(s, fault);
}

void state_read_visits(const struct state *s, struct slice player, struct slice provider)
{
    struct session session;
    struct fault ignored;
    struct slice row;

    if (get(s, ROW_VISITS, player, provider, &row, &ignored) == 1) {
        struct cursor ids = cursor_over(row);

        while (next_live(s, &ids, &session, &ignored) == 1) {
        }
    }
}
