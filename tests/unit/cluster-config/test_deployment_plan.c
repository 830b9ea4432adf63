/* The plans of the playbooks. A seeded world carries them out, kills them between any two steps,
 * and meanwhile loses disks, hosts and secrets, switches over and fails over. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "cluster-config/ctl/deployment/plan.h"

enum { HOSTS = 6, SITE_HOSTS = 3, IDS = 512, SEEDS = 400, ROUNDS = 40 };
enum role { NONE, STANDBY, VOTER };
enum reached { FOUNDED, RESUMED, JOINED, REPLACED, PROMOTED, REFUSED, FAILED_OVER, CASES };

struct host {
    int id, replaces;
    bool configured, data, noted, votes, runs, silent, stopped_by_failover;
};

struct world {
    struct host hosts[HOSTS];
    enum role roles[IDS];
    int host_of[IDS];
    bool formatted[IDS];
    int highest_member, highest_issued, steps_left;
    bool secrets, secrets_lost, founding, has_run;
    unsigned random, *reached;
};

static const char *const names[HOSTS] = {"a1", "a2", "a3", "b1", "b2", "b3"};

static int draw(struct world *w, int n)
{
    return (int)((unsigned)rand_r(&w->random) % (unsigned)n);
}

static bool is_up(const struct world *w, int id)
{
    const struct host *h = &w->hosts[w->host_of[id]];

    return h->id == id && h->runs && !h->silent;
}

static int leader_of(const struct world *w)
{
    int voters = 0, up = 0, leader = 0;

    for (int id = 1; id <= w->highest_member; id++) {
        voters += w->roles[id] == VOTER;
        if (w->roles[id] == VOTER && is_up(w, id)) {
            up++;
            leader = id;
        }
    }
    return 2 * up > voters ? leader : 0;
}

static json_t *views_of(const struct world *w)
{
    if (leader_of(w) == 0 || w->secrets_lost) {
        return json_array();
    }
    json_t *members = json_array();

    for (int id = 1; id <= w->highest_member; id++) {
        if (w->roles[id] != NONE) {
            json_array_append_new(members, json_pack("{si ss+ ss sb}", "id", id, "address",
                                                     names[w->host_of[id]], ":7001", "role",
                                                     w->roles[id] == VOTER ? "voter" : "standby",
                                                     "connected", is_up(w, id)));
        }
    }
    return json_pack("[{ss si si so}]", "state", "leader", "node", leader_of(w),
                     "highest_member_id", w->highest_member, "members", members);
}

static json_t *host_facts(const struct host *h)
{
    return json_pack(
        "{ss si s[sss] ss ss sb sb sb so*}", "cluster_id", h->configured ? "c" : "", "node_id",
        h->id, "members", "1 a1:7001", "2 a2:7001", "3 a3:7001", "secret", "s", "box", "b", "data",
        h->data, "active", h->runs, "enabled", h->runs, "newcomer",
        h->noted ? json_pack("{si sb}", "replaces", h->replaces, "votes", h->votes) : NULL);
}

static json_t *facts_of(const struct world *w, const char *lost)
{
    bool secrets = w->secrets && !w->secrets_lost;
    json_t *hosts = json_array();

    for (int i = 0; i < HOSTS; i++) {
        json_array_append_new(hosts,
                              json_pack("{ss ss ss so*}", "name", names[i], "shard", "home", "site",
                                        i < SITE_HOSTS ? "a" : "b", "facts",
                                        w->hosts[i].silent ? NULL : host_facts(w->hosts + i)));
    }
    return json_pack("{s[s*] ss ss ss ss s{ss sb} s{s{ss ss sb sb si so}} so}", "listed",
                     leader_of(w) != 0 ? "home" : NULL, "action",
                     lost[0] != '\0' ? "replace" : "install", "lost", lost, "new", lost,
                     "voting_site", "a", "workstation", "box", secrets ? "b" : "", "operator_key",
                     secrets, "shards", "home", "cluster_id", "c", "secret", secrets ? "s" : "",
                     "authority", secrets, "founding", secrets && w->founding, "highest_issued",
                     secrets ? w->highest_issued : 0, "views", views_of(w), "hosts", hosts);
}

static bool lives(struct world *w)
{
    return w->steps_left-- > 0;
}

static bool is_set(const json_t *node, const char *key)
{
    return json_is_true(json_object_get(node, key));
}

static void format(struct world *w, int at, const json_t *node)
{
    struct host *h = &w->hosts[at];
    int id = (int)json_integer_value(json_object_get(node, "id"));

    assert_false(h->data);
    assert_in_range(id, 1, IDS - 1);
    w->highest_issued = id > w->highest_issued ? id : w->highest_issued;
    *h = (struct host){.id = id,
                       .configured = true,
                       .noted = true,
                       .replaces = (int)json_integer_value(json_object_get(node, "replaces")),
                       .votes = is_set(node, "votes")};
    if (!lives(w)) {
        return;
    }
    /* A founder that lost its disk before any node ran has neither voted nor stored anything. */
    if (is_set(node, "founder")) {
        assert_false(w->has_run);
        w->reached[RESUMED] += w->highest_member != 0 && id == 1;
        w->host_of[id] = at;
        for (int founder = 1; founder <= SITE_HOSTS; founder++) {
            w->roles[founder] = VOTER;
            w->host_of[founder] = founder - 1;
        }
        w->highest_member = SITE_HOSTS;
    } else {
        assert_false(w->formatted[id]);
    }
    w->formatted[id] = h->data = true;
}

