/* Finds out where an upload command with rclone puts the files, and keeps a history's uploads in
 * one place.
 *
 * The command names a remote, but rclone's configuration says where that remote is. If the remote
 * is pointed at other storage, that storage gets segments without their base backup. So the note
 * storage.json has a hash of the file that RCLONE_CONFIG names, and a change starts a new history.
 *
 * One remote can refer to another, and credentials can select the storage, so the whole file
 * counts. A needless history costs one base backup, whereas a missed one leaves nothing to
 * restore. */
#include <ctype.h>
#include <sodium.h>
#include <stdlib.h>

#include "cluster-config/archiver/archiver.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/split.h"

#define STORAGE_FILE "storage.json"

enum { LINE_BYTES = 64 << 10, LINES_MAX = 10000, REMOTE_BYTES_MAX = ARCHIVE_DIR_MAX };

char *archiver_tidy_command(const char *command)
{
    const bool is_rclone = strstr(command, "rclone") != NULL;
    char *tidy = xcalloc(strlen(command) + 1, 1);
    size_t n = 0;

    for (const char *c = command; *c != '\0'; c++) {
        size_t slashes = strspn(c, "/");

        if (is_rclone && slashes > 1 && strncmp(c + slashes, "{name}", strlen("{name}")) == 0) {
            c += slashes - 1;
        }
        tidy[n++] = *c;
    }
    return tidy;
}

static struct slice next_word(struct slice *rest)
{
    *rest = slice_trimmed(*rest);
    return slice_cut(rest, ' ');
}

/* Any other word could change where the files go, or what they look like there. A path without a
 * remote's name is left alone too: if its mount were missing, a refill would fill the local disk.
 */
char *archiver_remote_of(const char *command)
{
    static const char *const before[] = {"rclone", "copyto", "{file}"};
    constexpr int N_BEFORE = sizeof before / sizeof *before;
    struct slice rest = slice_of(command), target = {0};
    size_t n = 0;

    for (struct slice word; (word = next_word(&rest)).len > 0;) {
        if (n > 0 && slice_is(word, "--s3-no-check-bucket")) {
            continue;
        }
        if (n > N_BEFORE || (n < N_BEFORE && !slice_is(word, before[n]))) {
            return NULL;
        }
        target = word;
        n++;
    }
    const size_t len = n > N_BEFORE ? strspn(target.base, ARCHIVER_SHELL_SAFE) : 0;

    if (len == 0 || len > REMOTE_BYTES_MAX || memchr(target.base, ':', len) == NULL ||
        !slice_is((struct slice){target.base + len, target.len - len}, "{name}")) {
        return NULL;
    }
    return memcpy(xcalloc(len + 1, 1), target.base, len);
}

static void remove_spaces(char *line)
{
    char *end = line;

    for (const char *c = line; *c != '\0'; c++) {
        if (!isspace((unsigned char)*c)) {
            *end++ = *c;
        }
    }
    *end = '\0';
}

/* False for a comment, and for a login that rclone renews by itself, often every hour. */
static bool may_select_storage(const char *line)
{
    static const char *const renewed[] = {"token", "session", "cookies", "authorization"};
    const char *equals = strchr(line, '=');

    if (equals == NULL) {
        return line[0] == '[';
    }
    for (size_t i = 0; i < sizeof renewed / sizeof *renewed; i++) {
        const char *found = strstr(line, renewed[i]);

        if (found != NULL && found < equals) {
            return false;
        }
    }
    return line[0] != '#' && line[0] != ';';
}

/* False if there is no readable file with a remote in it. An encrypted file shows none. */
static bool hash_configuration(char out[static 2 * HASH_BYTES + 1])
{
    const char *path = getenv("RCLONE_CONFIG");
    FILE *file = path != NULL ? fopen(path, "re") : NULL;
    crypto_generichash_state state;
    uint8_t hash[HASH_BYTES];
    char line[LINE_BYTES];
    bool has_remote = false;

    if (file == NULL) {
        return false;
    }
    crypto_generichash_init(&state, NULL, 0, sizeof hash);
    for (unsigned i = 0; i < LINES_MAX && fgets(line, sizeof line, file) != NULL; i++) {
        remove_spaces(line);
        has_remote |= line[0] == '[';
        if (may_select_storage(line)) {
            crypto_generichash_update(&state, (const uint8_t *)line, strlen(line) + 1);
        }
    }
    const bool is_read = ferror(file) == 0;

    fclose(file);
    crypto_generichash_final(&state, hash, sizeof hash);
    sodium_bin2hex(out, 2 * HASH_BYTES + 1, hash, sizeof hash);
    return is_read && has_remote;
}

bool archiver_storage_changed(const struct archiver *a, const char *history)
{
    char hash[2 * HASH_BYTES + 1];
    struct fault ignored; /* the next poll writes the note again */

    if (a->settings->upload_command == NULL || !hash_configuration(hash)) {
        return false;
    }
    json_t *note;

    if (archiver_note_read(a, history, STORAGE_FILE, &note, &ignored) != 0) {
        return true; /* a change cannot be ruled out */
    }
    const bool has_changed = note != NULL && !ctl_text_is(note, "rclone", hash);

    if (note == NULL) {
        (void)archiver_note_write(a, history, STORAGE_FILE, json_pack("{ss}", "rclone", hash),
                                  &ignored);
    }
    json_decref(note);
    return has_changed;
}
