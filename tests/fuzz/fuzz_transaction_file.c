/* A file of open transactions, on any bytes. An accepted row must be JSON that names its type,
 * player, counterpart and currency. fuzz_request has the API's side. */
#include <assert.h>

#include "cluster-config/ctl/files/import/transaction_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_row(const struct bytes *text, const struct spooled_row *row)
{
    json_t *object = json_loadb((const char *)text->base, text->len,
                                JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL);

    assert(long_id_valid(slice_of(ctl_text(object, "player"))));
    assert(ctl_text(object, "type")[0] != '\0' && strcmp(ctl_text(object, "currency"), "EUR") == 0);
    assert((json_object_get(object, "provider") == NULL) !=
           (json_object_get(object, "gateway") == NULL));
    assert(row->amount >= 0 && row->amount % nanos_unit(2) == 0);
    json_decref(object);
}

static void read_rows(struct player_file *f)
{
    struct bytes text = {0};
    struct fault fault;

    /* It has the cluster's answers already, and after a failed request it makes no other. */
    f->currencies[f->n_currencies++] = (struct import_currency){"EUR", .scale = 2};
    json_object_set_new(f->known, "/v1/providers/live", json_string("evolution"));
    json_object_set_new(f->known, "/v1/gateways/cards", json_string(""));
    json_object_set_new(f->known, "/v1/gateways/stripe", json_string("stripe"));
    json_object_set_new(f->known, "/v1/providers/slots", json_string(""));
    f->request_error = CTL_UNAVAILABLE;
    while (csv_table_next(&f->table, &fault) == 1) {
        struct spooled_row row = {0};
        struct row_links links;
        struct writer w;

        bytes_clear(&text);
        writer_init(&w, &text, FORM_JSON);
        writer_open_map(&w);
        if (transaction_file_row(f, &w, &row, &links, &fault) == 0 && row.total != NULL) {
            writer_close_map(&w);
            check_row(&text, &row);
        }
    }
    bytes_release(&text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct input input = {fmemopen((void *)data, size, "r"), .size = size};
    struct ctl ctl = {0};
    struct player_file file;
    struct fault fault;

    if (input.file != NULL) {
        if (player_file_open(&file, &ctl, &transaction_form, &input, &fault) == 0) {
            read_rows(&file);
        }
        player_file_close(&file);
        fclose(input.file);
    }
    return 0;
}