static void add(struct world *w, int id)
{
    assert_true(id > w->highest_member);
    for (int i = 0; i < HOSTS; i++) {
        w->host_of[id] = w->hosts[i].id == id ? i : w->host_of[id];
    }
    w->highest_member = id;
    w->roles[id] = STANDBY;
    w->reached[JOINED]++;
}

static void run_command(struct world *w, const char *command, bool replaces)
{
    char *rest;
    int id = (int)strtol(command + strcspn(command, "0123456789"), &rest, 10);

    if (strncmp(command, "cluster add ", 12) == 0) {
        add(w, id);
        return;
    }
    assert_true(replaces);
    if (strncmp(command, "cluster promote ", 16) == 0) {
        assert_true(w->hosts[w->host_of[id]].votes);
        w->roles[id] = VOTER;
        w->reached[PROMOTED]++;
        return;
    }
    enum role role = w->roles[id];
    int new = (int)strtol(rest, NULL, 10);

    assert_false(is_up(w, id));
    w->roles[id] = NONE;
    if (lives(w)) {
        add(w, new);
        w->roles[new] = lives(w) ? role : STANDBY;
        w->reached[REPLACED]++;
    }
}

static void carry_out(struct world *w, const json_t *plan, bool replaces)
{
    const json_t *nodes = json_object_get(plan, "nodes"), *command;
    const json_t *shard = json_object_get(json_object_get(plan, "shards"), "home");
    size_t n;

    if (is_set(shard, "founding") && lives(w)) {
        assert_false(w->secrets_lost && w->has_run);
        w->secrets = w->founding = true;
        w->secrets_lost = false;
    }
    for (int i = 0; i < HOSTS; i++) {
        if (is_set(json_object_get(nodes, names[i]), "format") && lives(w)) {
            format(w, i, json_object_get(nodes, names[i]));
        }
    }
    for (int i = 0; i < HOSTS; i++) {
        if (is_set(json_object_get(nodes, names[i]), "start") && lives(w)) {
            assert_false(w->hosts[i].stopped_by_failover);
            w->hosts[i].runs = true;
            w->has_run |= w->roles[w->hosts[i].id] == VOTER;
        }
    }
    if (leader_of(w) == 0 || !lives(w)) {
        return;
    }
    w->reached[FOUNDED] += w->founding;
    w->founding = false;
    json_array_foreach(json_object_get(shard, "commands"), n, command)
    {
        if (lives(w)) {
            run_command(w, json_string_value(command), replaces);
        }
    }
    for (int i = 0; i < HOSTS; i++) {
        if (is_set(json_object_get(nodes, names[i]), "start") && lives(w)) {
            w->hosts[i].noted = false;
        }
    }
}

