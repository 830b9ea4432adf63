#include "tests/fuzz/dialect_rig.h"

extern const struct dialect qtech_dialect;

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    return fuzz_dialect(&qtech_dialect, data, size);
}
