/* Keeps the C library's costly set-up from one input to the next. The linker puts these functions
 * in front of the library's in each libFuzzer program.
 *
 * A CSV reader compiles several regular expressions for each column, and the library loads and
 * unloads a shared object for each encoding that the reader tries. That is nothing for one file,
 * but under the sanitizers it would take most of a fuzzer's time. */
#include <assert.h>
#include <iconv.h>
#include <regex.h>
#include <stdint.h>
#include <string.h>

enum { PATTERNS_MAX = 64, ENCODINGS_MAX = 64 };

int real_regcomp(regex_t *regex, const char *pattern, int flags) __asm__("__real_regcomp");
int cached_regcomp(regex_t *regex, const char *pattern, int flags) __asm__("__wrap_regcomp");
void cached_regfree(regex_t *regex) __asm__("__wrap_regfree");
iconv_t real_iconv_open(const char *to, const char *from) __asm__("__real_iconv_open");
iconv_t cached_iconv_open(const char *to, const char *from) __asm__("__wrap_iconv_open");

/* Florin has few patterns, and compiles all with the same flags. */
int cached_regcomp(regex_t *regex, const char *pattern, int flags)
{
    static struct {
        char *pattern;
        regex_t compiled;
        int error;
    } known[PATTERNS_MAX];
    size_t i = 0;

    while (known[i].pattern != NULL && strcmp(known[i].pattern, pattern) != 0) {
        i++;
        assert(i < PATTERNS_MAX);
    }
    if (known[i].pattern == NULL) {
        known[i].pattern = strdup(pattern);
        known[i].error = real_regcomp(&known[i].compiled, pattern, flags);
    }
    *regex = known[i].compiled;
    return known[i].error;
}

void cached_regfree(regex_t *regex)
{
    (void)regex;
}

/* One converter of each encoding stays open, which keeps its shared object loaded. */
iconv_t cached_iconv_open(const char *to, const char *from)
{
    static struct {
        char *name;
        iconv_t kept;
    } known[ENCODINGS_MAX];
    iconv_t converter = real_iconv_open(to, from);

    for (size_t i = 0; (intptr_t)converter != -1 && i < ENCODINGS_MAX; i++) {
        if (known[i].name == NULL) {
            known[i].name = strdup(from);
            known[i].kept = real_iconv_open(to, from);
        }
        if (strcmp(known[i].name, from) == 0) {
            break;
        }
    }
    return converter;
}
