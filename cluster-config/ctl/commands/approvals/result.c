/* Describes in words what an approval does to the player's money; result.h has the contract.
 *
 * The figures of a pending request come from a dry run, which changes nothing and binds nobody: if
 * the player bets before the approval, the effect can differ. The figures of an approved request
 * come from what it posted. They give the net change of the player's cash, bonus and held money,
 * less new debt. Held money that is released counts as a gain: the release of 800 that takes a
 * stake of 50 again gives 750. Withdrawals get no such sum, because it would mislead: a payout of
 * 30 does not take 30 from the player. */
#include "cluster-config/ctl/commands/approvals/result.h"

#include <stdckdint.h>

#include "cluster-config/ctl/client/path.h"
#include "statemachine/types/money.h"

/* An amount in minor units. All amounts of one currency have the same scale, so they add up without
 * conversion. */
struct amount {
    wide_sum minor;
    uint8_t scale;
};

/* An absent member counts as zero. */
static void add_member(struct amount *sum, int sign, const json_t *object, const char *name)
{
    struct amount term;

    if (money_parse(slice_of(ctl_text(object, name)), &term.minor, &term.scale) == 0 &&
        !ckd_add(&term.minor, sum->minor, sign * term.minor)) {
        *sum = term;
    }
}

static const char *unsigned_text(struct amount a, char text[static AMOUNT_TEXT_MAX])
{
    money_format(a.minor, a.scale, text);
    return text + (a.minor < 0);
}

static bool is_of_type(const json_t *approval, const char *type)
{
    return ctl_text_is(json_object_get(approval, "operation"), "type", type);
}

static bool is_void(const json_t *approval)
{
    return is_of_type(approval, "void") || is_of_type(approval, "round_void");
}

/* Whether the net change of the player's funds describes the request truly. For other requests the
 * net change would mislead: a payout of 30 does not "take" 30 from the player, and a withdrawal of
 * 30 that forfeits a bonus of 20 does not take 20. */
static bool is_told_by_sums(const json_t *approval)
{
    static const char *const types[] = {"void",
                                        "round_void",
                                        "win_release",
                                        "resolve",
                                        "settle",
                                        "correction",
                                        "bonus_grant",
                                        "bonus_end",
                                        "refund",
                                        "chargeback",
                                        "reversal",
                                        "deposit",
                                        "withdrawal_return",
                                        "unallocated_assign"};

    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        if (is_of_type(approval, types[i])) {
            return true;
        }
    }
    return false;
}

/* What the player gains. `change` is an element of a preview's `effects`, or of an approval's
 * `posted`. */
static struct amount net_of(const json_t *change)
{
    static const char *const funds[] = {"available", "held", "cash", "bonus"};
    struct amount net = {0};

    for (size_t i = 0; i < sizeof funds / sizeof *funds; i++) {
        add_member(&net, 1, change, funds[i]);
    }
    add_member(&net, -1, change, "debt");
    return net;
}

static json_t *describe_change(const json_t *change, bool is_posted)
{
    static const char *const verbs[][4] = {{"gives", "takes", "loses", "gets back"},
                                           {"gave", "took", "lost", "got back"}};
    const char *const *verb = verbs[is_posted];
    const char *currency = ctl_text(change, "currency");
    struct amount net = net_of(change), lost = {0}, repaid = {0};
    char text[AMOUNT_TEXT_MAX], loss[AMOUNT_TEXT_MAX + 64] = "";

    add_member(&lost, 1, change, "written_off");
    if (lost.minor != 0) {
        snprintf(loss, sizeof loss, "; the casino %s %s %s", verb[lost.minor > 0 ? 2 : 3],
                 unsigned_text(lost, text), currency);
    }
    add_member(&repaid, -1, change, "debt");
    if (repaid.minor > 0 && lost.minor == 0) {
        snprintf(loss, sizeof loss, "; %s %s %s debt", unsigned_text(repaid, text), currency,
                 is_posted ? "repaid" : "repay");
    }
    if (net.minor > 0) {
        return json_sprintf("%s the player %s %s%s", verb[0], unsigned_text(net, text), currency,
                            loss);
    }
    return json_sprintf("%s %s %s from the player%s", verb[1], unsigned_text(net, text), currency,
                        loss);
}

/* Whether the entries only move money among the player's own funds and debt. */
static bool changes_nothing(const json_t *change)
{
    struct amount lost = {0};

    add_member(&lost, 1, change, "written_off");
    return lost.minor == 0 && net_of(change).minor == 0;
}

/* What the request frees of held wins. A preview shows that as a fall of the held money. */
static struct amount released_by(const json_t *approval, const json_t *change)
{
    const json_t *operation = json_object_get(approval, "operation");
    struct amount released = {0};

    if (is_of_type(approval, "win_release") ||
        (is_of_type(approval, "resolve") && !ctl_text_is(operation, "version", "casino"))) {
        add_member(&released, 1, change, "released");
        add_member(&released, -1, change, "held");
    }
    return released;
}

