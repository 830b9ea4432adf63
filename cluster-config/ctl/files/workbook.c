/* Reads xlsx workbooks through workbook.py; workbook.h has the contract.
 *
 * A workbook's sheet is converted to CSV, so that it passes the same checks as any other table.
 * A library in a child process does the parsing, so a workbook that crashes the parser ends only
 * that process. The script is embedded in florinctl, so the two always have the same version.
 *
 * A cell can display 000123 and store 123, and the two would be different players. A whole number
 * whose format is such a pattern of digits is therefore written as displayed, in whichever column
 * it stands. The conversion also lists these cells, for the import of players. A format that
 * displays an amount rounded does not round it in the CSV.
 *
 * Hidden rows are converted too. A formula is not calculated, but gives the result that was saved
 * with it. A formula without a saved result is marked, so that a reader can refuse the cell. */
#define _GNU_SOURCE /* environ */
#include "cluster-config/ctl/files/workbook.h"

#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "statemachine/files/scratch.h"

/* Debian's own, because another Python on the PATH does not see Debian's packages. */
#define PYTHON "/usr/bin/python3"

static const unsigned char script[] = {
#embed "workbook.py" suffix(, 0)
};

constexpr int SCRIPT_FILES = 4;

/* `files` become the script's descriptors 0 to 3. Returns its wait status, or -1 with the fault. */
static int run_script(FILE *const files[static SCRIPT_FILES], struct workbook_options options,
                      struct fault *fault)
{
    const char *ids = options.literal_ids ? "literal" : "checked";
    const char *argv[] = {PYTHON, "-I",          "-Xutf8", "-c", (const char *)script,
                          ids,    options.sheet, NULL};
    posix_spawn_file_actions_t actions;
    int copies[SCRIPT_FILES], status = -1;
    pid_t pid;

    posix_spawn_file_actions_init(&actions);
    for (int i = 0; i < SCRIPT_FILES; i++) {
        /* A file's descriptor may itself be below 4, where an earlier dup2 would overwrite it. Each
         * is therefore copied to a higher number first. */
        copies[i] = fcntl(fileno(files[i]), F_DUPFD_CLOEXEC, SCRIPT_FILES);
        posix_spawn_file_actions_adddup2(&actions, copies[i], i);
    }
    int error = posix_spawn(&pid, PYTHON, &actions, NULL, (char *const *)argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    for (int i = 0; i < SCRIPT_FILES; i++) {
        close(copies[i]);
    }
    if (error != 0 || waitpid(pid, &status, 0) != pid) {
        return fault_set(
            fault, "cannot run " PYTHON " (%s); install python3-openpyxl, or save the sheet as CSV",
            strerror(error));
    }
    return status;
}

int workbook_convert(FILE *book, struct workbook_options options, FILE *csv, FILE *formatted,
                     struct fault *fault)
{
    FILE *messages = scratch_open(fault);

    if (messages == NULL) {
        return -1;
    }
    int status = run_script((FILE *[]){book, csv, messages, formatted}, options, fault);
    if (status != -1) {
        char line[sizeof fault->text];

        fault_set(fault, "%s",
                  status == 0 ? "" : "the conversion was killed; save the sheet as CSV");
        rewind(messages);
        for (bool starts = true; fgets(line, sizeof line, messages) != NULL;
             starts = strchr(line, '\n') != NULL) {
            if (starts) {
                fault_set(fault, "%.*s", (int)strcspn(line, "\n"), line);
            }
        }
    }
    fclose(messages);
    rewind(formatted);
    return status == 0 ? 0 : -1;
}

bool workbook_next_formatted(FILE *formatted, struct formatted_id *out)
{
    char line[64], *at = line;

    if (fgets(line, sizeof line, formatted) == NULL) {
        return false;
    }
    out->line = strtoull(at, &at, 10);
    out->column = (int)strtol(at, &at, 10);
    out->stored = strtoull(at, &at, 10);
    return true;
}
