#define _GNU_SOURCE 1 /* strcasestr, memfd_create */
/* `florinctl backup` against scripted nodes: what has its name is whole and stays so, whoever else
 * makes one under the same name, and nothing is left beside it. */
#include "tests/unit/support/ctl_fixture.h"
#include "tests/unit/support/machine_fixture.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "statemachine/backup.h"
#include "tests/unit/support/whole_file.h"

struct world {
    struct fixture ledger;
    struct bytes backup; /* a good one */
    char folder[256], file[300];
    struct rig rig;
    struct ctl other; /* another florinctl, which asks node b */
    int other_rc;
};

/* The ledger's last checkpoint and a seal behind it, as a node's answer. */
static void make_backup(struct world *w)
{
    struct backup_digest digest;
    uint8_t bytes[BACKUP_SEAL_BYTES];
    struct backup_seal seal = {.cluster_id = "tested", .node_id = 1};
    int fd = open(w->file, O_WRONLY | O_CREAT | O_EXCL, 0600);

    assert_true(fd >= 0);
    assert_int_equal(machine_copy(w->ledger.machine, fd, &w->ledger.fault), 0);
    close(fd);
    read_file(w->file, &w->backup);
    unlink(w->file);
    backup_seal_of(w->ledger.machine, &seal);
    backup_digest_begin(&digest);
    backup_digest_add(&digest, w->backup.base, w->backup.len);
    backup_digest_end(&digest, &seal, bytes);
    bytes_append(&w->backup, bytes, sizeof bytes);
}

static int open_world(void **state)
{
    struct world *w = calloc(1, sizeof *w);

    *state = w;
    bytes_init(&w->backup);
    fixture_open(&w->ledger, 1);
    assert_int_equal(fixture_world(&w->ledger, players, PLAYERS), 0);
    assert_int_equal(fixture_checkpoint(&w->ledger), 0);
    fixture_folder(w->folder);
    snprintf(w->file, sizeof w->file, "%s/night.bak", w->folder);
    make_backup(w);
    SCRIPT(&w->rig.a, {200, "no backup"});
    SCRIPT(&w->rig.b, {200, "no backup"});
    rig_open(&w->rig);
    w->rig.b.file = &w->backup;
    w->other = w->rig.ctl;
    memcpy(w->other.endpoints[0], w->other.endpoints[1], sizeof w->other.endpoints[0]);
    w->other.n_endpoints = 1;
    return 0;
}

static int close_world(void **state)
{
    struct world *w = *state;
    DIR *folder = opendir(w->folder);
    const struct dirent *entry;

    rig_close(&w->rig);
    while ((entry = readdir(folder)) != NULL) {
        unlinkat(dirfd(folder), entry->d_name, 0);
    }
    closedir(folder);
    rmdir(w->folder);
    fixture_close(&w->ledger);
    bytes_release(&w->backup);
    free(w);
    return 0;
}

static int backup(struct world *w, struct ctl *ctl)
{
    char *args[] = {w->file};

    return command_named("backup")(ctl, args, 1);
}

static void another_one_is_made(void *context)
{
    struct world *w = context;

    w->other_rc = ctl_http_open(&w->other);
    if (w->other_rc == CTL_OK) {
        w->other_rc = backup(w, &w->other);
        ctl_http_close(&w->other);
    }
}

static int other_rc(struct world *w)
{
    requests(&w->rig.a); /* its lock orders that thread's writing before our reading */
    return w->other_rc;
}

/* The file is what node b gave, and alone in its folder but for `more` others. */
static void assert_whole(struct world *w, unsigned more)
{
    struct backup_seal seal;
    const struct dirent *entry;
    unsigned entries = 0;
    DIR *folder = opendir(w->folder);

    if (backup_check(w->file, &seal, NULL, &w->ledger.fault) != 0) {
        fail_msg("%s", w->ledger.fault.text);
    }
    while ((entry = readdir(folder)) != NULL) {
        entries += entry->d_name[0] != '.';
    }
    closedir(folder);
    assert_int_equal(entries, 1 + more);
}

/* The first one is still under way when the second has been made and reported. */
static void a_reported_backup_stays_as_it_is(void **state)
{
    struct world *w = *state;

    w->rig.a.meanwhile = another_one_is_made;
    w->rig.a.context = w;
    w->rig.ctl.n_endpoints = 1;
    assert_int_equal(backup(w, &w->rig.ctl), CTL_UNAVAILABLE); /* what it gets is no backup */
    assert_int_equal(other_rc(w), CTL_OK);
    assert_whole(w, 0);
}

static void only_force_replaces_one_that_came_meanwhile(void **state)
{
    struct world *w = *state;
    struct hearing heard;
    struct stat was, is;

    w->rig.a.file = &w->backup;
    w->rig.a.meanwhile = another_one_is_made;
    w->rig.a.context = w;
    hear(&heard);
    int rc = backup(w, &w->rig.ctl);
    assert_non_null(strstr(hear_end(&heard), "--force"));
    assert_int_equal(rc, CTL_USAGE);
    assert_int_equal(other_rc(w), CTL_OK);
    assert_whole(w, 0);

    assert_int_equal(stat(w->file, &was), 0);
    w->rig.a.meanwhile = NULL;
    w->rig.ctl.options.force = true;
    assert_int_equal(backup(w, &w->rig.ctl), CTL_OK);
    assert_int_equal(stat(w->file, &is), 0);
    assert_int_not_equal(was.st_ino, is.st_ino);
    assert_whole(w, 0);
}

static int make_file(struct world *w, const char *ending)
{
    char path[320];
    int fd;

    snprintf(path, sizeof path, "%s%s", w->file, ending);
    fd = open(path, O_WRONLY | O_CREAT | O_EXCL, 0600);
    assert_true(fd >= 0);
    return fd;
}

/* ... and nothing else: not one that is being made, and no file of another name. */
static void what_an_interrupted_one_left_is_removed(void **state)
{
    struct world *w = *state;
    int under_way = make_file(w, ".abcdef.partial");

    assert_int_equal(flock(under_way, LOCK_EX), 0);
    close(make_file(w, ".ghijkl.partial"));
    close(make_file(w, ".2.ghijkl.partial"));
    assert_int_equal(backup(w, &w->other), CTL_OK);
    assert_whole(w, 2);
    close(under_way);
    w->other.options.force = true;
    assert_int_equal(backup(w, &w->other), CTL_OK);
    assert_whole(w, 1);
}

/* The system's reason, once; another node could not help. */
static void a_full_disk_is_said_once(void **state)
{
    struct world *w = *state;
    struct hearing heard;
    struct rlimit was, small;

    w->rig.a.file = &w->backup;
    signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &was), 0);
    small = was;
    small.rlim_cur = 4096;
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &small), 0);
    hear(&heard);
    int rc = backup(w, &w->rig.ctl);
    const char *said = hear_end(&heard);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &was), 0);

    assert_int_equal(rc, CTL_UNAVAILABLE);
    assert_non_null(strstr(said, strerror(EFBIG)));
    assert_ptr_equal(strchr(said, '\n'), said + strlen(said) - 1);
    assert_int_equal(requests(&w->rig.b), 0);
    assert_int_equal(access(w->file, F_OK), -1);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, open_world, close_world)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_reported_backup_stays_as_it_is),
        TEST(only_force_replaces_one_that_came_meanwhile),
        TEST(what_an_interrupted_one_left_is_removed),
        TEST(a_full_disk_is_said_once),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
