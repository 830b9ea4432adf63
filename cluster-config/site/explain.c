/* Explains florin-site's plan to the operator; explain.h has the contract.
 *
 * An operator reads these messages during an outage. So a plan says what will be lost and which
 * hosts count as cut off, before it is confirmed. A refusal names the hosts or shards that cause
 * it. It then gives a remedy, the hosts to name instead, or the page on disaster recovery. The
 * plan of a repeated run does not state the loss for a shard with a named node that has already
 * been recovered.
 *
 * Nothing is decided here. The texts only describe the survey and the plan, so the rules stay in
 * decide.c, where they are tested. If there are several refusals, only the one that comes first in
 * enum site_refusal is explained. */
#include "cluster-config/site/explain.h"

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

#include "cluster-config/site/fetch.h"

#define DISASTER "docs/operating/disaster-recovery.md"

/* The message of each refusal. The %s in `cause` gets the hosts or shards. If there is no `remedy`,
 * the message tells the operator to name the hosts in the move's `instead`. */
static const struct {
    const char *cause, *remedy;
} refusals[REFUSALS] = {
    [REFUSAL_UNKNOWN_HOST] = {"cannot inspect %s", "Check the host, or leave it out"},
    [REFUSAL_MISSING_SHARD] = {"the shard %s does not serve, and none of its hosts is named",
                               "Add its standbys' hosts"},
    [REFUSAL_UNREADABLE] = {"cannot inspect %s",
                            "Check the key and the host, or leave the host out"},
    [REFUSAL_REPLACED] = {"a later generation has replaced the data on %s"},
    [REFUSAL_VOTERS] = {"these hosts have voters, and no failover under way has made them: %s"},
    [REFUSAL_STRANGER] = {"the newest members of the cluster do not include %s"},
    [REFUSAL_TOO_FEW] = {"a failover needs two standbys, and a majority of the voters that it has "
                         "made; only %s would take part"},
    [REFUSAL_LEFTOVER] =
        {"an earlier recovery has left before-recovery in the data directory on %s",
         "Move it away, and repeat the command"},
    [REFUSAL_ARCHIVE] = {"it is too late for --archive on %s, unless this failover began with it",
                         "Undo and repeat, or leave it out"},
    [REFUSAL_UNFENCED] = {"cannot reach %s", "Make them answer, or cut their power or network"},
    [REFUSAL_COMMITTED] = {"the generation after that of the standbys has committed, or may have, "
                           "so nothing can be undone on %s",
                           "Repeat the failover to finish it"},
    [REFUSAL_UNPROVEN] = {"the standbys on %s cannot be inspected, and may have committed in a new "
                          "generation",
                          "Repeat the undo when they answer, or finish the failover"},
    [REFUSAL_INCOMPLETE] = {"all else is undone, but not on %s",
                            "Repeat the undo when they answer, or replace those nodes"},
};

int site_fail(const char *message)
{
    fflush(stdout);
    fprintf(stderr, "florin-site: %s\n", message);
    return SITE_FAILED;
}

/* Adds a name to a set. The set is the keys of a JSON object, which drops duplicates and keeps the
 * order of insertion. */
static void note(json_t *names, const char *name)
{
    json_object_set_new(names, name, json_true());
}

static void note_nodes(json_t *names, const struct roll *roll, node_set nodes)
{
    each_node(n, nodes)
    {
        note(names, roll->hosts[n]->name);
    }
}

/* Prints `format` with the names in place of its %s, and empties the set. Prints nothing if the set
 * is empty. */
static void say(FILE *to, const char *format, json_t *names, char separator)
{
    struct bytes list = {0};
    const json_t *value;
    const char *name;

    json_object_foreach(names, name, value)
    {
        bytes_append(&list, name, strlen(name));
        bytes_append_u8(&list, (uint8_t)separator);
    }
    if (list.len > 0) {
        list.base[list.len - 1] = '\0';
        fprintf(to, format, (const char *)list.base);
    }
    bytes_release(&list);
    json_object_clear(names);
}

static void note_other_shards(json_t *names, const struct run *run, bool serving)
{
    const json_t *serves;
    const char *id;

    json_object_foreach(run->other_shards, id, serves)
    {
        if (json_is_true(serves) == serving) {
            note(names, id);
        }
    }
}

