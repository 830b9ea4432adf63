/* Runs the checks of a list, and fails if any check fails. A check that does not apply is skipped,
 * so a passed run may not have tried everything. Each check starts from the ledger's present
 * balance, because a failed check is not undone, and may leave money moved. Nothing else may use
 * the player meanwhile, because a step compares exact balances.
 *
 * A pass shows that the wallet agrees with florinctl's own reading of the protocol. The real
 * provider or gateway takes no part. */
#include "cluster-config/ctl/dialect_test/checklist.h"

/* A failure quotes the wallet, whose text may be truncated or contain terminal escapes. */
static void keep_ascii(char *text)
{
    for (; *text != '\0'; text++) {
        if (*text < ' ' || *text > '~') {
            *text = '?';
        }
    }
}

enum grade { PASSED, FAILED, SKIPPED, GRADES };

static enum grade run_check(struct trial *t, const struct check *check, bool connected)
{
    t->failure.text[0] = '\0';
    t->skipped = connected ? NULL : "the first check failed";
    if (connected) {
        step_require(t, "read the balance", test_player_balance(t->player, &t->balance));
        check->run(t);
    }
    if (trial_failed(t)) {
        keep_ascii(t->failure.text);
        return FAILED;
    }
    return t->skipped != NULL ? SKIPPED : PASSED;
}

int checklist_run(struct trial *t)
{
    static const char *const labels[GRADES] = {"PASS", "FAIL", "SKIP"};
    static const struct check *const suites[] = {[SUITE_GAMES] = game_checks,
                                                 [SUITE_PAYMENTS] = payment_checks,
                                                 [SUITE_QUEUED_PAYMENTS] = queued_payment_checks};
    const struct check *checks = suites[t->list->suite];
    const struct ctl *ctl = t->player->ctl;
    json_t *rows = json_array(), *summary;
    int count[GRADES] = {0}, rc;

    for (const struct check *check = checks; check->name != NULL; check++) {
        enum grade grade = run_check(t, check, check == checks || count[PASSED] > 0);
        const char *detail = grade == FAILED ? t->failure.text : t->skipped;

        count[grade]++;
        ctl_say(ctl, "%s  %s%s%s", labels[grade], check->name, detail != NULL ? ": " : "",
                detail != NULL ? detail : "");
        json_array_append_new(rows, json_pack("{ss ss ss*}", "name", check->name, "result",
                                              labels[grade], "detail", detail));
    }
    ctl_say(ctl, "%d passed, %d failed, %d skipped", count[PASSED], count[FAILED], count[SKIPPED]);
    summary = json_pack("{sb ss ss ss so}", "ok", count[FAILED] == 0, "dialect", t->dialect,
                        "player", t->player->id, "currency", t->player->currency, "checks", rows);
    rc = ctl->options.json ? ctl_show_json(summary) : CTL_OK;
    json_decref(summary);
    return count[FAILED] > 0 ? CTL_REFUSED : rc;
}