static void run_playbook(struct world *w, const char *lost)
{
    json_t *facts = facts_of(w, lost), *plan = deployment_plan(facts);

    w->steps_left = draw(w, 2) == 0 ? 1000 : draw(w, 30) >> draw(w, 3);
    if (json_array_size(json_object_get(plan, "refusals")) > 0) {
        assert_int_equal(json_object_size(json_object_get(plan, "nodes")), 0);
        assert_int_equal(json_object_size(json_object_get(plan, "shards")), 0);
        w->reached[REFUSED]++;
    } else {
        carry_out(w, plan, lost[0] != '\0');
    }
    json_decref(plan);
    json_decref(facts);
}

/* The standbys become the voters. A failover also stops and forgets the old voters. */
static void move_votes(struct world *w, bool fails_over)
{
    int standbys = 0;

    for (int id = 1; id <= w->highest_member; id++) {
        standbys += w->roles[id] == STANDBY && is_up(w, id);
    }
    for (int id = 1; standbys >= 2 && id <= w->highest_member; id++) {
        struct host *h = &w->hosts[w->host_of[id]];

        if (w->roles[id] == VOTER && fails_over && h->id == id) {
            h->runs = false;
            h->stopped_by_failover = true;
            w->reached[FAILED_OVER]++;
        }
        if (w->roles[id] != NONE) {
            w->roles[id] = w->roles[id] == STANDBY ? VOTER : fails_over ? NONE : STANDBY;
        }
    }
}

/* The workstation cannot know of a cluster whose secrets and hosts are all gone, nor of a node that
 * ran only during a first install that was killed. So those two are not drawn. */
static void disturb(struct world *w)
{
    struct host *h = &w->hosts[draw(w, HOSTS)];
    int with_data = 0, running_founders = 0;

    for (int i = 0; i < HOSTS; i++) {
        with_data += w->hosts[i].configured;
        running_founders += i < SITE_HOSTS && w->hosts[i].runs;
    }
    bool may_lose = !(w->founding && h->runs && running_founders == 1);

    switch (draw(w, 10)) {
    case 0:
        h->data &= !may_lose;
        h->runs &= !may_lose;
        break;
    case 1:
        *h = may_lose && with_data > 1 ? (struct host){0} : *h;
        break;
    case 2:
        h->silent = true;
        break;
    case 3:
        w->secrets_lost = with_data > 0;
        break;
    case 4:
        move_votes(w, draw(w, 2) == 0);
        break;
    default:
        w->secrets_lost = false;
        for (int i = 0; i < HOSTS; i++) {
            w->hosts[i].silent = false;
        }
    }
}

static void no_order_of_faults_breaks_a_guarantee(void **state)
{
    unsigned reached[CASES] = {0};

    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        struct world w = {.random = seed, .reached = reached};

        for (int round = 0; round < ROUNDS; round++) {
            run_playbook(&w, draw(&w, 3) == 0 ? "" : names[draw(&w, HOSTS)]);
            disturb(&w);
        }
    }
    for (int i = 0; i < CASES; i++) {
        assert_true(reached[i] > 0);
    }
}

/* `hosts` and `shards` are JSON with ' for ". Returns the plan as text. */
static char *plan_for(const char *action, const char *listed, const char *shards, const char *hosts)
{
    char text[4096];

    snprintf(text, sizeof text,
             "{'action':'%s','voting_site':'a','listed':[%s],'shards':{%s},'hosts':[%s],"
             "'workstation':{'box':'b','operator_key':true,'recipient':'r','decryptable':true}}",
             action, listed, shards, hosts);
    for (char *c = strchr(text, '\''); c != NULL; c = strchr(c, '\'')) {
        *c = '"';
    }
    json_t *facts = json_loads(text, 0, NULL);

    assert_non_null(facts);
    json_t *plan = deployment_plan(facts);
    char *shown = json_dumps(plan, JSON_COMPACT);

    json_decref(plan);
    json_decref(facts);
    return shown;
}

static void expect_in(char *plan, const char *part)
{
    if (strstr(plan, part) == NULL) {
        fail_msg("%s lacks %s", plan, part);
    }
    free(plan);
}

