/* A bulk job's file, and the encodings of its rows, on any bytes. Each row that is accepted must be
 * one that the ledger takes for that operation. */
#include <assert.h>

#include "api/v1/bulk/file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static int find_scale(void *, struct slice currency, uint8_t *scale)
{
    *scale = slice_is(currency, "JPY") ? 0 : 2;
    return slice_is(currency, "JPY") || slice_is(currency, "EUR");
}

static int check_row(void *operation, const struct bulk_row *row, uint64_t line)
{
    struct bytes encoded = {0};

    bulk_row_append(&encoded, row);
    struct cursor in = cursor_of(encoded.base, encoded.len);
    const struct bulk_row again = bulk_row_take(&in);

    assert(line > 0 && !in.failed && in.left == 0);
    assert(bulk_row_fits(*(enum bulk_operation *)operation, &again));
    assert(bulk_is_same_wallet(row, &again) && slice_equal(row->id, again.id));
    bytes_release(&encoded);
    return 0;
}

static void read_file(struct slice bytes, enum bulk_operation operation, const char *currency)
{
    const struct bulk_file file = {operation,
                                   bytes,
                                   .currency = slice_of(currency),
                                   .find_scale = find_scale,
                                   .add_row = check_row,
                                   .context = &operation};
    struct fault fault;

    if (bulk_file_read(&file, &fault) != 0) {
        assert(fault.text[0] != '\0');
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice bytes = {(const char *)data, size};

    for (enum bulk_operation operation = 0; operation < BULK_OPERATIONS; operation++) {
        read_file(bytes, operation, operation == BULK_BONUS ? "EUR" : "");
    }
    bulk_command_valid(&(struct command){COMMAND_BULK_ROWS, .payload = bytes});
    bulk_command_valid(
        &(struct command){COMMAND_BULK_START, .id = slice_of("a"), .payload = bytes});
    return 0;
}
