/* Which survivor recover takes for the best one, when a state came as a copy and its log had not
 * caught up: folders as such a node leaves them. */
#include "tests/unit/support/machine_fixture.h"

#include "node/os/folders.h"
#include "node/datadir/format.h"
#include "node/datadir/recover.h"
#include "node/datadir/unverified.h"

enum { STATE_INDEX = 100, STATE_TERM = 3, NODE_TERM = 9 };

struct world {
    struct florin_config config;
    struct fault fault;
};

static void must(struct world *w, int rv)
{
    if (rv != 0) {
        fail_msg("%s", w->fault.text);
    }
}

/* The state of entries 1 to STATE_INDEX, in a node that has no log yet. */
static void write_state(struct world *w)
{
    struct machine_options options = {.changes_bytes_soft = 1 << 20, .changes_bytes_hard = 1 << 21};
    char folder[300];
    struct machine *m;
    struct store store;
    uint64_t index;

    node_folder(&w->config, "state", folder, sizeof folder);
    must(w, store_lmdb_open(&store, folder, FIXTURE_MAP_BYTES, &w->fault));
    must(w, machine_open(&m, store, &options, &w->fault));
    for (index = 1; index <= STATE_INDEX; index++) {
        must(w, machine_end_entry(m, index, STATE_TERM, &w->fault));
    }
    assert_true(machine_checkpoint_begin(m));
    must(w, machine_checkpoint_write(m, &w->fault));
    must(w, machine_checkpoint_end(m, &index, &w->fault));
    machine_close(m);
}

static struct log *open_log(struct world *w, struct disk *disk)
{
    struct log_identity identity = {.node_id = w->config.node_id};
    struct log *log;
    char folder[300];

    snprintf(identity.cluster_id, sizeof identity.cluster_id, "%s", w->config.cluster_id);
    node_folder(&w->config, "raft", folder, sizeof folder);
    assert_int_equal(disk_posix_open(disk, folder), 0);
    must(w, log_open(&log, disk, &identity, NULL, NULL, &w->fault));
    return log;
}

static int open_world(void **state)
{
    struct world *w = calloc(1, sizeof *w);
    const char *base = getenv("TMPDIR");
    struct disk disk;
    struct log *log;

    *state = w;
    snprintf(w->config.data_dir, sizeof w->config.data_dir, "%s/florin-test-XXXXXX",
             base == NULL ? "/tmp" : base);
    assert_non_null(mkdtemp(w->config.data_dir));
    snprintf(w->config.cluster_id, sizeof w->config.cluster_id, "old");
    snprintf(w->config.peer_listen, sizeof w->config.peer_listen, "127.0.0.1:1");
    w->config.node_id = 5;
    must(w, node_format(&w->config, true, &w->fault));
    write_state(w);
    /* Elections that came after its last entry. */
    log = open_log(w, &disk);
    must(w, log_set_vote(log, NODE_TERM, 0, &w->fault));
    log_close(log);
    disk.release(disk.impl);
    return 0;
}

static int close_world(void **state)
{
    struct world *w = *state;

    must(w, folder_remove(w->config.data_dir, &w->fault));
    free(w);
    return 0;
}

/* As a program of before left it: it kept no term. */
static void forget_term(struct world *w)
{
    const struct store_write nothing = {TABLE_META, slice_of("term"), slice_of("0123456789abcdef")};
    char folder[300];
    struct store store;

    node_folder(&w->config, "state", folder, sizeof folder);
    must(w, store_lmdb_open(&store, folder, FIXTURE_MAP_BYTES, &w->fault));
    must(w, store.commit(store.impl, &nothing, 1, &w->fault));
    store.close(store.impl);
}

/* Entries of another leader, which were never decided, where the state has others. */
static void write_stale_log(struct world *w)
{
    struct disk disk;
    struct log *log = open_log(w, &disk);
    static const uint8_t nothing[8] = {0};
    struct log_entry e = {0, STATE_TERM - 1, LOG_BARRIER, nothing, sizeof nothing};

    for (e.index = 1; e.index <= STATE_INDEX + 10; e.index++) {
        must(w, log_append(log, &e, 1, &w->fault));
    }
    must(w, log_sync(log, &w->fault));
    log_close(log);
    disk.release(disk.impl);
}

static void expect_end(struct world *w, uint64_t term, uint64_t index)
{
    struct recover_other found;

    must(w, recover_read_other(&w->config, false, &found, &w->fault));
    assert_int_equal(found.term, term);
    assert_int_equal(found.index, index);
}

/* Recovers the node of the folder, beside these others: NULL, or who is said to have more. */
static const char *recover_beside(struct world *w, const char *a, const char *b)
{
    struct recover_options o = {
        .config = &w->config, .cluster_id = "new", .yes = true, .n_others = 2};
    const char *names[] = {"node 1 has entries", "node 2 has entries"};

    must(w, recover_parse_other(a, &o.others[0], &w->fault));
    must(w, recover_parse_other(b, &o.others[1], &w->fault));
    if (node_recover(&o, &w->fault) == 0) {
        return NULL;
    }
    return strstr(w->fault.text, names[0]) != NULL   ? "1"
           : strstr(w->fault.text, names[1]) != NULL ? "2"
                                                     : w->fault.text;
}

/* The node's own term is later than that of a complete log, its last entry is not. */
static void the_state_knows_its_term(void **state)
{
    struct world *w = *state;

    expect_end(w, STATE_TERM, STATE_INDEX);
    assert_string_equal(recover_beside(w, "1:2/500", "2:3/120"), "2");
    assert_string_equal(recover_beside(w, "1:4/110", "2:3/120"), "1");
    assert_null(recover_beside(w, "1:2/500", "2:3/99"));
}

