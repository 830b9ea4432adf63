/* A whole node in this process, whose loop the test runs turn by turn. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <signal.h>
#include <sys/stat.h>

#include "consensus/os/monotonic.h"
#include "node/datadir/format.h"
#include "node/os/folders.h"
#include "node/runtime/node_private.h"
#include "tests/unit/support/ledger_fixture.h"

static const char config_text[] = "cluster_id = test\nnode_id = 1\ndata_dir = data\n"
                                  "cluster_secret_file = secret\nmember = 1 127.0.0.1:1\n"
                                  "peer_listen = 127.0.0.1:1\nhttp_listen = 127.0.0.1:2\n"
                                  "http_threads = 2\nreports = no\nstore_map_bytes = 1GiB\n";

static struct florin_config config;

static struct node *open_node(const char *folder)
{
    struct node *n = NULL;
    struct fault fault;

    if (config_parse(slice_of(config_text), "test", folder, &config, &fault) != 0) {
        fail_msg("%s", fault.text);
    }
    FILE *secret = fopen(config.cluster_secret_file, "w");

    assert_non_null(secret);
    fprintf(secret, "%064d\n", 1);
    fclose(secret);
    assert_int_equal(chmod(config.cluster_secret_file, 0600), 0);
    /* Any free ports, which a configuration file cannot ask for. */
    snprintf(config.peer_listen, sizeof config.peer_listen, "127.0.0.1:0");
    snprintf(config.http_listen, sizeof config.http_listen, "127.0.0.1:0");
    if (node_format(&config, false, &fault) != 0 || node_open(&n, &config, NULL, &fault) != 0) {
        fail_msg("%s", fault.text);
    }
    return n;
}

static void the_end_of_a_checkpoint_ends_the_rest_of_apply(void **state)
{
    char folder[256];
    struct fault fault;

    (void)state;
    fixture_folder(folder);
    struct node *n = open_node(folder);

    n->checkpoint_due_ms = UINT64_MAX;
    while (!machine_checkpoint_possible(n->machine)) {
        uv_run(&n->loop, UV_RUN_ONCE);
    }
    n->binding.throttle.rests_us = UINT64_C(86400000000); /* a day */
    n->binding.throttle.resume_us = monotonic_us() + n->binding.throttle.rests_us;
    n->checkpoint_due_ms = 0;
    node_wake(n);
    while (n->checkpoints == 0) {
        uv_run(&n->loop, UV_RUN_ONCE);
    }
    assert_false(throttle_holds(&n->binding.throttle, monotonic_us()));

    raise(SIGTERM);
    assert_int_equal(node_run(n), 0);
    node_close(n);
    assert_int_equal(folder_remove(config.data_dir, &fault), 0);
    fixture_remove(folder);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_end_of_a_checkpoint_ends_the_rest_of_apply),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