static void expect(const char *action, const char *shards, const char *hosts, const char *part)
{
    expect_in(plan_for(action, "'home'", shards, hosts), part);
}

#define HOME(views) "'home':{'cluster_id':'c','secret':'s','authority':true,'views':[" views "]}"
#define LEADER                                                                                     \
    "{'state':'leader','node':1,'feature_level':99,'members':[{'id':1,'address':'h:7001'}]}"
#define NODE        "'cluster_id':'c','secret':'s','box':'b','node_id':1,'data':true,'active':true"
#define HOST(facts) "{'name':'h','shard':'home','site':'b','facts':{" facts "}}"
#define EU(name, site) ",{'name':'" name "','shard':'eu','site':'" site "','facts':{'data':false}}"
#define ARCHIVER(archives, facts)                                                                  \
    ",{'name':'x','archives':" archives ",'facts':{'archiver':{'configured':true," facts "}}}"

static void a_leader_of_an_older_generation_does_not_count(void **state)
{
    (void)state;
    expect("install", HOME(LEADER), HOST(NODE), "\"refusals\":[]");
    expect("install", HOME(LEADER ",{'generation':5}"), HOST(NODE), "No leader of the shard");
}

static void a_new_shard_votes_where_the_home_shard_does(void **state)
{
    (void)state;
    expect("install", "'eu':{}," HOME(LEADER),
           HOST(NODE) EU("p", "a") EU("q", "b") EU("r", "b") EU("s", "b"),
           "\"founders\":[\"1 q:7001\",\"2 r:7001\",\"3 s:7001\"]");
    expect("install", "'eu':{}," HOME(LEADER), HOST(NODE) EU("q", "b"), "Give it three or five");
}

static void a_node_for_reports_is_no_founder(void **state)
{
    (void)state;
    expect(
        "install", "'eu':{}," HOME(LEADER),
        HOST(NODE) ",{'name':'p','shard':'eu','site':'b','reports':true,'facts':{'data':false}}" EU(
            "q", "b") EU("r", "b") EU("s", "b"),
        "\"commands\":[\"cluster add 4 p:7001\"]");
}

static void a_missing_list_of_shards_is_refused(void **state)
{
    (void)state;
    expect_in(plan_for("install", "", HOME(LEADER), HOST(NODE)), "has listed the shards");
}

static void a_listed_shard_is_not_founded_again(void **state)
{
    const char *hosts = HOST(NODE) EU("q", "b") EU("r", "b") EU("s", "b");

    (void)state;
    expect_in(plan_for("install", "'home','eu'", "'eu':{}," HOME(LEADER), hosts), "already run");
    expect_in(plan_for("install", "'home','eu'", "'eu':{'founding':true}," HOME(LEADER), hosts),
              "already run");
}

static void no_shard_is_added_during_an_upgrade(void **state)
{
    (void)state;
    expect("install",
           "'eu':{}," HOME("{'state':'leader','node':1,'feature_level':9,'members':[{'id':1,'"
                           "address':'h:7001'}]}"),
           HOST(NODE) EU("q", "b") EU("r", "b") EU("s", "b"), "Finish the upgrade");
}

static void a_shard_that_is_too_old_is_not_upgraded(void **state)
{
    (void)state;
    expect("upgrade",
           HOME("{'state':'leader','node':1,'feature_level':8,'members':[{'id':1,'address':'h:7001'"
                "}]}"),
           HOST(NODE ",'enabled':true"), "is below feature level 9");
    expect("upgrade",
           HOME("{'state':'leader','node':1,'feature_level':9,'members':[{'id':1,'address':'h:7001'"
                ",'version':'1.2.0'}]}"),
           HOST(NODE ",'enabled':true"), "has a node of version 1.2.0. First upgrade to 2.0.0");
    expect("upgrade",
           HOME("{'state':'leader','node':1,'feature_level':9,'members':[{'id':1,'address':'h:7001'"
                ",'version':'2.0.0'}]}"),
           HOST(NODE ",'enabled':true"), "\"refusals\":[]");
}

