/* Looks up DNS names, and keeps each name's last good addresses; resolver.h has the contract.
 *
 * Good addresses never expire. They stay in use through every failed look-up, even if the name
 * server says that the name no longer exists. Only a successful look-up replaces them. The
 * exception is a full table: of more than NAMES_MAX names, the one looked up longest ago is
 * forgotten.
 *
 * Only resolver_get starts a look-up, and the TTL of a DNS record plays no part. For a name in
 * steady use, the call that starts a refresh still gets the old addresses. A name without an
 * address is tried at most once a second. A look-up that hangs is not replaced, so its name gets no
 * new addresses until getaddrinfo returns. */
#define _GNU_SOURCE /* pthread_attr_setsigmask_np */
#include "consensus/os/resolver.h"

#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "consensus/os/monotonic.h"
#include "statemachine/base/alloc.h"

enum {
    HOST_MAX = 254,
    NAMES_MAX = 512, /* beyond this, the name looked up longest ago is forgotten */
    RETRY_MS = 1000, /* for a name without an address */
    SLOW_MS = 1000,
    IDLE_MS = 30000, /* the addresses of a name unused for so long may well be outdated ... */
    GRACE_MS = 250,  /* ... so a healthy name server gets this long to replace them */
    STACK_BYTES = 1 << 20,
};

enum health { HEALTHY, SLOW, FAILING };

struct name {
    struct resolver *resolver;
    char host[HOST_MAX + 1]; /* constant while a look-up runs */
    struct resolved good;
    bool running;
    uint64_t started_ms, ended_ms; /* ended_ms is 0 until the first look-up has ended */
    int error;                     /* of the last look-up, from getaddrinfo */
    enum health health;
};

struct resolver {
    uint32_t refresh_ms;
    pthread_mutex_t lock; /* guards what follows */
    pthread_cond_t ended;
    struct reporter *reporter;
    unsigned holders; /* reference count: the owner and each running look-up */
    unsigned n_names;
    struct name names[NAMES_MAX];
};

static uint64_t now_ms(void)
{
    return monotonic_us() / 1000;
}

struct resolver *resolver_new(uint32_t refresh_ms, struct reporter *reporter)
{
    struct resolver *r = xcalloc(1, sizeof *r);

    r->refresh_ms = refresh_ms;
    r->reporter = reporter;
    r->holders = 1;
    pthread_mutex_init(&r->lock, NULL);
    pthread_cond_init(&r->ended, NULL);
    return r;
}

static void unlock_and_release(struct resolver *r)
{
    bool last = --r->holders == 0;

    pthread_mutex_unlock(&r->lock);
    if (last) {
        pthread_cond_destroy(&r->ended);
        pthread_mutex_destroy(&r->lock);
        free(r);
    }
}

void resolver_free(struct resolver *resolver)
{
    pthread_mutex_lock(&resolver->lock);
    resolver->reporter = NULL;
    unlock_and_release(resolver);
}

static void end_look_up(struct name *name, int error)
{
    struct reporter *reporter = name->resolver->reporter;

    name->running = false;
    name->error = error;
    name->ended_ms = now_ms();
    pthread_cond_broadcast(&name->resolver->ended);

    unsigned long long took_ms = name->ended_ms - name->started_ms;
    enum health health = error != 0 ? FAILING : took_ms >= SLOW_MS ? SLOW : HEALTHY;

    if (health == name->health) {
        return;
    }
    name->health = health;
    if (health == HEALTHY) {
        report(reporter, LEVEL_INFO, "dns", "DNS answers promptly again", "name=%s", name->host);
    } else if (health == SLOW) {
        report(reporter, LEVEL_WARN, "dns", "a DNS look-up was slow",
               "name=%s took_ms=%llu remedy=\"check the name servers in /etc/resolv.conf\"",
               name->host, took_ms);
    } else {
        report(reporter, LEVEL_WARN, "dns",
               name->good.n > 0 ? "a DNS look-up failed: using the last good address"
                                : "a DNS look-up failed",
               "name=%s why=\"%s\" remedy=\"check the name, and the name servers in "
               "/etc/resolv.conf\"",
               name->host, gai_strerror(error));
    }
}

