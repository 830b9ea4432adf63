/* What config.c knows of a key, and how a key's value is read (config_key.c). */
#ifndef FLORIN_CONFIG_KEY_H
#define FLORIN_CONFIG_KEY_H

#include "cluster-config/config/config.h"

enum config_kind {
    KIND_NAME,          /* char[CONFIG_NAME_MAX + 1] of the id alphabet */
    KIND_TEXT,          /* char[CONFIG_TEXT_MAX + 1] of printable UTF-8 */
    KIND_PATH,          /* char[CONFIG_PATH_MAX] */
    KIND_ADDRESS,       /* char[CONFIG_ADDRESS_MAX] */
    KIND_NUMBER,        /* uint64_t */
    KIND_NUMBER_32,     /* uint32_t */
    KIND_COUNT_OR_AUTO, /* the same; "auto" is 0 */
    KIND_SIZE,          /* uint64_t bytes */
    KIND_SIZE_OR_AUTO,  /* the same; "auto" is 0 */
    KIND_DURATION,      /* uint32_t ms */
    KIND_LEVEL,         /* enum level */
    KIND_FLAG,          /* bool */
    KIND_PROXIES,       /* the list of http_trusted_proxies */
    KIND_URL,           /* char[CONFIG_URL_MAX] */
    KIND_MEMBER,        /* this and the next may be repeated */
    KIND_PATHS,         /* char[max][CONFIG_PATH_MAX] */
};

struct config_key {
    const char *name;
    enum config_kind kind;
    size_t offset;
    uint64_t min, max;
    const char *fallback; /* NULL: must be given; "": may be left out */
};

struct config_parser {
    const char *name;
    const char *folder;
    unsigned line;  /* 0 while defaults are filled in */
    unsigned *seen; /* the line of each key's first mention */
    struct florin_config *config;
    struct fault *fault;
};

/* What a message shows of a stranger's text: short, printable. */
const char *config_shown(struct slice text, char out[static 48]);

/* Says what the key wants, in words that can be typed. */
void config_expectation(const struct config_key *k, char out[static 160]);

/* Reads the value into its place in p->config: 0, or -1 with the fault. */
int config_store(struct config_parser *p, const struct config_key *k, struct slice value);

#endif
