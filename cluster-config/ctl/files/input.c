#define _GNU_SOURCE /* environ */
#include "cluster-config/ctl/files/input.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "statemachine/files/scratch.h"

typedef int filter_fn(const struct ctl *ctl, FILE *from, FILE *to, struct fault *fault);

static int copy(const struct ctl *ctl, FILE *from, FILE *to, struct fault *fault)
{
    char block[64 << 10];
    uint64_t size = 0;
    size_t n;

    (void)ctl;
    while ((n = fread(block, 1, sizeof block, from)) > 0) {
        if (scratch_write(to, &size, (struct slice){block, n}, fault) != 0) {
            return -1;
        }
    }
    return ferror(from) || fflush(to) != 0 ? fault_set(fault, "%s", strerror(errno)) : 0;
}

/* Number formats are ignored because xlsx2csv would round amounts to what a cell displays. */
static int convert_workbook(const struct ctl *ctl, FILE *from, FILE *to, struct fault *fault)
{
    const char *sheet = ctl_option(ctl, "sheet");
    const char *argv[] = {"xlsx2csv",
                          "/dev/stdin",
                          "/dev/stdout",
                          "--dateformat",
                          "%Y-%m-%d %H:%M:%S.%f",
                          "--timeformat",
                          "%H:%M:%S",
                          "--ignore-formats",
                          "float",
                          sheet != NULL ? "--sheetname" : NULL,
                          sheet,
                          NULL};
    posix_spawn_file_actions_t actions;
    int status = 0;
    pid_t pid;

    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, fileno(from), STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, fileno(to), STDOUT_FILENO);
    posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    int error = posix_spawnp(&pid, argv[0], &actions, NULL, (char *const *)argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    if (error != 0) {
        return fault_set(fault,
                         "cannot run xlsx2csv (%s); install that package, or save the sheet as CSV",
                         strerror(error));
    }
    if (waitpid(pid, &status, 0) != pid || status != 0) {
        return fault_set(fault, "not a readable xlsx workbook%s; save the sheet as CSV",
                         sheet != NULL ? ", or it has no such sheet" : "");
    }
    return 0;
}

/* Replaces *file with a temporary file that holds the filter's output. */
static int pass_through(const struct ctl *ctl, filter_fn *filter, FILE **file, struct fault *fault)
{
    FILE *to = scratch_open(fault);

    if (to == NULL) {
        return -1;
    }
    int rc = filter(ctl, *file, to, fault);
    fclose(*file);
    *file = to;
    return rc;
}

static int prepare(const struct ctl *ctl, struct input *in, struct fault *fault)
{
    struct stat info;
    char magic[4];

    if ((fstat(fileno(in->file), &info) != 0 || !S_ISREG(info.st_mode)) &&
        pass_through(ctl, copy, &in->file, fault) != 0) {
        return -1;
    }
    in->spreadsheet = pread(fileno(in->file), magic, 4, 0) == 4 && memcmp(magic, "PK\3\4", 4) == 0;
    if (in->spreadsheet && pass_through(ctl, convert_workbook, &in->file, fault) != 0) {
        return -1;
    }
    if (fstat(fileno(in->file), &info) != 0) {
        return fault_set(fault, "%s", strerror(errno));
    }
    in->size = (uint64_t)info.st_size;
    return 0;
}

int input_open(const struct ctl *ctl, const char *path, struct input *out)
{
    struct fault fault;

    *out = (struct input){.file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re")};
    if (out->file == NULL) {
        return ctl_fail(CTL_USAGE, "%s: %s", path, strerror(errno));
    }
    if (prepare(ctl, out, &fault) != 0) {
        fclose(out->file);
        return ctl_fail(CTL_USAGE, "%s: %s", path, fault.text);
    }
    return CTL_OK;
}