static void *look_up(void *argument)
{
    const struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct name *name = argument;
    struct resolver *r = name->resolver;
    struct addrinfo *list;
    int error = getaddrinfo(name->host, NULL, &hints, &list);

    pthread_mutex_lock(&r->lock);
    if (error == 0) {
        struct resolved *good = &name->good;

        good->n = 0;
        for (struct addrinfo *a = list; a != NULL && good->n < RESOLVER_ADDRESSES_MAX;
             a = a->ai_next) {
            memcpy(&good->addresses[good->n++], a->ai_addr, a->ai_addrlen);
        }
        freeaddrinfo(list);
    }
    end_look_up(name, error);
    unlock_and_release(r);
    return NULL;
}

static void start_if_due(struct resolver *r, struct name *name)
{
    uint64_t due_ms = name->ended_ms + (name->good.n > 0 ? r->refresh_ms : RETRY_MS);
    pthread_attr_t attributes;
    pthread_t thread;
    sigset_t all;

    if (name->running || (name->ended_ms != 0 && now_ms() < due_ms)) {
        return;
    }
    name->running = true;
    name->started_ms = now_ms();
    sigfillset(&all);
    pthread_attr_init(&attributes);
    pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    pthread_attr_setsigmask_np(&attributes, &all);
    if (pthread_create(&thread, &attributes, look_up, name) == 0) {
        r->holders++;
    } else {
        end_look_up(name, EAI_MEMORY);
    }
    pthread_attr_destroy(&attributes);
}

/* Returns NULL if the name is new, the table is full, and every name in it has a running
 * look-up. */
static struct name *find_or_add(struct resolver *r, const char *host)
{
    struct name *place = NULL;

    for (struct name *name = r->names; name < r->names + r->n_names; name++) {
        if (strcmp(name->host, host) == 0) {
            return name;
        }
        if (!name->running && (place == NULL || name->ended_ms < place->ended_ms)) {
            place = name;
        }
    }
    if (r->n_names < NAMES_MAX) {
        place = &r->names[r->n_names++];
    }
    if (place != NULL) {
        *place = (struct name){.resolver = r};
        memcpy(place->host, host, strlen(host));
    }
    return place;
}

/* Until when the name's running look-up is worth waiting for; 0 if it is not. */
static uint64_t awaited_until_ms(const struct name *name)
{
    if (!name->running) {
        return 0;
    }
    if (name->ended_ms == 0) {
        return name->started_ms + RESOLVER_DEADLINE_MS;
    }
    bool is_recent = name->good.n > 0 && name->started_ms - name->ended_ms < IDLE_MS;

    return is_recent ? 0 : name->started_ms + GRACE_MS;
}

static enum resolver_result result_of(const struct name *name, struct resolved *found,
                                      struct fault *fault)
{
    if (name->good.n > 0) {
        *found = name->good;
        return RESOLVER_FOUND;
    }
    bool pending = now_ms() < awaited_until_ms(name);

    if (name->ended_ms != 0) {
        fault_set(fault, "the DNS look-up of %s failed: %s", name->host, gai_strerror(name->error));
    } else {
        fault_set(fault, "the DNS look-up of %s %s", name->host,
                  pending ? RESOLVER_RUNNING_TEXT : "timed out");
    }
    return pending ? RESOLVER_PENDING : RESOLVER_FAILED;
}

enum resolver_result resolver_get(struct resolver *resolver, const char *host, uint64_t wait_ms,
                                  struct resolved *found, struct fault *fault)
{
    const uint64_t limit_ms = now_ms() + wait_ms;
    enum resolver_result result = RESOLVER_FAILED;
    struct name *name;

    if (strlen(host) > HOST_MAX) {
        fault_set(fault, "a DNS name has at most %d characters", HOST_MAX);
        return RESOLVER_FAILED;
    }
    pthread_mutex_lock(&resolver->lock);
    while ((name = find_or_add(resolver, host)) != NULL) {
        start_if_due(resolver, name);
        uint64_t until_ms = awaited_until_ms(name) < limit_ms ? awaited_until_ms(name) : limit_ms;

        if (now_ms() >= until_ms) {
            result = result_of(name, found, fault);
            break;
        }
        monotonic_wait(&resolver->ended, &resolver->lock, monotonic_at_us(until_ms * 1000));
    }
    pthread_mutex_unlock(&resolver->lock);
    if (name == NULL) {
        fault_set(fault, "%d DNS look-ups are waiting for an answer", NAMES_MAX);
    }
    return result;
}
