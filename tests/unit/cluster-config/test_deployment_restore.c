/* Single decisions of the playbooks restore and drill. Each case changes the facts of a site on
 * which the playbook would go ahead. test_restore_world.c has whole runs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/plan.h"

#define OLD_HISTORY "20270101T000000.000Z-c"
#define HISTORY     "20270102T000000.000Z-c"
#define NEW_HISTORY "20270103T000000.000Z-c"
#define POINT                                                                                      \
    "{'generation': 1800000000900, 'shards': [{'shard': 'home', 'cluster': 'c', 'from': '" HISTORY \
    "',"                                                                                           \
    " 'index': 50, 'seq': 40, 'digest': 'd', 'time': 'T10'}]}"
#define SECRETS                                                                                    \
    "'workstation': {'box': 'b', 'operator_key': true}, 'shards': {'home': {'cluster_id': 'c',"    \
    " 'secret': 's', 'authority': true, 'highest_issued': 4}}"
#define STOPPED_HOST                                                                               \
    "{'shard': 'home', 'site': 'main', 'data': {'clock': 'T10'},"                                  \
    " 'facts': {'cluster_id': 'c', 'secret': 's', 'box': 'b', 'node_id': 2, 'data': true}}"
#define LEADER_IS(phase)                                                                           \
    "'shards': {'home': {'views': [{'state': 'leader', 'generation': 1800000000900, 'phase': "     \
    "'" phase "'}]}}"
#define ONE_HOST(shard)       "{'shard': '" shard "', 'site': 'main'}"
#define THREE_HOSTS(shard)    ONE_HOST(shard) ", " ONE_HOST(shard) ", " ONE_HOST(shard)
#define REMOTE_ENDS_AT(index) "'restore': {'remote': {'home/" HISTORY "': " index "}}"

/* A change to the facts, and words of the one refusal or note that it causes. */
struct example {
    const char *change, *refusal, *note;
};

/* Single quotes stand for double ones. */
static json_t *parse(const char *text)
{
    char *copy = strdup(text);

    for (char *quote = copy; (quote = strchr(quote, '\'')) != NULL;) {
        *quote = '"';
    }
    json_t *json = json_loads(copy, 0, NULL);

    free(copy);
    assert_non_null(json);
    return json;
}

static void change(json_t *facts, const char *text)
{
    json_t *changes = parse(text);

    assert_int_equal(json_object_update_recursive(facts, changes), 0);
    json_decref(changes);
}

/* Takes over the facts. */
static void expect(json_t *facts, const struct example *example)
{
    json_t *plan = deployment_plan(facts);
    char *refusals = json_dumps(json_object_get(plan, "refusals"), 0);
    char *notes = json_dumps(json_object_get(plan, "notes"), 0);
    const bool has_advice = strstr(refusals, "Do not open") != NULL; /* it follows a refusal */

    if (json_array_size(json_object_get(plan, "refusals")) - has_advice !=
            (example->refusal != NULL) ||
        (example->refusal != NULL && strstr(refusals, example->refusal) == NULL) ||
        (example->note != NULL && strstr(notes, example->note) == NULL)) {
        fail_msg("%s gives %s and %s", example->change, refusals, notes);
    }
    free(refusals);
    free(notes);
    json_decref(plan);
    json_decref(facts);
}

/* Three stopped voters and a standby, a to d, about to stage the remote's latest point. */
static json_t *stopped_site(void)
{
    json_t *facts =
        parse("{'action': 'restore', " SECRETS ", 'restore': {'step': 'stage', 'point': " POINT
              ", 'request': {'site': 'main'}}, 'hosts': []}");

    for (const char *name = "abcd"; *name != '\0'; name++) {
        json_t *host = parse(STOPPED_HOST);

        json_object_set_new(host, "name", json_stringn(name, 1));
        json_array_append_new(json_object_get(facts, "hosts"), host);
    }
    return facts;
}

static json_t *host_at(json_t *facts, size_t i)
{
    return json_array_get(json_object_get(facts, "hosts"), i);
}

