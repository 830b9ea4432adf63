/* Chooses which of its many cases a test of damage tries. It takes about one in $ONE_IN (8), and
 * $SEED (1) decides which. `make damage-test` sets ONE_IN=1, which takes every case. */
#ifndef FLORIN_SAMPLE_H
#define FLORIN_SAMPLE_H

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

/* Ends the program if the variable is set to anything but a positive number. */
static inline uint64_t sample_setting(const char *name, uint64_t usual)
{
    const char *text = getenv(name);
    long long value;
    char *end;

    if (text == NULL || *text == '\0') {
        return usual;
    }
    value = strtoll(text, &end, 10);
    if (value <= 0 || *end != '\0') {
        fprintf(stderr, "%s must be a positive number, not '%s'\n", name, text);
        exit(2);
    }
    return (uint64_t)value;
}

/* The number is hashed, because tests derive a case's kind from it, such as the bit to flip. The
 * seeds from 1 to ONE_IN together take each case once. */
static inline bool is_sampled(uint64_t case_number)
{
    const uint64_t hash = (case_number * UINT64_C(0x9e3779b97f4a7c15)) >> 32;

    return (hash + sample_setting("SEED", 1)) % sample_setting("ONE_IN", 8) == 0;
}

#endif
