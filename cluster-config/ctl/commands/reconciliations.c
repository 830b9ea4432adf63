/* Saved reconciliations. `florinctl reconcile --save` creates them. */
#include "statemachine/files/scratch.h"
#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/files/result.h"
#include "cluster-config/ctl/report/report.h"

static int list(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"id",           "status", "provider", "gateway",
                                          "period_start", "open",   "resolved", "saved_by",
                                          "saved_at",     NULL};
    char path[CTL_PATH_MAX] = "/v1/reconciliations?limit=1000";

    (void)args;
    (void)n_args;
    ctl_path_add_option(ctl, path, "status");
    ctl_path_add_option(ctl, path, "provider");
    ctl_path_add_option(ctl, path, "gateway");
    return ctl_show_pages(ctl, path, "reconciliations", columns);
}

static int download(struct ctl *ctl, const char *path)
{
    struct fault fault;
    FILE *body = scratch_open(&fault);

    if (body == NULL) {
        return ctl_fail(CTL_UNAVAILABLE, "%s", fault.text);
    }
    int rc = ctl_report_fetch(ctl, path, fileno(body));

    if (rc == CTL_OK) {
        rc = result_write_file(ctl, body);
    }
    fclose(body);
    return rc;
}

static int show(struct ctl *ctl, char **args, int n_args)
{
    char path[CTL_PATH_MAX];
    struct ctl_pager pager = {.path = path, .cursor = "after", .member = "differences"};
    struct ctl_reply reply = {0};

    (void)n_args;
    if (!ctl_id_ok("reconciliation", args[0])) {
        return CTL_USAGE;
    }
    snprintf(path, sizeof path, "/v1/reconciliations/%s?limit=1000", args[0]);
    ctl_path_add_option(ctl, path, "status");
    ctl_path_add_option(ctl, path, "kind");
    const char *format = ctl_option(ctl, "format");

    if (result_choose_format(ctl, &format) != CTL_OK) {
        return CTL_USAGE;
    }
    ctl_path_add(path, sizeof path, "format", format);
    if (ctl_flag(ctl, "bom")) {
        ctl_path_add(path, sizeof path, "bom", "true");
    }
    if (result_is_file(format)) {
        return download(ctl, path);
    }
    int rc = ctl_pager_all(ctl, &pager, &reply);

    if (rc == CTL_OK) {
        rc = ctl->options.json || format != NULL ? ctl_show_json(reply.body)
                                                 : result_show(ctl, reply.body);
    }
    ctl_reply_release(&reply);
    return rc;
}

static int read_numbers(char **args, int n_args, json_t *numbers)
{
    for (int i = 0; i < n_args; i++) {
        uint64_t number;

        if (slice_number(slice_of(args[i]), &number) != 0) {
            return ctl_fail(CTL_USAGE, "\"%s\" is not the number of a difference", args[i]);
        }
        json_array_append_new(numbers, json_integer((json_int_t)number));
    }
    return CTL_OK;
}

static int resolve(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];

    if (!ctl_id_ok("reconciliation", args[0])) {
        return CTL_USAGE;
    }
    json_t *body = json_pack("{s:s, s:[]}", "note", ctl_option(ctl, "note"), "differences");
    if (body == NULL) {
        return ctl_fail(CTL_USAGE, "give --note TEXT, in UTF-8, which explains the difference");
    }
    if (read_numbers(args + 1, n_args - 1, json_object_get(body, "differences")) != CTL_OK) {
        json_decref(body);
        return CTL_USAGE;
    }
    snprintf(path, sizeof path, "/v1/reconciliations/%s/resolve", args[0]);
    int rc = ctl_call(ctl, path, body, &reply);

    if (rc == CTL_OK && ctl->options.json) {
        rc = ctl_show_json(reply.body);
    } else if (rc == CTL_OK) {
        result_show_progress(ctl, reply.body);
    }
    ctl_reply_release(&reply);
    return rc;
}

const struct ctl_command ctl_reconciliation_commands[] = {
    {"reconciliation list", "[--status STATUS] [--provider ID] [--gateway ID]", 0, 0, CTL_PLATFORM,
     list,
     "List the saved reconciliations, newest first. STATUS is open, resolved, agrees or "
     "incomplete.",
     .shards = CTL_ALL_SHARDS},
    {"reconciliation show", "ID [--status open|resolved] [--kind KIND] " RESULT_FILE_USAGE, 1, 1,
     CTL_PLATFORM, show,
     "Show a saved reconciliation, with its numbered differences and their notes.",
     .shards = CTL_ALL_SHARDS},
    {"reconciliation resolve", "ID NUMBER... --note TEXT", 2, 101, CTL_PLATFORM, resolve,
     "Resolve differences with a note, which cannot be changed. No money moves.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