static void one_host_can_stop_a_restore(void **state)
{
    static const struct example examples[] = {
        {"{'data': {'archived': {'home': {'history': '" HISTORY "', 'index': 50}}}}", NULL, NULL},
        {"{'data': {'archived': {'home': {'history': '" OLD_HISTORY "', 'index': 99}}}}", NULL,
         NULL},
        {"{'data': {'archived': {'home': {'history': '" HISTORY "', 'index': 51}}}}", "time=T10",
         NULL},
        {"{'data': {'archived': {'home': {'history': '" NEW_HISTORY "', 'index': 1}}}}", "time=T10",
         NULL},
        {"{'data': {'clock': null}}", "may have later transactions", NULL},
        {"{'data': {'clock': null, 'formatted': false}}", "may have later transactions", NULL},
        {"{'data': {'running': true}}", "runs a node", NULL},
        {"{'listens': true, 'facts': {'active': true}}", "use the playbook drill.\"", NULL},
        {"{'data': {'lost_end': true}}", "may have later transactions", NULL},
        {"{'data': {'successor': 7}}", "florin_restore_over=7", NULL},
        {"{'listens': true, 'fenced': true}", "runs a node", NULL},
        {"{'facts': {'data': null}}", "whether it has a node's data", NULL},
        {"{'facts': {'box': 'other'}}", "another secret box key", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        json_t *facts = stopped_site();

        change(host_at(facts, 3), examples[i].change);
        expect(facts, &examples[i]);
    }
}

static void an_unread_host_needs_a_fence_and_an_old_address_must_be_silent(void **state)
{
    static const struct example examples[] = {
        {"{'name': 'x'}", "name it in florin_fenced", NULL},
        {"{'name': 'x', 'fenced': true}", NULL, NULL},
        {"{'name': 'x', 'fenced': true, 'listens': true}", "x runs a node", NULL},
        {"{'name': 'x', 'fenced': true, 'listens': true}", "from a host inside the network", NULL},
        {"{'name': '10.0.0.1', 'address_of': 'a', 'listens': true}", "tunnel", NULL},
        {"{'name': '10.0.0.1', 'address_of': 'a'}", NULL, "old address of a, does not answer"},
        {"{'name': '10.0.0.1', 'address_of': 'a', 'fenced': true, 'listens': true}",
         "old address of a, runs a node", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        json_t *facts = stopped_site();

        json_array_append_new(json_object_get(facts, "hosts"), parse(examples[i].change));
        expect(facts, &examples[i]);
    }
}

static void voters_get_ids_that_no_node_has_had(void **state)
{
    json_t *facts = stopped_site();

    (void)state;
    for (json_int_t highest = 4; highest <= 9; highest += 5) {
        json_t *plan = deployment_plan(facts);

        assert_int_equal(number(json_object_get(json_object_get(plan, "nodes"), "a"), "id"),
                         highest + 1);
        json_decref(plan);
        change(host_at(facts, 3), "{'facts': {'node_id': 9}}");
    }
    json_decref(facts);
}

/* Such a record has no listing of the remote. */
static void a_restore_that_0_8_0_began_continues_while_the_remote_ends_at_its_point(void **state)
{
    static const struct example examples[] = {
        {"{'home/" OLD_HISTORY "': 70, 'home/" HISTORY "': 50}", NULL, NULL},
        {"{'home/" NEW_HISTORY ".gen-1800000000900': 60}", NULL, NULL},
        {"{'home/" HISTORY "': 51}", "florin_restore_over=1800000000900", NULL},
        {"{'home/" NEW_HISTORY "': 1}", "florin_restore_over=1800000000900", NULL},
        {"{}", "has no history", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        json_t *facts = stopped_site();

        for (size_t voter = 0; voter < 3; voter++) {
            change(host_at(facts, voter),
                   "{'data': {'generation': 1800000000900}, 'facts': {'restore': {'generation': "
                   "1800000000900, 'clock': "
                   "'T10', 'request': {'site': 'main'}, 'voters': {'a': 5, 'b': 6, 'c': 7}, "
                   "'point': " POINT "}}}");
        }
        change(facts, "{'restore': {'step': 'place'}}");
        json_object_set_new(json_object_get(facts, "restore"), "remote", parse(examples[i].change));
        expect(facts, &examples[i]);
    }
}

/* The voters a to c run the restored cluster, which is closed. The local archive of d had two
 * entries more than the remote, which the operator gave up. */
static json_t *finished_site(void)
{
    json_t *facts = stopped_site();

    change(facts,
           "{'restore': {'request': {'time': 'T10'}, 'planned_remote': {'home/" HISTORY "': 50}}}");
    change(host_at(facts, 3),
           "{'data': {'archived': {'home': {'history': '" HISTORY "', 'index': 52}}}}");
    json_t *plan = deployment_plan(facts);
    const json_t *record = json_object_get(json_object_get(plan, "restore"), "record");

    for (size_t i = 0; i < 3; i++) {
        json_t *voter = host_at(facts, i);

        json_object_set_new(json_object_get(voter, "facts"), "restore", json_deep_copy(record));
        change(voter, "{'data': {'generation': 1800000000900, 'running': true}, 'facts': "
                      "{'restore': {'finished': true}}}");
    }
    json_decref(plan);
    change(facts, "{" LEADER_IS("closed") ", 'restore': {'step': 'place', 'remote': {'home/" HISTORY
                                          "': 50}}}");
    return facts;
}

static void a_finished_restore_judges_the_remote_until_a_leader_is_open(void **state)
{
    static const struct example examples[] = {
        {"{" REMOTE_ENDS_AT("52") "}", NULL, "already finished"},
        {"{'restore': {'remote': {'home/" NEW_HISTORY ".gen-1800000000900': 60}}}", NULL, NULL},
        {"{" REMOTE_ENDS_AT("53") "}", "has uploaded since", NULL},
        {"{" REMOTE_ENDS_AT("53") ", " LEADER_IS("resend") "}", "that were resent", NULL},
        {"{" REMOTE_ENDS_AT("53") ", " LEADER_IS("open") "}", NULL, "already finished"},
        {"{'shards': {'home': {'views': [{'generation': 1800000000900, 'phase': 'open'}]}}}",
         "start the restored nodes", NULL},
        {"{'shards': {'eu': {}}}", "no leader of its shard eu", NULL},
        {"{'shards': {'home': {'views': [], 'denied': true}}}", "rejects operator.key", NULL},
        {"{" REMOTE_ENDS_AT("53") "}", "name the old site's", NULL},
        {"{" REMOTE_ENDS_AT("53") "}", "also remove florin_restore_time", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        json_t *facts = finished_site();

        change(facts, examples[i].change);
        expect(facts, &examples[i]);
    }
}

static void an_unfinished_restore_accepts_the_upload_of_what_it_gave_up(void **state)
{
    static const struct example examples[] = {
        {"{" REMOTE_ENDS_AT("52") "}", NULL, NULL},
        {"{" REMOTE_ENDS_AT("53") "}", "has uploaded since", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        json_t *facts = finished_site();

        for (size_t voter = 0; voter < 3; voter++) {
            change(host_at(facts, voter), "{'facts': {'restore': {'finished': false}}}");
        }
        change(facts, examples[i].change);
        expect(facts, &examples[i]);
    }
}

/* Every old host was fenced when the restore began, so its record has no clock. */
static void a_fenced_host_that_returns_stopped_is_compared_with_the_point(void **state)
{
    static const struct example examples[] = {
        {"{'data': {'clock': 'T10'}}", NULL, "already finished"},
        {"{'data': {'clock': 'T11'}}", "d may have later transactions", NULL},
        {"{'data': {'lost_end': true}}", "d may have later transactions", NULL},
        {"{'data': {'clock': null}}", "d may have later transactions", NULL},
        {"{'data': {'archived': {'home': {'index': 53}}}}", "d may have later transactions", NULL},
        {"{'data': {'archived': {'home': {'history': '" NEW_HISTORY ".gen-1800000000900'}}}}", NULL,
         "already finished"},
        {"{'facts': {'cluster_id': 'c-eu'}}", "d may have later transactions", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        json_t *facts = finished_site();

        for (size_t voter = 0; voter < 3; voter++) {
            change(host_at(facts, voter), "{'facts': {'restore': {'clock': ''}}}");
        }
        change(host_at(facts, 3), examples[i].change);
        expect(facts, &examples[i]);
    }
}

static void a_restore_that_0_9_0_finished_only_needs_the_old_hosts_stopped(void **state)
{
    static const struct example examples[] = {
        {"{'data': {'clock': 'T99'}}", NULL, "did not keep its point"},
        {"{'listens': true}", "d runs a node", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        json_t *facts = finished_site();

        for (size_t voter = 0; voter < 3; voter++) {
            change(host_at(facts, voter), "{'facts': {'restore': {'point': null, 'clock': null, "
                                          "'remote': null, 'voters': null, 'archived': null}}}");
        }
        change(host_at(facts, 3), examples[i].change);
        expect(facts, &examples[i]);
    }
}

static void a_restore_warns_of_an_archive_that_nobody_could_read(void **state)
{
    static const struct example example = {"{'workstation': {'decryptable': false}}", NULL,
                                           "no private key for archive.pub"};
    json_t *facts = stopped_site();

    (void)state;
    change(facts, example.change);
    expect(facts, &example);
}

static json_t *drilled_site(void)
{
    return parse("{'action': 'drill', " SECRETS ", 'hosts': [" THREE_HOSTS(
        "home") "], "
                "'drill': {'host': {'name': 'x'}, 'due': 'T09', 'point': " POINT "}}");
}

static void a_drill_needs_an_inventory_with_three_voters(void **state)
{
    static const struct example examples[] = {
        {"{'reports': true}", "one site with three hosts", NULL},
        {"{'site': 'dr'}", "one site with three hosts", NULL},
        {"{'shard': 'eu'}", "one site with three hosts", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        json_t *facts = drilled_site();

        change(host_at(facts, 2), examples[i].change);
        expect(facts, &examples[i]);
    }
}

static void a_drill_fails_for_what_would_stop_or_cut_a_restore(void **state)
{
    static const struct example examples[] = {
        {"{'drill': {'site': {'home': {'due_seq': 40}}}}", NULL, NULL},
        {"{'drill': {'site': {'home': {'due_seq': 41}}}}", "is stale", NULL},
        {"{'drill': {'site': {'home': {'due_seq': 40}}, 'due': 'T99'}}", NULL, NULL},
        {"{'drill': {'site': {'home': {'generation': 5}}}}", "runs generation 5", NULL},
        {"{'drill': {'site': {'home': {'denied': true}}, 'point': null}}", "refuses operator.key",
         NULL},
        {"{}", NULL, "judged by its point's age"},
        {"{'drill': {'due': 'T11'}}", "judges by the point's age", NULL},
        {"{'drill': {'due': 'T11', 'request': {'time': 'T10'}}}", NULL, "has not checked"},
        {"{'drill': {'host': {'in_site': true}}}", "a host of its own", NULL},
        {"{'drill': {'host': {'facts': {'cluster_id': 'c'}}}}", "a host of its own", NULL},
        {"{'workstation': {'decryptable': false}}", "no private key for archive.pub", NULL},
        {"{'workstation': {'recipient': 'r'}}", NULL, "Install age"},
        {"{'shards': {'home': {'authority': false}}}", "lack the pki", NULL},
        {"{'shards': {'home': {'secret': ''}}}", "make a new pki and a new secret", NULL},
        {"{'shards': {'eu': {'authority': true, 'secret': 's'}},"
         " 'hosts': [" THREE_HOSTS("home") ", " THREE_HOSTS("eu") "]}",
         "that the archive lacks", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        json_t *facts = drilled_site();

        change(facts, examples[i].change);
        expect(facts, &examples[i]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_host_can_stop_a_restore),
        cmocka_unit_test(an_unread_host_needs_a_fence_and_an_old_address_must_be_silent),
        cmocka_unit_test(voters_get_ids_that_no_node_has_had),
        cmocka_unit_test(a_restore_that_0_8_0_began_continues_while_the_remote_ends_at_its_point),
        cmocka_unit_test(a_finished_restore_judges_the_remote_until_a_leader_is_open),
        cmocka_unit_test(an_unfinished_restore_accepts_the_upload_of_what_it_gave_up),
        cmocka_unit_test(a_fenced_host_that_returns_stopped_is_compared_with_the_point),
        cmocka_unit_test(a_restore_that_0_9_0_finished_only_needs_the_old_hosts_stopped),
        cmocka_unit_test(a_restore_warns_of_an_archive_that_nobody_could_read),
        cmocka_unit_test(a_drill_needs_an_inventory_with_three_voters),
        cmocka_unit_test(a_drill_fails_for_what_would_stop_or_cut_a_restore),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
