/* The parsers of one cell of a table, on any bytes; much faster than through a whole file. */
#include <assert.h>

#include "statemachine/files/csv/table.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* An amount survives being written and read again. */
static void check_amount(const char *text, char mark)
{
    char written[NANOS_TEXT_MAX];
    nanos value, again;

    if (csv_number_parse(text, (struct csv_number_style){mark, false, .currency = slice_of("KRW")},
                         &value) == 0) {
        assert(csv_number_parse(nanos_format(value, 0, written),
                                (struct csv_number_style){.decimal_mark = '.'}, &again) == 0);
        assert(again == value);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char text[2 * CSV_NARROW_MAX] = "";
    struct csv_date date;

    memcpy(text, data, size < sizeof text ? size : sizeof text - 1);
    check_amount(text, '.');
    check_amount(text, ',');
    csv_date_is_time(text);
    for (enum csv_date_order order = CSV_DMY; order <= CSV_YMD; order++) {
        assert(csv_date_parse(text, order, &date) != 0 || date.ms > -ZONE_DAY_MS);
    }
    return 0;
}
