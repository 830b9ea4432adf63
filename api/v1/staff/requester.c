/* Keeps a stolen key's requests from being approved once its owner has the key again.
 *
 * The ledger refuses the request of a key that is disabled now (features/approval/approve.c), but
 * does not know the key's past. The home shard's audit log has that. So while the home shard is
 * down, no other shard approves a request. */
#include "api/v1/staff/requester.h"

#include "api/v1/listing.h"
#include "statemachine/base/split.h"

struct key_history {
    bool is_enabled_later; /* than the event that comes next */
    bool was_revived;
};

/* The events come newest first. Linking a disabled sign-on again also enables its key. */
static void note_event(struct listing *l, const struct listed *listed)
{
    const struct action *a = listed->action;
    struct key_history *history = l->context;
    struct slice detail = a->detail;

    /* The list also has the keys of a principal whose name is this key's id. */
    if (a->verdict != VERDICT_APPLIED || !slice_equal(a->subject, l->query.id)) {
        return;
    }
    if (action_owner(a).len > 0) {
        slice_cut(&detail, ' ');
    }
    if (slice_is(a->call, "sso_link")) {
        history->is_enabled_later = true;
    } else if (slice_is(a->call, "key_update")) {
        const struct slice first_word = slice_cut(&detail, ' ');

        history->was_revived |= history->is_enabled_later && slice_is(first_word, "disabled=true");
        history->is_enabled_later |= slice_is(first_word, "disabled=false");
    }
}

/* Reads to the end, because a player with the key's name can add any number of events. */
static int read_history(struct exchange *x, const struct approval *approval,
                        struct key_history *history)
{
    const unsigned shard = x->shard;
    struct listing l;
    int rc;

    listing_init(&l, x, LIST_ACTIONS);
    l.query.id = approval->key;
    l.query.limit = QUERY_RECORDS_MAX;
    l.query.list.from_ms = approval->requested_at_ms;
    l.context = history;
    x->shard = SHARD_HOME;
    do {
        rc = listing_run(&l, note_event);
    } while (rc == 0 && l.cursor_len > 0 && !history->was_revived);
    x->shard = shard;
    return rc;
}

int requester_check(struct exchange *x, const struct approval *approval)
{
    struct key_history history = {0};

    if (approval->status != APPROVAL_PENDING) {
        return 0;
    }
    if (read_history(x, approval, &history) != 0) {
        return -1;
    }
    if (!history.was_revived) {
        return 0;
    }
    problem_of_verdict(&x->problem, VERDICT_REQUESTER_DISABLED);
    x->problem.advice = "The key was disabled after this request, and may have been stolen. Reject "
                        "the request. If the operation is still needed, request it again.";
    return -1;
}
