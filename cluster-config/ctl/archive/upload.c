/* Hands each file to the operator's command, in order and at least once. */
#include "cluster-config/archive/child.h"
#include "cluster-config/ctl/archive/archiver.h"

static const char *note_name(bool bases)
{
    return bases ? "uploaded-base.json" : "uploaded-log.json";
}

uint64_t archiver_uploaded(const struct archiver *a, const char *history, bool bases)
{
    struct archive_source source;

    if (a->settings->upload_command == NULL || !archiver_source_read(a, history, &source)) {
        return UINT64_MAX;
    }
    json_t *note = archiver_note_read(a, history, note_name(bases));
    uint64_t index = (uint64_t)json_integer_value(json_object_get(note, "index"));
    json_decref(note);
    return index > 0 || bases ? index : source.after;
}

/* Florin's own names need no quotes, and DIR has been checked, so a placeholder works whether or
 * not the operator has quoted it. */
static void fill(struct bytes *out, const char *command, const char *path, const char *name)
{
    while (*command != '\0') {
        const char *value = strncmp(command, "{file}", 6) == 0   ? path
                            : strncmp(command, "{name}", 6) == 0 ? name
                                                                 : NULL;

        bytes_append(out, value != NULL ? value : command, value != NULL ? strlen(value) : 1);
        command += value != NULL ? 6 : 1;
    }
    bytes_append_u8(out, '\0');
}

int archiver_upload(const struct archiver *a, const struct archive_file *file, struct fault *fault)
{
    char name[ARCHIVE_NAME_BYTES], path[ARCHIVE_PATH_MAX];
    struct bytes command = {0};
    struct child child;

    archive_path(path, "%s/%s", a->shard_dir, archive_file_name(file, name));
    fill(&command, a->settings->upload_command, path, path + strlen(a->settings->dir) + 1);
    const char *const argv[] = {"timeout",
                                "--kill-after=5s",
                                file->is_base ? "24h" : "2m",
                                "sh",
                                "-c",
                                (const char *)command.base,
                                NULL};
    int rc = child_start(&child, "the upload command", argv, -1, -1, fault);
    bytes_release(&command);
    if (rc != 0 || child_wait(&child, fault) != 0) {
        return -1;
    }
    return archiver_note_write(a, file->history, note_name(file->is_base),
                               json_pack("{sI}", "index", (json_int_t)file->last), fault);
}

static int upload_segment(void *context, const struct archive_file *segment, struct fault *fault)
{
    return archiver_upload(context, segment, fault);
}

int archiver_upload_step(struct archiver *a, struct fault *fault)
{
    struct archive_listing histories;
    int rc = archive_list_histories(a->shard_dir, &histories, fault);

    for (size_t i = 0; rc == 0 && i < histories.n; i++) {
        const char *history = histories.entries[i]->d_name;
        uint64_t uploaded = archiver_uploaded(a, history, false);

        if (uploaded != UINT64_MAX) {
            rc = archive_each_segment(a->shard_dir, history, uploaded, upload_segment, a, fault);
        }
    }
    archive_listing_release(&histories);
    return rc;
}