static void a_term_is_not_guessed(void **state)
{
    struct world *w = *state;

    forget_term(w);
    expect_end(w, 0, STATE_INDEX);
    assert_string_equal(recover_beside(w, "1:1/100", "2:1/99"), "1");
    assert_string_equal(recover_beside(w, "1:?/100", "2:?/101"), "2");
    /* What the state holds was decided: a log that lacks some of it is not the best. */
    assert_string_equal(recover_beside(w, "1:8/99", "2:1/130"), "2");
    assert_null(recover_beside(w, "1:8/99", "2:?/100"));
}

/* The copy's term shows that the log holds other entries: they are not put behind the state. */
static void stale_entries_do_not_count(void **state)
{
    struct world *w = *state;
    struct disk disk;
    struct log *log;

    write_stale_log(w);
    expect_end(w, STATE_TERM, STATE_INDEX);
    assert_null(recover_beside(w, "1:2/500", "2:1/1"));
    snprintf(w->config.cluster_id, sizeof w->config.cluster_id, "new");
    log = open_log(w, &disk);
    assert_int_equal(log_last_index(log), STATE_INDEX + 1); /* the entry of the restore */
    assert_int_equal(log_snapshot(log)->term, STATE_TERM);
    assert_true(log_term(log) > NODE_TERM);
    log_close(log);
    disk.release(disk.impl);
}

/* A damaged state does not keep its node's log from being compared. */
static void a_log_is_enough(void **state)
{
    static const size_t lengths[] = {3 * 4096, 8192, 0};
    struct world *w = *state;
    struct recover_other found;
    char path[300];
    size_t i;

    write_stale_log(w);
    node_folder(&w->config, "state/data.mdb", path, sizeof path);
    must(w, recover_read_other(&w->config, false, &found, &w->fault));
    assert_false(found.log_only || found.stopped_early);
    for (i = 0; i < sizeof lengths / sizeof *lengths; i++) {
        assert_int_equal(truncate(path, (off_t)lengths[i]), 0);
        must(w, recover_read_other(&w->config, false, &found, &w->fault));
        assert_true(found.log_only);
        assert_non_null(strstr(found.why.text, path));
        assert_int_equal(found.term, STATE_TERM - 1);
        assert_int_equal(found.index, STATE_INDEX + 10);
    }
}

static void a_replay_that_fails_is_noted(void **state)
{
    static const uint8_t nothing[8] = {0};
    struct world *w = *state;
    struct recover_other found;
    struct disk disk;
    struct log *log = open_log(w, &disk);
    struct log_entry e = {0, STATE_TERM, LOG_COMMAND, nothing, sizeof nothing};

    for (e.index = 1; e.index <= STATE_INDEX + 1; e.index++) {
        must(w, log_append(log, &e, 1, &w->fault));
    }
    must(w, log_sync(log, &w->fault));
    log_close(log);
    disk.release(disk.impl);
    must(w, recover_read_other(&w->config, false, &found, &w->fault));
    assert_true(found.stopped_early && !found.log_only);
}

/* Two nodes contradict this one, and the log of the third could not be replayed. */
static void an_unread_log_is_no_witness(void **state)
{
    struct world *w = *state;
    struct recover_options o = {
        .config = &w->config, .cluster_id = "new", .yes = true, .n_others = 3};

    must(w, recover_parse_other("1:3/90", &o.others[0], &w->fault));
    o.others[1] = o.others[2] = o.others[0];
    o.others[0].divergence.index = o.others[1].divergence.index = 50;
    o.others[2].log_only = true;
    assert_int_equal(node_recover(&o, &w->fault), -1);
    assert_non_null(strstr(w->fault.text, "more nodes contradict"));
    o.others[2].log_only = false;
    o.others[2].stopped_early = true;
    assert_int_equal(node_recover(&o, &w->fault), -1);
    o.others[2].stopped_early = false;
    must(w, node_recover(&o, &w->fault));
}

static void verifying_later_copies_nothing(void **state)
{
    struct world *w = *state;
    struct recover_options o = {
        .config = &w->config, .cluster_id = "new", .yes = true, .verify_later = true};
    char path[300];

    must(w, node_recover(&o, &w->fault));
    assert_true(unverified_read(w->config.data_dir, &w->fault));
    node_folder(&w->config, "before-recovery/state", path, sizeof path);
    assert_int_equal(access(path, F_OK), -1);
    node_folder(&w->config, "before-recovery/raft", path, sizeof path);
    assert_int_equal(access(path, F_OK), 0);
}

static void others_are_read(void **state)
{
    struct world *w = *state;
    struct recover_other o;

    must(w, recover_parse_other("3:7/12", &o, &w->fault));
    assert_string_equal(o.name, "3");
    assert_int_equal(o.term, 7);
    assert_int_equal(o.index, 12);
    must(w, recover_parse_other("3:?/12", &o, &w->fault));
    assert_int_equal(o.term, 0);
    assert_int_equal(recover_parse_other("3:x/12", &o, &w->fault), -1);
    assert_int_equal(recover_parse_other("3:7", &o, &w->fault), -1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_state_knows_its_term, open_world, close_world),
        cmocka_unit_test_setup_teardown(a_term_is_not_guessed, open_world, close_world),
        cmocka_unit_test_setup_teardown(stale_entries_do_not_count, open_world, close_world),
        cmocka_unit_test_setup_teardown(a_log_is_enough, open_world, close_world),
        cmocka_unit_test_setup_teardown(a_replay_that_fails_is_noted, open_world, close_world),
        cmocka_unit_test_setup_teardown(an_unread_log_is_no_witness, open_world, close_world),
        cmocka_unit_test_setup_teardown(verifying_later_copies_nothing, open_world, close_world),
        cmocka_unit_test_setup_teardown(others_are_read, open_world, close_world),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
