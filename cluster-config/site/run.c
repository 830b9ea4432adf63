/* Carries out one run of `florin-site failover` or `undo`; run.h has the contract.
 *
 * The hosts can change while the operator reads the plan. So phase 2 does not carry out a stored
 * list of steps, but decides again after each step, and may still refuse. A --fenced without a list
 * declares the hosts that do not answer to be cut off. It covers only the hosts that phase 1 has
 * shown, so that no host is given up without the operator having seen its name.
 *
 * A failed run takes nothing back by itself. An undo asks for no confirmation, and claims the hosts
 * even if it finds nothing to undo, because a step of the failover may still be on its way.
 *
 * A dry run ends after phase 1, and so claims no host. The step that admits the shards is the only
 * one that runs on this machine: it calls florinctl, with the addresses of the new nodes. A run
 * gives up after ROUNDS_MAX steps, because steps that succeed can repeat for ever if something else
 * starts or stops florind. */
#define _GNU_SOURCE /* memfd_create */
#include "cluster-config/site/run.h"

#include <fcntl.h>
#include <inttypes.h>
#include <sodium.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cluster-config/site/explain.h"
#include "cluster-config/site/fetch.h"
#include "cluster-config/site/replay.h"
#include "consensus/os/monotonic.h"
#include "statemachine/types/shard/shard.h"

enum {
    STEP_TIMEOUTS = 20, /* a step may make no progress for this many times --timeout */
    ROUNDS_MAX = 40,    /* a run without a fault has at most 13 */
    ADMIT_PAUSE_S = 2,
};

static const struct {
    const char *name, *doing;
} steps[] = {
    [STEP_STOP_OLD] = {"stop", "disabling the old nodes"},
    [STEP_STOP_ARCHIVER] = {"stop-archiver", "disabling the archiver"},
    [STEP_STOP] = {"stop", "stopping the standbys"},
    [STEP_TAKE_BACK] = {"take-back", "undoing the recoveries"},
    [STEP_LEAD] = {"lead", "recovering the leads"},
    [STEP_FOLLOW] = {"follow", "following the leads"},
    [STEP_START_ARCHIVER] = {"start-archiver", "enabling the archiver"},
    [STEP_START] = {"start", "starting the nodes"},
    [STEP_AWAIT] = {"await", "waiting until they are ready"},
    [STEP_MARK] = {"mark", "marking the old nodes as replaced"},
    [STEP_ADMIT] = {NULL, NULL},
    [STEP_CLEAN] = {"clean", "removing the old logs"},
};

static void set_step(const struct run *run, struct remote *host, const char *name, int input)
{
    host->command = (struct words){0};
    words_add(&host->command,
              WORDS("florin-site", "step", run->config, name, run->id, run->limit_s));
    host->input = input;
}

static bool run_commands(struct run *run)
{
    return remotes_run(&run->remotes, run->remotes.timeout_s * STEP_TIMEOUTS);
}

/* --- the survey --- */

static bool is_unasked_named(const struct remote *host)
{
    return host->state == REMOTE_UNASKED && host->named;
}

static bool is_unasked(const struct remote *host)
{
    return host->state == REMOTE_UNASKED;
}

static bool has_facts(const struct remote *host)
{
    return host->facts != NULL;
}

/* A stopped node changes only through a step, and reading its log again would take time. */
static bool may_have_changed(const struct remote *host)
{
    return host->facts != NULL && (host->changed || !true_at(host->facts, "stopped"));
}

/* Gets the facts of the hosts that `is_due` selects, and returns whether there was such a host.
 * `how` is the step that prints them: peek, claim or look (host.h). */
static bool ask(struct run *run, const char *how, bool (*is_due)(const struct remote *),
                unsigned limit_s)
{
    struct remote *due[REMOTES_MAX];
    size_t n = 0;

    for (size_t i = 0; i < run->remotes.n; i++) {
        if (is_due(run->remotes.all[i])) {
            due[n++] = run->remotes.all[i];
            set_step(run, run->remotes.all[i], how, run->key_file);
            words_add(&run->remotes.all[i]->command, WORDS(replay_end(run->remotes.all[i])));
        }
    }
    remotes_run(&run->remotes, limit_s);
    for (size_t i = 0; i < n; i++) {
        struct remote *host = due[i];

        json_decref(host->facts);
        host->facts = NULL;
        host->changed = false;
        if (host->state == REMOTE_REACHED && lseek(host->output, 0, SEEK_SET) == 0) {
            host->facts = json_loadfd(host->output, 0, NULL);
        }
        if (host->state == REMOTE_REACHED && !json_is_object(host->facts)) {
            fprintf(stderr, "%s: its login prints something other than the facts\n", host->name);
            json_decref(host->facts);
            host->facts = NULL;
        }
        replay_take_facts(host);
    }
    return n > 0;
}

