/* A getaddrinfo to preload, for slow and failing DNS. It asks no name server.
 *
 * Each look-up reads the file that FLORIN_TEST_NAMES names. Its lines are "NAME ADDRESS DELAY_MS".
 * The address "-" fails after the delay, and a name that is not listed fails at once. Commas
 * separate several addresses. */
#define _GNU_SOURCE /* RTLD_NEXT */
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

constexpr int WORD_SIZE = 256;

typedef int look_up_fn(const char *, const char *, const struct addrinfo *, struct addrinfo **);

/* Sleeps for the name's delay. False if it is not listed. */
static bool find(const char *wanted, char address[static WORD_SIZE])
{
    const char *path = getenv("FLORIN_TEST_NAMES");
    FILE *file = path != NULL ? fopen(path, "re") : NULL;
    char name[WORD_SIZE], delay_ms[WORD_SIZE];
    bool found = false;

    if (file == NULL) {
        return false;
    }
    while (!found && fscanf(file, "%255s %255s %255s", name, address, delay_ms) == 3) {
        found = strcmp(name, wanted) == 0;
    }
    fclose(file);
    if (found) {
        usleep(1000 * (useconds_t)strtoul(delay_ms, NULL, 10));
    }
    return found;
}

int getaddrinfo(const char *name, const char *service, const struct addrinfo *req,
                struct addrinfo **pai)
{
    look_up_fn *real = (look_up_fn *)dlsym(RTLD_NEXT, "getaddrinfo");
    struct addrinfo numeric = req != NULL ? *req : (struct addrinfo){0};
    char address[WORD_SIZE];

    numeric.ai_flags |= AI_NUMERICHOST;
    if (name == NULL || !find(name, address)) {
        return real(name, service, &numeric, pai);
    }
    if (strcmp(address, "-") == 0) {
        return EAI_AGAIN;
    }
    int error = 0;

    /* glibc allocates each element by itself, so its freeaddrinfo takes the joined list. */
    for (char *rest = address; error == 0 && rest != NULL;) {
        error = real(strsep(&rest, ","), service, &numeric, pai);
        while (error == 0 && *pai != NULL) {
            pai = &(*pai)->ai_next;
        }
    }
    return error;
}
