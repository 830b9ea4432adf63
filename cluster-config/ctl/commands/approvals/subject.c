/* Reads the transaction that a request names; subject.h has the contract. */
#include "cluster-config/ctl/commands/approvals/subject.h"

#include "cluster-config/ctl/client/path.h"

bool ctl_read_subject(struct ctl *ctl, const json_t *operation, struct ctl_reply *reply)
{
    static const char *const owners[] = {"provider", "gateway", "player"};
    char path[CTL_PATH_MAX] = "/v1/transactions/";

    ctl_path_escape(path, sizeof path, ctl_text(operation, "original"));
    for (size_t i = 0; i < sizeof owners / sizeof *owners; i++) {
        ctl_path_add(path, sizeof path, owners[i], ctl_text_or(operation, owners[i], NULL));
    }
    return ctl_consult(ctl, path, NULL, reply) == 200;
}

void ctl_warn_of_bet_result(const json_t *entry)
{
    const char *win = ctl_text(entry, "settled_by");

    if (ctl_text_is(entry, "type", "bet") && win[0] != '\0' &&
        json_object_get(entry, "round") == NULL && json_object_get(entry, "reversed_by") == NULL) {
        ctl_fail(
            CTL_OK,
            "warning: the win %s names this bet; void that win first, so that the player does not "
            "keep it beside the returned stake",
            win);
    }
}