static bool is_named_shard(const struct run *run, const char *id)
{
    for (size_t i = 0; i < run->remotes.n; i++) {
        const struct remote *host = run->remotes.all[i];

        if (host->named && strcmp(text_at(host->facts, "shard"), id) == 0) {
            return true;
        }
    }
    return false;
}

static bool shard_serves(const json_t *shard)
{
    bool serves = strcmp(text_at(shard, "status"), "up") == 0;
    const json_t *endpoints = json_object_get(shard, "endpoints");
    struct fault ignored;

    for (size_t i = 0; !serves && json_is_string(json_array_get(endpoints, i)); i++) {
        json_t *ready =
            site_fetch(json_string_value(json_array_get(endpoints, i)), "/readyz", NULL, &ignored);

        serves = ready != NULL;
        json_decref(ready);
    }
    return serves;
}

/* Finds the shards that have no named host, and probes each of them once in a run. Returns whether
 * one of those shards does not serve. */
static bool find_other_shards(struct run *run)
{
    bool missing = false;

    for (size_t h = 0; h < run->remotes.n; h++) {
        const struct remote *host = run->remotes.all[h];
        const json_t *shard;
        size_t i;

        json_array_foreach(host->named ? json_object_get(host->facts, "shards") : NULL, i, shard)
        {
            const char *id = text_at(shard, "id");

            if (is_named_shard(run, id)) {
                continue;
            }
            if (json_object_get(run->other_shards, id) == NULL) {
                json_object_set_new(run->other_shards, id, json_boolean(shard_serves(shard)));
            }
            missing |= !true_at(run->other_shards, id);
        }
    }
    return missing;
}

static bool has_unreadable(const struct site *site)
{
    bool found = site->unknown_host;

    for (unsigned s = 0; s < site->n_shards; s++) {
        found |= (site->shards[s].named & ~site->shards[s].readable) != 0;
    }
    return found;
}

/* Asks each member that the known facts mention and that has not been asked yet, until no new
 * member turns up. Then fills in run->plan. Returns an exit code. */
static int decide(struct run *run, const char *how)
{
    struct site *site = &run->survey.site;
    struct fault fault;
    bool refused;

    do {
        if (survey_read(&run->survey, &run->remotes, &fault) != 0) {
            fprintf(stderr, "florin-site: %s\n", fault.text);
            return SITE_USAGE;
        }
        /* Such a failover is refused anyway, so do not wait for the other hosts. */
        refused = !run->undo && has_unreadable(site);
    } while (!refused && ((run->bare_fenced && remotes_find_silent(&run->remotes)) ||
                          ask(run, how, is_unasked, run->remotes.timeout_s)));
    site->undo = run->undo;
    site->new_archive = run->new_archive;
    site->admitted = run->admitted;
    site->missing_shard = !refused && find_other_shards(run);
    site_decide(site, &run->plan);
    return SITE_DONE;
}

/* --- steps --- */