/* A held win is in the balance already, so the net change has only what moves beside it. */
static json_t *describe_release(const json_t *change, struct amount released, bool is_posted)
{
    const char *currency = ctl_text(change, "currency");
    const char *releases = is_posted ? "released" : "releases";
    const struct amount net = net_of(change);
    struct amount gain = released;
    char texts[3][AMOUNT_TEXT_MAX];

    if (net.minor == 0 || ckd_add(&gain.minor, released.minor, net.minor)) {
        return json_sprintf("%s a held win of %s %s to the player", releases,
                            unsigned_text(released, texts[0]), currency);
    }
    const char *gives = is_posted ? "gave" : "gives", *takes = is_posted ? "took" : "takes";

    return json_sprintf("%s %s %s %s the player: %s %s %s, and %s %s %s back",
                        gain.minor < 0 ? takes : gives, unsigned_text(gain, texts[0]), currency,
                        gain.minor < 0 ? "from" : "to", releases, unsigned_text(released, texts[1]),
                        currency, net.minor < 0 ? takes : gives, unsigned_text(net, texts[2]),
                        currency);
}

/* Held money is in the balance already, so a cancellation adds up to zero too. */
static json_t *describe_cancellation(const json_t *effect)
{
    const char *currency = ctl_text(effect, "currency");
    char text[AMOUNT_TEXT_MAX];
    struct amount repaid = {0};

    add_member(&repaid, -1, effect, "debt");
    return repaid.minor > 0 ? json_sprintf("gives the player %s %s back; %s %s repay debt",
                                           ctl_text(effect, "available"), currency,
                                           unsigned_text(repaid, text), currency)
                            : json_sprintf("gives the player %s %s back",
                                           ctl_text(effect, "available"), currency);
}

static json_t *describe_forfeit_of(const json_t *effect)
{
    char text[AMOUNT_TEXT_MAX];

    return json_sprintf("takes %s %s in bonus funds from the player",
                        unsigned_text(net_of(effect), text), ctl_text(effect, "currency"));
}

/* NULL for a request that sums would misdescribe. */
static json_t *describe_changes(const json_t *approval, const json_t *changes, bool is_posted)
{
    json_t *all = NULL;
    const json_t *each;
    size_t i;

    if (is_of_type(approval, "withdrawal_cancel") && !is_posted && json_array_size(changes) > 0) {
        return describe_cancellation(json_array_get(changes, 0));
    }
    if (is_of_type(approval, "bonus_end") && !is_posted && json_array_size(changes) > 0) {
        return describe_forfeit_of(json_array_get(changes, 0));
    }
    if (!is_told_by_sums(approval)) {
        return NULL;
    }
    json_array_foreach(changes, i, each)
    {
        const struct amount released = released_by(approval, each);

        if (released.minor <= 0 && changes_nothing(each)) {
            continue;
        }
        json_t *earlier = all;
        json_t *own = released.minor > 0 ? describe_release(each, released, is_posted)
                                         : describe_change(each, is_posted);

        all = earlier == NULL
                  ? json_incref(own)
                  : json_sprintf("%s; %s", json_string_value(earlier), json_string_value(own));
        json_decref(earlier);
        json_decref(own);
    }
    return all != NULL ? all : json_string("no money enters or leaves the player's account");
}

static json_t *preview(struct ctl *ctl, const json_t *approval)
{
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];
    json_t *result = NULL;

    if (!ctl_path_of(path, "/v1/approvals/", ctl_text(approval, "approval"), "/approve")) {
        return NULL;
    }
    int status = ctl_consult(ctl, path, "{\"reason\":\"preview\",\"dry_run\":true}", &reply);

    if (status == 200) {
        result = describe_changes(approval, json_object_get(reply.body, "effects"), false);
    } else if ((status == 409 || status == 422) && !ctl_is_problem(&reply, "upgrade_required")) {
        result = json_sprintf("cannot be applied now (%s)", ctl_text(reply.body, "code"));
    } else if (is_void(approval)) {
        result = json_string("may take less than its amount from the player; an approver sees "
                             "how much");
    }
    ctl_reply_release(&reply);
    return result;
}

/* For a forfeit without a preview. Play changes the funds that it takes. Never returns NULL. */
static json_t *describe_forfeit(struct ctl *ctl, const json_t *operation)
{
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];
    bool found = ctl_path_of(path, "/v1/players/", ctl_text(operation, "player"), "/bonuses/");

    if (found) {
        ctl_path_escape(path, sizeof path, ctl_text(operation, "original"));
        found = ctl_consult(ctl, path, NULL, &reply) == 200;
    }
    json_t *result =
        found ? json_sprintf("takes %s %s in bonus funds from the player",
                             ctl_text(reply.body, "funds"), ctl_text(reply.body, "currency"))
              : json_string("takes the bonus's present funds, which could not be read");

    ctl_reply_release(&reply);
    return result;
}

json_t *ctl_approval_result(struct ctl *ctl, const json_t *approval)
{
    const json_t *effects = json_object_get(approval, "effects");
    const json_t *posted = json_object_get(approval, "posted");

    if (effects != NULL || (posted != NULL && is_told_by_sums(approval))) {
        return describe_changes(approval, effects != NULL ? effects : posted, effects == NULL);
    }
    if (ctl_text_is(approval, "status", "approved")) {
        return is_void(approval) ? json_string("may have taken less than its amount from the "
                                               "player; see the player's history")
                                 : NULL;
    }
    if (!ctl_text_is(approval, "status", "pending")) {
        return json_string("this request moved no money");
    }
    json_t *result = preview(ctl, approval);

    return result == NULL && is_of_type(approval, "bonus_end")
               ? describe_forfeit(ctl, json_object_get(approval, "operation"))
               : result;
}