static void an_enabled_founder_with_an_empty_disk_has_run(void **state)
{
    (void)state;
    expect(
        "install", "'home':{'founding':true}",
        "{'name':'h','shard':'home','site':'a','facts':{'node_id':1,'enabled':true,'data':false}}",
        "already run");
}

#define FOUNDER(name, facts) "{'name':'" name "','shard':'home','site':'a','facts':{" facts "}}"

static char *found_with(const char *third_facts)
{
    char hosts[512];

    snprintf(hosts, sizeof hosts,
             FOUNDER("p", "'data':false") "," FOUNDER("q", "'data':false") "," FOUNDER("r", "%s"),
             third_facts);
    return plan_for("install", "", "'home':{}", hosts);
}

static void a_host_that_does_not_say_whether_it_has_data_is_not_formatted(void **state)
{
    static const char *const unclear[] = {"", "'date':true", "'data':null", "'data':'True'"};

    (void)state;
    expect_in(found_with("'data':false"), "\"r\":{\"id\":3,\"format\":true");
    for (size_t i = 0; i < sizeof unclear / sizeof *unclear; i++) {
        expect_in(found_with(unclear[i]), "r has answered without saying whether");
        expect_in(found_with(unclear[i]), "\"nodes\":{}");
    }
    expect("install", HOME(LEADER), HOST(NODE) "," FOUNDER("r", ""), "r has answered without");
}

#define ADOPTED(listen, listeners)                                                                 \
    "{'name':'h','shard':'home','listen':'" listen "','facts':{" NODE ",'listeners':{" listeners   \
    "}}}"
#define LOCAL "'http_listen':'127.0.0.1:8081',"