/* Runs florinctl here, without its output. */
static bool florinctl(const char *const *arguments)
{
    struct words w = {0};
    int nothing = open("/dev/null", O_RDWR | O_CLOEXEC), status = -1;

    words_add(&w, WORDS("florinctl", "--timeout", "60s"));
    words_add(&w, arguments);
    pid_t pid = words_spawn(&w, nothing, nothing, STDERR_FILENO);

    close(nothing);
    return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

static const char *shard_name(const struct run *run, unsigned s)
{
    unsigned first = set_first(run->survey.site.shards[s].named);

    return text_at(run->survey.shards[s].hosts[first]->facts, "shard");
}

/* The named hosts' URLs, with commas. The caller frees them. */
static char *endpoints_of(const struct run *run, unsigned s)
{
    struct bytes urls = {0};

    each_node(n, run->survey.site.shards[s].named)
    {
        const char *url = text_at(run->survey.shards[s].hosts[n]->facts, "url");

        if (urls.len > 0) {
            bytes_append_u8(&urls, ',');
        }
        bytes_append(&urls, url, strlen(url));
    }
    bytes_append_u8(&urls, '\0');
    return (char *)urls.base;
}

/* If the home shard is among the named hosts, sets FLORIN_ENDPOINTS to its new nodes, for florinctl
 * and for the final message. */
static void point_at_home(const struct run *run)
{
    for (unsigned s = 0; s < run->survey.site.n_shards; s++) {
        if (shard_name(run, s)[0] == '\0' || strcmp(shard_name(run, s), SHARD_HOME_NAME) == 0) {
            char *urls = endpoints_of(run, s);

            setenv("FLORIN_ENDPOINTS", urls, 1);
            free(urls);
        }
    }
}

/* Retries until --timeout has passed, because a node refuses an endpoint that is slow to connect,
 * and a node that has just started can be slow. */
static bool set_endpoints(const struct run *run, const char *shard, const char *urls)
{
    uint64_t deadline_us = monotonic_us() + run->remotes.timeout_s * UINT64_C(1000000);
    bool done;

    do {
        printf("admitting the shard %s at %s\n", shard, urls);
        done = florinctl(WORDS("shard", "endpoints", shard, urls));
    } while (!done && monotonic_us() < deadline_us && sleep(ADMIT_PAUSE_S) == 0);
    return done;
}

static bool admit(struct run *run)
{
    bool sharded = false, done = true;

    point_at_home(run);
    for (unsigned s = 0; done && s < run->survey.site.n_shards; s++) {
        char *urls = endpoints_of(run, s);

        if (shard_name(run, s)[0] != '\0') {
            done = set_endpoints(run, shard_name(run, s), urls);
            sharded = true;
        }
        free(urls);
    }
    run->admitted = done && (!sharded || florinctl(WORDS("shard", "repair")));
    if (!run->admitted) {
        site_fail("the shards are not admitted. See "
                  "docs/operating/restoring-by-hand.md#6-admit-the-shards");
    }
    return run->admitted;
}

/* A command only borrows its words. This gives `text` to the array `texts`, which lives until the
 * step is over, and returns the string. */
static const char *keep(json_t *texts, json_t *text)
{
    json_array_append_new(texts, text);
    return json_string_value(text);
}

static void add_lead_options(const struct run *run, unsigned s, struct words *w, json_t *texts)
{
    const struct site_group *g = &run->survey.site.shards[s];
    const uint64_t *ids = run->survey.shards[s].ids;
    node_set source = run->plan.shards[s].source;

    words_add(
        w, WORDS(keep(texts, json_sprintf("%" PRIu64, source == 0 ? 0 : ids[set_first(source)]))));
    each_node(n, g->named)
    {
        words_add(w, WORDS("--other", keep(texts, json_sprintf("%" PRIu64 ":%" PRIu64 "/%" PRIu64,
                                                               ids[n], g->nodes[n].last_term,
                                                               g->nodes[n].last_index))));
    }
    words_add(w, WORDS(run->archive == NULL ? NULL : "--archive", run->archive));
    words_add(w, WORDS(run->identity == NULL ? NULL : "--identity", run->identity));
    words_add(w, WORDS(run->force ? "--force" : NULL));
}

/* The host whose log the shard's step reads, or NULL. */
static struct remote *source_of(const struct run *run, unsigned s)
{
    const struct site_move *m = &run->plan.shards[s];
    bool reads = m->step == run->plan.step && (m->step == STEP_LEAD || m->step == STEP_FOLLOW);

    return reads && m->source != 0 ? run->survey.shards[s].hosts[set_first(m->source)] : NULL;
}

/* The lead needs an old member's log only from the last entry in the lead's own store on. */
static void add_tail_options(const struct run *run, unsigned s, struct words *w, json_t *texts)
{
    const struct remote *lead = run->survey.shards[s].hosts[set_first(run->plan.shards[s].nodes)];

    words_add(w, WORDS("raft", keep(texts, json_sprintf("%" PRIu64,
                                                        number_at(lead->facts, "applied_index")))));
}

static bool fetch_logs(struct run *run)
{
    json_t *texts = json_array();

    for (unsigned s = 0; s < run->survey.site.n_shards; s++) {
        struct remote *source = source_of(run, s);

        if (source == NULL) {
            continue;
        }
        const char *lead_log = text_at(source->facts, "lead_log");

        printf("copying a log from %s\n", source->name);
        set_step(run, source, "pack", -1);
        if (run->plan.step == STEP_LEAD) {
            add_tail_options(run, s, &source->command, texts);
        } else {
            words_add(&source->command, WORDS(remote_is_word(lead_log) ? lead_log : NULL));
        }
    }
    bool done = run_commands(run);

    json_decref(texts);
    return done;
}

/* A recovery that has read a source's log has also replayed it, so the next inspection need not
 * (replay.h). */
static void inherit_replays(const struct run *run)
{
    for (unsigned s = 0; s < run->survey.site.n_shards; s++) {
        const struct remote *source = source_of(run, s);

        each_node(n, source != NULL ? run->plan.shards[s].nodes : 0)
        {
            replay_inherit(run->survey.shards[s].hosts[n], source);
        }
    }
}

static void order_step(struct run *run, const struct roll *roll, const struct site_move *m,
                       int input)
{
    each_node(n, m->step == run->plan.step ? m->nodes : 0)
    {
        printf(" %s", roll->hosts[n]->name);
        set_step(run, roll->hosts[n], steps[m->step].name, input);
        roll->hosts[n]->changed = true;
    }
}

static bool run_step(struct run *run)
{
    enum site_step step = run->plan.step;

    if (!fetch_logs(run)) {
        return false;
    }
    json_t *texts = json_array();
    int key = step == STEP_AWAIT ? run->key_file : -1;

    printf("%s:", steps[step].doing);
    order_step(run, &run->survey.archivers, &run->plan.archivers, -1);
    for (unsigned s = 0; s < run->survey.site.n_shards; s++) {
        const struct site_move *m = &run->plan.shards[s];
        const struct remote *source = source_of(run, s);

        order_step(run, &run->survey.shards[s], m, source != NULL ? source->output : key);
        each_node(n, m->step == step ? m->nodes : 0)
        {
            struct words *w = &run->survey.shards[s].hosts[n]->command;

            if (step == STEP_LEAD) {
                add_lead_options(run, s, w, texts);
            } else if (step == STEP_MARK) {
                words_add(w, WORDS(keep(texts, json_sprintf("%" PRIu64, m->generation))));
            }
        }
    }
    putchar('\n');
    bool done = run_commands(run);

    json_decref(texts);
    if (done) {
        inherit_replays(run);
    }
    if (done && step == STEP_LEAD) {
        explain_leads(run);
    }
    return done;
}

static bool can_read_archive(struct run *run)
{
    for (size_t i = 0; run->archive != NULL && i < run->remotes.n; i++) {
        if (run->remotes.all[i]->named) {
            set_step(run, run->remotes.all[i], "can-read", -1);
            words_add(&run->remotes.all[i]->command, WORDS(run->archive, run->identity));
        }
    }
    return remotes_run(&run->remotes, run->remotes.timeout_s);
}

static bool is_confirmed(void)
{
    char answer[16] = "";

    fputs("Type \"yes\" to fail over: ", stdout);
    fflush(stdout);
    return scanf("%15[^\r\n]", answer) == 1 && slice_is(slice_trimmed(slice_of(answer)), "yes");
}

int run_prepare(struct run *run, bool *proceed)
{
    uint64_t id;

    randombytes_buf(&id, sizeof id);
    snprintf(run->id, sizeof run->id, "%016" PRIx64, id);
    snprintf(run->limit_s, sizeof run->limit_s, "%u", run->remotes.timeout_s * STEP_TIMEOUTS);
    run->other_shards = json_object();
    run->key_file = memfd_create("key", MFD_CLOEXEC);
    dprintf(run->key_file, "%s", run->key);
    ask(run, "peek", is_unasked_named, run->remotes.timeout_s);
    int code = decide(run, "peek");

    /* An undo that finds nothing to do must still cancel the steps that are on their way. */
    *proceed = run->undo && code == SITE_DONE &&
               (run->plan.refusal == REFUSAL_NONE || run->plan.refusal == REFUSAL_INCOMPLETE);
    if (code != SITE_DONE || *proceed) {
        return code;
    }
    if (run->plan.refusal == REFUSAL_NONE && run->plan.step == STEP_NONE) {
        point_at_home(run);
        explain_done(run, false);
        return SITE_DONE;
    }
    if (run->plan.refusal == REFUSAL_NONE || run->plan.refusal == REFUSAL_UNFENCED) {
        explain_plan(run);
    }
    if (run->plan.refusal != REFUSAL_NONE) {
        return explain_refusal(run);
    }
    if (!can_read_archive(run)) {
        return site_fail("the user florin cannot read the archive or its key there");
    }
    if (run->dry_run) {
        puts("This was a dry run. Nothing was done.");
        return SITE_DONE;
    }
    *proceed = run->yes || is_confirmed();
    return *proceed ? SITE_DONE : site_fail("nothing was done");
}

int run_steps(struct run *run)
{
    unsigned limit_s = run->remotes.timeout_s * STEP_TIMEOUTS;

    run->bare_fenced = false; /* a bare --fenced covers only the hosts that the plan has shown */
    ask(run, "claim", has_facts, limit_s);
    for (int round = 0; round < ROUNDS_MAX; round++) {
        int code = decide(run, "claim");

        if (code != SITE_DONE || run->plan.refusal != REFUSAL_NONE) {
            return code != SITE_DONE ? code : explain_refusal(run);
        }
        if (run->plan.step == STEP_NONE) {
            point_at_home(run);
            explain_done(run, true);
            return SITE_DONE;
        }
        if (run->plan.step == STEP_ADMIT ? !admit(run) : !run_step(run)) {
            return site_fail("this failed. Remove the cause, and repeat the command. See "
                             "docs/operating/warm-failover.md");
        }
        ask(run, "look", may_have_changed, limit_s);
    }
    return site_fail(
        "the steps succeed, and change nothing. Check what else starts or stops florind");
}

void run_release(struct run *run)
{
    remotes_release(&run->remotes);
    json_decref(run->other_shards);
}