/* The hosts that --fenced covers. */
static void note_fenced(json_t *names, const struct run *run)
{
    for (size_t i = 0; i < run->remotes.n; i++) {
        if (run->remotes.all[i]->fenced || run->remotes.all[i]->state == REMOTE_SILENT) {
            note(names, run->remotes.all[i]->name);
        }
    }
}

static void explain_shard(const struct run *run, unsigned s, json_t *names)
{
    const struct site_group *g = &run->survey.site.shards[s];
    const struct site_move *m = &run->plan.shards[s];
    const struct roll *roll = &run->survey.shards[s];
    node_set standbys = 0;

    printf("cluster %s:\n", roll->cluster);
    each_node(n, g->named)
    {
        bool recovered = g->nodes[n].before.all != 0 || m->old == 0;

        standbys |= (node_set)!recovered << n;
        printf("  %s: node %" PRIu64 ", %s, last entry at %s\n", roll->hosts[n]->name, roll->ids[n],
               recovered ? "recovered" : "standby", text_at(roll->hosts[n]->facts, "clock"));
    }
    if (standbys != g->named) {
        return;
    }
    printf("  What was booked after the newest of these entries%s is lost until it is resent.\n",
           run->archive == NULL ? "" : ", and is not in the archive,");
    note_nodes(names, roll, m->old & g->readable & ~g->fenced & ~m->unsaved);
    say(stdout, "  Later entries are saved if one of these hosts has them: %s\n", names, ' ');
    note_nodes(names, roll, m->unsaved);
    say(stdout, "  The log on %s may begin too late to be appended. Keep that data.\n", names, ' ');
    if ((g->serving & standbys) != 0) {
        puts("  The old voters still serve: 'florinctl cluster switchover' would lose nothing.");
    }
}

void explain_plan(const struct run *run)
{
    const struct survey *survey = &run->survey;
    json_t *names = json_object();

    for (unsigned s = 0; s < survey->site.n_shards; s++) {
        explain_shard(run, s, names);
    }
    for (size_t i = 0; i < run->remotes.n; i++) {
        if (json_is_true(json_object_get(run->remotes.all[i]->facts, "lost_end"))) {
            printf("%s: its log has lost its end, and may lack acknowledged transactions.\n",
                   run->remotes.all[i]->name);
        }
    }
    note_other_shards(names, run, true);
    say(stdout, "not among the hosts: the shard %s, which serves now and stays where it is\n",
        names, ' ');
    for (unsigned s = 0; s < survey->site.n_shards; s++) {
        note_nodes(names, &survey->shards[s], run->plan.shards[s].old);
    }
    say(stdout, "to stop and disable: the old voters on %s, and ", names, ' ');
    note_nodes(names, &survey->archivers, survey->site.archivers.named);
    fputs(json_object_size(names) == 0 ? "no archiver\n" : "", stdout);
    say(stdout, "the archiver on %s\n", names, ' ');
    note_fenced(names, run);
    say(stdout, "cut off, as you state: --fenced=%s\n", names, ',');
    json_decref(names);
}

/* The recovery goes on even if the lead's output cannot be read. */
static void repeat_lead(const struct remote *lead)
{
    const int fd = dup(lead->output);
    FILE *said = fd < 0 ? NULL : fdopen(fd, "r");
    char line[512];

    if (said == NULL) {
        printf("%s: cannot read what it has appended: %s\n", lead->name, strerror(errno));
        if (fd >= 0) {
            close(fd);
        }
        return;
    }
    rewind(said);
    while (fgets(line, sizeof line, said) != NULL) {
        if (strncmp(line, "The ", 4) == 0) {
            printf("%s: the %s", lead->name, line + 4);
        }
    }
    fclose(said);
}

void explain_leads(const struct run *run)
{
    for (unsigned s = 0; s < run->survey.site.n_shards; s++) {
        const struct site_move *m = &run->plan.shards[s];

        each_node(n, m->step == STEP_LEAD ? m->nodes : 0)
        {
            repeat_lead(run->survey.shards[s].hosts[n]);
        }
        each_node(n, m->step == STEP_LEAD ? m->unsaved : 0)
        {
            printf("%s: its later entries cannot be appended. Keep its data.\n",
                   run->survey.shards[s].hosts[n]->name);
        }
    }
}