static void adoption_takes_nothing_from_clients(void **state)
{
    static const char *const cases[][2] = {
        {ADOPTED("h", LOCAL "'https_listen':'h:8443'"), "\"refusals\":[]"},
        {ADOPTED("0.0.0.0", LOCAL "'https_listen':'public:8443'"), "\"refusals\":[]"},
        {ADOPTED("h", LOCAL "'https_listen':'0.0.0.0:8443'"), "serves clients at"},
        {ADOPTED("h", LOCAL "'https_listen':'h2:8443'"), "serves clients at"},
        {ADOPTED("h", LOCAL "'https_listen':'h:9443'"), "serves clients at"},
        {ADOPTED("h", "'http_listen':'h:8081'"), "its own http_listen"},
        {ADOPTED("h", LOCAL "'http_trusted_proxies':'10.0.0.9'"), "its own http_listen"},
        {ADOPTED("h", LOCAL "'haproxy':true"), "its own haproxy.cfg"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        expect("install", HOME(LEADER), cases[i][0], cases[i][1]);
    }
}

#define WITH(role)                                                                                 \
    HOME("{'state':'leader','node':1,'feature_level':9,'members':[{'id':1,'address':'h:7001'},"    \
         "{'id':2,'address':'s:7001','role':'" role "'}]}")

static void an_upgrade_skips_only_a_standby_that_is_down(void **state)
{
    const char *hosts = HOST(NODE ",'enabled':true") ",{'name':'s','shard':'home'}";

    (void)state;
    expect("upgrade", WITH("standby"), hosts, "\"refusals\":[]");
    expect("upgrade", WITH("voter"), hosts, "does not answer. Start it");
    expect("upgrade", HOME(LEADER), HOST(NODE), "would not start after a reboot");
}

static void an_archiver_runs_on_one_host_unless_it_was_disabled(void **state)
{
    (void)state;
    expect("install", HOME(LEADER), HOST(NODE) ARCHIVER("true", "'recipient':'r','enabled':true"),
           "\"archiver\":\"x\"");
    expect("install", HOME(LEADER), HOST(NODE) ARCHIVER("true", "'recipient':'r'"),
           "\"archiver\":\"\"");
    expect("install", HOME(LEADER), HOST(NODE) ARCHIVER("true", "'recipient':'q','enabled':true"),
           "does not use the workstation's archive.pub");
    expect("install", HOME(LEADER),
           HOST(NODE) ARCHIVER("true", "'recipient':'q','decryptable':true"),
           "is disabled, and stays so");
    expect("install", HOME(LEADER), HOST(NODE) ARCHIVER("false", "'enabled':true"),
           "a second archiver");
}

/* Node 3 on the host n is the unfinished replacement of node 2. */
static char *repeat_replace(const char *lost, const char *further_members)
{
    char shards[512], action[64];

    snprintf(shards, sizeof shards,
             HOME("{'state':'leader','node':1,'members':[{'id':1,'address':'h:7001',"
                  "'connected':true}%s]}"),
             further_members);
    /* The two further facts follow the action's name. */
    snprintf(action, sizeof action, "replace','new':'n','lost':'%s", lost);
    return plan_for(
        action, "'home'", shards,
        HOST(NODE) ",{'name':'n','shard':'home','facts':{'cluster_id':'c','secret':'s',"
                   "'box':'b','node_id':3,'data':true,'newcomer':{'replaces':2}}}" EU("q", "b"));
}

static void a_repeated_replace_must_name_the_same_lost_host(void **state)
{
    const char *old_node = ",{'id':2,'address':'old:7001'}";

    (void)state;
    expect_in(repeat_replace("old", old_node), "cluster replace 2 3 n:7001");
    expect_in(repeat_replace("old", ""), "cluster add 3 n:7001");
    expect_in(repeat_replace("h", old_node), "same florin_lost");
    expect_in(repeat_replace("h", ""), "same florin_lost");
    expect_in(repeat_replace("q", ""), "same florin_lost");
    expect_in(repeat_replace("typo", old_node), "same florin_lost");
}

static void renewing_needs_no_leader(void **state)
{
    (void)state;
    expect("renew", HOME(""), HOST(NODE ",'proxied':true"), "\"h\":{\"id\":1,\"format\":false");
    expect("renew", HOME(""), HOST(NODE), "has no HAProxy yet");
    expect("renew", HOME(""), "{'name':'h','shard':'home'}", "No host with a node answers");
}

/* A seed that is refused at once leads the fuzzer nowhere. The seed last-id is about its refusal.
 */
static void the_fuzz_seeds_reach_a_plan(void **state)
{
    static const char *const seeds[] = {"founding", "joining", "replacing", "restore",
                                        "restore-repeated"};
    char path[128];

    (void)state;
    for (size_t i = 0; i < sizeof seeds / sizeof *seeds; i++) {
        snprintf(path, sizeof path, "tests/fuzz/corpus/fuzz_deployment/%s", seeds[i]);
        json_t *facts = json_load_file(path, 0, NULL);

        assert_non_null(facts);
        json_t *plan = deployment_plan(facts);

        if (json_object_size(json_object_get(plan, "nodes")) == 0) {
            fail_msg("%s: %s", path, json_dumps(plan, 0));
        }
        json_decref(plan);
        json_decref(facts);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_order_of_faults_breaks_a_guarantee),
        cmocka_unit_test(a_leader_of_an_older_generation_does_not_count),
        cmocka_unit_test(a_new_shard_votes_where_the_home_shard_does),
        cmocka_unit_test(a_node_for_reports_is_no_founder),
        cmocka_unit_test(a_missing_list_of_shards_is_refused),
        cmocka_unit_test(a_listed_shard_is_not_founded_again),
        cmocka_unit_test(no_shard_is_added_during_an_upgrade),
        cmocka_unit_test(a_shard_that_is_too_old_is_not_upgraded),
        cmocka_unit_test(an_enabled_founder_with_an_empty_disk_has_run),
        cmocka_unit_test(a_host_that_does_not_say_whether_it_has_data_is_not_formatted),
        cmocka_unit_test(adoption_takes_nothing_from_clients),
        cmocka_unit_test(an_upgrade_skips_only_a_standby_that_is_down),
        cmocka_unit_test(an_archiver_runs_on_one_host_unless_it_was_disabled),
        cmocka_unit_test(a_repeated_replace_must_name_the_same_lost_host),
        cmocka_unit_test(renewing_needs_no_leader),
        cmocka_unit_test(the_fuzz_seeds_reach_a_plan),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
