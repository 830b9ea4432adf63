/* The HTTP server of one node: CivetWeb, and a relay for HTTPS and IPv6.
 *
 * A worker thread serves one connection at a time and blocks on the submission queue; nothing here
 * knows Raft. See docs/internals/http.md. */
#ifndef FLORIN_SERVER_H
#define FLORIN_SERVER_H

#include <stddef.h>
#include <stdint.h>

#include "api/metrics/metrics.h"
#include "consensus/submit.h"
#include "api/tls/https.h"
#include "api/backend/peer_rpc.h"
#include "api/backend/log_feed.h"
#include "api/backend/phase_view.h"
#include "api/backend/keyring.h"
#include "api/backend/vault.h"
#include "statemachine/base/report.h"
#include "statemachine/types/reopening/restoration.h"

struct api_server_options {
    const char *listen;       /* "127.0.0.1:8080", "[::1]:8080"; port 0: any free one */
    const char *https_listen; /* the same for HTTPS; NULL: none */
    struct https_files https_files;
    unsigned num_threads;       /* 0: 512 */
    uint64_t spare_descriptors; /* beyond api_server_descriptors_max; for delayed responses */
    /* To send a whole request, to take an answer, for a TLS handshake. 0: 10,000 */
    unsigned request_timeout_ms;
    unsigned keep_alive_timeout_ms; /* how long an idle connection stays. 0: 60,000 */
    unsigned deadline_ms;           /* how long a call may wait for the ledger. 0: 5,000 */
    unsigned slow_request_ms;       /* a slower one has a line in the log. 0: 500 */
    /* Numeric addresses of proxies whose X-Forwarded-For is believed; copied. */
    const char *const *trusted_proxies;
    unsigned n_trusted_proxies;
    struct gate *gate;              /* borrowed until stop */
    const char *cluster_id;         /* copied. NULL: no sharding */
    const char *advertise_url;      /* copied. NULL or empty: that of the listeners */
    const char *operator_name;      /* borrowed until stop. NULL: none */
    const char *sso_file;           /* borrowed until stop. NULL: single sign-on is off */
    const char *launch_ca_file;     /* borrowed until stop. NULL: the system's authorities */
    const struct keyring *keyring;  /* copied. NULL or empty: bearer keys only */
    struct restoration restoration; /* of this data directory; all zero: it was not restored */
    struct phase_view *phase;       /* borrowed. NULL: always open */
    struct reconciler *reconciler;  /* borrowed. NULL: no reconciliation */
    const struct reports *reports;  /* borrowed. NULL: reports are turned off */
    const struct vault *vault;      /* copied. NULL: no backups and no audits */
    struct log_feed log_feed;       /* all NULL: the log is not served */
    struct sync_watch sync_watch;   /* all NULL: the main loop is asked */
    struct peer_rpc peer_rpc;       /* all NULL: no other member answers */
    struct reporter *reporter;      /* borrowed until stop; or NULL */
};

struct api_server;

/* How many descriptors a server may hold open at once. `relays` counts its HTTPS and IPv6
 * listeners. */
unsigned api_server_descriptors_max(unsigned num_threads, unsigned relays);

/* Listens and serves when it returns 0. On -1 *server is NULL and the fault says why. If threads
 * were lacking, those that started remain, and the process must exit. */
int api_server_start(struct api_server **server, const struct api_server_options *options,
                     struct fault *fault);

/* The port it listens on. Any thread. */
unsigned api_server_port(const struct api_server *server);

/* The port of HTTPS. Any thread. */
unsigned api_server_https_port(const struct api_server *server);

/* Reads HTTPS' certificate and key again: 0, or -1 with the fault, and the old ones stay. Not
 * without HTTPS. Any thread, one at a time. */
int api_server_reload(struct api_server *server, const struct https_files *files,
                      struct fault *fault);

/* Seconds until HTTPS' certificate ends; negative: it has. Not without HTTPS. Any thread. */
int64_t api_server_valid_s(const struct api_server *server);

/* Appends the reply to another member's question (api/backend/peer_rpc.h). Any thread. */
void api_server_reply(const struct api_server *server, struct slice question, struct bytes *out);

/* Valid until the server is stopped. */
const struct api *api_server_api(const struct api_server *server);
struct metrics *api_server_metrics(const struct api_server *server);

/* Refuses new calls to game providers, and aborts those that take over a second more. True once
 * none is left. Does not block: call it until then, before closing the gate. NULL is fine. */
bool api_server_wind_down(struct api_server *server);

/* Answers 503 to what comes in from now on, waits for the answers under way (as long as their
 * calls may take: close the gate first, then that is no time), stops all threads and frees the
 * server. NULL is fine. Not from a worker. */
void api_server_stop(struct api_server *server);

#endif
