/* A file of restrictions, on any bytes. An accepted row must name a restriction and a valid player,
 * and its segment must be valid or empty. */
#include <assert.h>

#include "cluster-config/ctl/files/import/restriction_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void read_rows(struct player_file *f)
{
    struct restriction_row row;
    struct fault fault;

    while (csv_table_next(&f->table, &fault) == 1) {
        if (restriction_file_row(f, &row, &fault) == 0 && !row.is_total) {
            assert(row.restriction < RESTRICTIONS && long_id_valid(row.player));
            assert(row.segment.len == 0 || id_valid(row.segment));
        }
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct input input = {fmemopen((void *)data, size, "r"), .size = size};
    /* An input of odd size is read with the option. */
    struct ctl ctl = {.given = {{"map", "segment=brand"}}, .n_given = size % 2};
    struct player_file file;
    struct fault fault;

    if (input.file == NULL) {
        return 0;
    }
    if (player_file_open(&file, &ctl, &restriction_form, &input, &fault) == 0) {
        read_rows(&file);
    }
    player_file_close(&file);
    fclose(input.file);
    return 0;
}
