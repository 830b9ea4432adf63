#include "node/runtime/certificates.h"

#include <sys/stat.h>

#include "consensus/os/system_clock.h"
#include "node/runtime/node_private.h"

enum { DAY_S = 86400, SAY_FROM_S = 30 * DAY_S, POLL_MS = 1000, RETRY_MS = 60000 };

static int64_t links_left_s(const struct node *n)
{
    return peer_links_end_s(n->links) - (int64_t)(time_real_ms() / 1000);
}

static void look_at_links(struct node *n)
{
    int64_t left_s = links_left_s(n);

    if (left_s >= SAY_FROM_S) {
        return;
    }
    report(n->reporter, left_s > 0 ? LEVEL_WARN : LEVEL_ERROR, "node",
           left_s > 0
               ? "the peer certificate expires soon: other nodes will then reject new connections"
               : "the peer certificate has expired: other nodes reject new connections",
           "file=\"%s\" days_left=%lld remedy=\"florinctl pki renew DIR node-%llu, then copy both "
           "files to this node; see docs/operating/tls.md\"",
           n->config.peer_certificate_file, (long long)(left_s / DAY_S),
           (unsigned long long)n->config.node_id);
}

static void look_at_https(struct node *n)
{
    int64_t left_s = api_server_valid_s(n->api);

    if (left_s >= SAY_FROM_S) {
        return;
    }
    report(n->reporter, left_s > 0 ? LEVEL_WARN : LEVEL_ERROR, "node",
           left_s > 0 ? "the HTTPS certificate expires soon: clients will then reject this node"
                      : "the HTTPS certificate has expired: clients reject this node",
           "file=\"%s\" days_left=%lld remedy=\"install a new certificate and key; "
           "see docs/operating/tls.md\"",
           n->config.https_certificate_file, (long long)(left_s / DAY_S));
}

/* stat follows symbolic links, which is how Kubernetes and certbot replace a file. */
static uint64_t stamp_files(const struct florin_config *c)
{
    const char *const paths[] = {c->peer_certificate_file, c->peer_key_file, c->peer_authority_file,
                                 c->https_certificate_file, c->https_key_file};
    const uint64_t prime = 1099511628211;
    uint64_t stamp = 0;

    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        struct stat st;

        if (paths[i][0] != '\0' && stat(paths[i], &st) == 0) {
            stamp = (stamp ^ st.st_ino) * prime;
            stamp = (stamp ^ (uint64_t)st.st_size) * prime;
            stamp = (stamp ^ (uint64_t)st.st_ctim.tv_sec) * prime;
            stamp = (stamp ^ (uint64_t)st.st_ctim.tv_nsec) * prime;
        }
    }
    return stamp;
}

void certificates_init(struct node *n)
{
    n->certificates.loaded_stamp = stamp_files(&n->config);
}

/* A certificate and its key arrive one after the other, so two polls must agree. A failed reload is
 * retried, because a certificate from an issuer whose clock is ahead becomes valid later. */
static void poll_files(struct node *n, uint64_t now)
{
    struct certificates *c = &n->certificates;
    uint64_t stamp = stamp_files(&n->config);
    bool retry = c->retry_at_ms != 0 && now >= c->retry_at_ms;

    if (stamp == c->polled_stamp && (stamp != c->loaded_stamp || retry)) {
        certificates_reload(n);
    }
    c->polled_stamp = stamp;
    c->poll_at_ms = now + POLL_MS;
}

void certificates_look(struct node *n)
{
    uint64_t now = node_now_ms(n);

    if (now >= n->certificates.poll_at_ms && n->phase == PHASE_RUNNING) {
        poll_files(n, now);
    }
    if (now < n->certificates.expiry_at_ms) {
        return;
    }
    n->certificates.expiry_at_ms = now + (uint64_t)DAY_S * 1000;
    if (peer_links_end_s(n->links) != 0) {
        look_at_links(n);
    }
    if (n->config.https_listen[0] != '\0') {
        look_at_https(n);
    }
}

static void reload_links(struct node *n, const struct tls_files *files)
{
    struct fault fault;

    if (peer_links_reload(n->links, files, &fault) != 0) {
        report(n->reporter, LEVEL_ERROR, "node",
               "cannot reload the peer certificates: the old ones stay in use",
               "why=\"%s\" remedy=\"correct the files\"", fault.text);
        n->certificates.retry_at_ms = node_now_ms(n) + RETRY_MS;
    } else {
        report(n->reporter, LEVEL_INFO, "node", "the certificates were read again",
               "days_left=%lld", (long long)(links_left_s(n) / DAY_S));
        n->certificates.expiry_at_ms = 0;
    }
}

static void reload_https(struct node *n)
{
    struct https_files files = node_https_files(&n->config);
    struct fault fault;

    if (api_server_reload(n->api, &files, &fault) != 0) {
        report(n->reporter, LEVEL_ERROR, "node",
               "cannot reload the HTTPS certificate: the old one stays in use",
               "why=\"%s\" remedy=\"correct the files\"", fault.text);
        n->certificates.retry_at_ms = node_now_ms(n) + RETRY_MS;
    } else {
        report(n->reporter, LEVEL_INFO, "node", "the certificate of HTTPS was read again",
               "days_left=%lld", (long long)(api_server_valid_s(n->api) / DAY_S));
        n->certificates.expiry_at_ms = 0;
    }
}

void certificates_reload(struct node *n)
{
    bool https = n->config.https_listen[0] != '\0';
    struct tls_files files;
    bool links = node_tls_files(&n->config, &files);

    n->certificates.loaded_stamp = stamp_files(&n->config);
    n->certificates.retry_at_ms = 0;
    if (!links && !https) {
        report(n->reporter, LEVEL_INFO, "node", "nothing to read again: there is no TLS", "%s", "");
    }
    if (links) {
        reload_links(n, &files);
    }
    if (https) {
        reload_https(n);
    }
}