void explain_done(const struct run *run, bool acted)
{
    const char *earliest = "", *endpoints = getenv("FLORIN_ENDPOINTS");

    if (run->undo) {
        puts("The failover is undone.");
        return;
    }
    for (size_t i = 0; i < run->remotes.n; i++) {
        const char *from = text_at(run->remotes.all[i]->facts, "lost_tail_from");

        if (run->remotes.all[i]->named && from[0] != '\0' &&
            (earliest[0] == '\0' || strcmp(from, earliest) < 0)) {
            earliest = from;
        }
    }
    fputs(acted ? "The failover is done."
                : "These hosts already serve as the voters. Nothing was done.",
          stdout);
    puts(acted || earliest[0] != '\0' ? " Reopen this site: see docs/operating/reopening.md." : "");
    if (earliest[0] != '\0') {
        printf("lost_tail_from: %s\n", earliest);
    }
    printf("export FLORIN_ENDPOINTS=%s\n", endpoints == NULL ? "" : endpoints);
}

static void explain_instead(const struct run *run, json_t *names)
{
    for (unsigned s = 0; s < run->survey.site.n_shards; s++) {
        const struct site_move *m = &run->plan.shards[s];

        if (m->refusal != run->plan.refusal) {
            continue;
        }
        fprintf(stderr, ". For %s, ", run->survey.shards[s].cluster);
        note_nodes(names, &run->survey.shards[s], m->instead);
        say(stderr, "name these hosts instead: %s", names, ' ');
        if (m->instead == 0) {
            fprintf(
                stderr,
                "neither two standbys nor a majority of new voters answer in generation %" PRIu64
                ". If that generation has other hosts, name them. If its nodes are stopped, start "
                "them. "
                "If they are lost, see " DISASTER,
                m->generation);
        }
    }
}

static void note_culprits(json_t *names, const struct run *run)
{
    const struct site_plan *plan = &run->plan;

    for (unsigned s = 0; s <= run->survey.site.n_shards; s++) {
        bool is_shard = s < run->survey.site.n_shards;
        const struct site_move *m = is_shard ? &plan->shards[s] : &plan->archivers;

        note_nodes(names, is_shard ? &run->survey.shards[s] : &run->survey.archivers,
                   m->refusal == plan->refusal ? m->nodes : 0);
    }
    for (size_t i = 0; plan->refusal == REFUSAL_UNKNOWN_HOST && i < run->remotes.n; i++) {
        const struct remote *host = run->remotes.all[i];

        if (host->named && text_at(host->facts, "cluster_id")[0] == '\0') {
            note(names, host->name);
        }
    }
    if (plan->refusal == REFUSAL_MISSING_SHARD) {
        note_other_shards(names, run, false);
    }
}

/* A host can cause a refusal although it has answered with its facts. Prints the reason for each
 * such host. */
static void explain_hosts(const struct run *run, const json_t *culprits)
{
    for (size_t i = 0; i < run->remotes.n; i++) {
        const struct remote *host = run->remotes.all[i];

        if (host->facts == NULL || json_object_get(culprits, host->name) == NULL) {
            continue;
        }
        if (text_at(host->facts, "error")[0] != '\0') {
            fprintf(stderr, "%s: %s\n", host->name, text_at(host->facts, "error"));
        } else if (run->plan.refusal == REFUSAL_UNFENCED) {
            fprintf(
                stderr, "%s: it has node %" PRIu64 " of %s, and not the member with its address\n",
                host->name, number_at(host->facts, "node_id"), text_at(host->facts, "cluster_id"));
        }
    }
}

int explain_refusal(const struct run *run)
{
    enum site_refusal refusal = run->plan.refusal;
    json_t *names = json_object();

    fflush(stdout);
    note_culprits(names, run);
    explain_hosts(run, names);
    fputs("florin-site: ", stderr);
    say(stderr, refusals[refusal].cause, names, ' ');
    if (refusals[refusal].remedy == NULL) {
        explain_instead(run, names);
    } else {
        fprintf(stderr, ". %s", refusals[refusal].remedy);
    }
    if (refusal == REFUSAL_UNFENCED) {
        note_fenced(names, run);
        note_culprits(names, run);
        say(stderr, " and repeat with --fenced=%s", names, ',');
    }
    fputc('\n', stderr);
    json_decref(names);
    return SITE_FAILED;
}
