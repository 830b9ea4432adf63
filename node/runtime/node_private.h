/* The node's inside, shared by node.c (open, run, close) and node_loop.c (what the loop does). */
#ifndef FLORIN_NODE_PRIVATE_H
#define FLORIN_NODE_PRIVATE_H

#include <uv.h>

#include "api/server.h"
#include "consensus/membership/births.h"
#include "consensus/snapshot/copy.h"
#include "consensus/peer/peer.h"
#include "consensus/replica/replica.h"
#include "consensus/log/writer.h"
#include "node/datadir/lineage.h"
#include "node/tasks/bonus_timer.h"
#include "node/tasks/checkpointer.h"
#include "node/tasks/disk_watch.h"
#include "node/tasks/genesis.h"
#include "node/tasks/initial_level.h"
#include "node/tasks/peer_calls.h"
#include "node/tasks/phase_keeper.h"
#include "node/tasks/log_server.h"
#include "node/tasks/scrubber.h"
#include "node/runtime/install.h"
#include "node/runtime/certificates.h"
#include "node/runtime/loop_watch.h"
#include "node/runtime/quorum_watch.h"
#include "node/runtime/recall.h"
#include "node/os/clocks.h"
#include "node/os/removal.h"
#include "node/reporting/read_model.h"
#include "node/runtime/binding.h"
#include "node/runtime/node.h"
#include "node/runtime/room.h"
#include "node/runtime/succession.h"
#include "node/runtime/install_source.h"
#include "node/os/short_timer.h"
#include "node/os/supervisor.h"
#include "node/reconcile/reconcile.h"
#include "node/tasks/vault.h"
#include "node/tasks/verifier.h"

enum node_phase { PHASE_RUNNING, PHASE_DRAINING, PHASE_ENDED };

struct node {
    struct florin_config config;
    struct reporter *reporter;
    enum node_phase phase;
    int result; /* of node_run */

    struct lineage lineage;
    char cluster_name[SHORT_ID_MAX + 1]; /* cluster_id with the generation */
    bool empty;                          /* it was formatted to join, and no peer has spoken yet */

    uv_loop_t loop;
    uv_async_t wake;             /* tickets wait, the log or a checkpoint is written */
    uv_timer_t timer;            /* when the replica wants to be called next */
    struct short_timer gathered; /* ... with what waits for company */
    uv_check_t after_poll;       /* one pump for all that one turn of the loop brought */
    uv_signal_t sigterm, sigint, sighup;
    uv_work_t pool_start;
    bool pump_wanted;

    struct pressure pressure; /* background work yields to it */
    struct disk disk;
    struct log *log;
    struct writer *writer;
    struct disk_watch disk_watch;
    struct machine *machine;
    struct prefetch *prefetch; /* what its commands will need */
    struct binding binding;
    struct gate *gate;
    struct peer_links *links;
    struct births *births; /* who of those is who it was */
    struct replica *replica;
    struct api_server *api;
    struct genesis genesis;
    struct initial_level initial_level;
    struct phase_keeper keeper;
    struct bonus_timer bonus_timer;
    struct supervisor supervisor;

    struct checkpointer *checkpointer;
    uint8_t checkpoint_head[MACHINE_CHECK_BYTES]; /* chain head when the set was frozen */
    uint64_t checkpoint_due_ms;
    uint64_t checkpoints, checkpoint_last_us, checkpoint_total_us;

    struct node_vault *vault; /* lets workers look at the machine */
    struct log_server *log_server;
    struct peer_calls *peer_calls;
    struct reconciler reconciler;
    struct read_model *reports; /* NULL: turned off */
    struct room room;
    struct quorum_watch quorum;
    struct loop_watch loop_watch;
    struct recall recall;
    struct scrubber scrubber;
    struct verifier verifier;

    struct copy *copy;   /* of the state, from or to a peer */
    struct errand scrub; /* reads a copy that has come */
    bool install_ready;  /* it is whole; exchange the states when nobody uses the old one */
    uint64_t install_index;
    uint64_t install_peer; /* whom the copy is from */
    struct copy_total install_total;
    _Atomic uint64_t install_checked_bytes;
    uint64_t install_read_ms; /* when reading all of it began */
    bool install_waits;       /* it is to be asked for when its source says so */
    struct removal removal;   /* of a state that is not needed any more */
    struct install_source install_source;
    struct bytes install_manifest;
    char install_folder[CONFIG_PATH_MAX + 32];

    struct certificates certificates;
    uint64_t drain_until_ms;
    uint64_t wind_down_until_ms; /* not 0: a signal has asked the node to stop */
};

/* node_shared.c: a machine on the LMDB in `folder`. */
int node_open_machine_in(struct node *n, const char *folder, struct machine **machine,
                         struct fault *fault);

/* node_shared.c: the scrubber and the verifier of n->machine, once it is open. */
void node_open_checks(struct node *n);

/* node_shared.c: blocks the loop for a last checkpoint. Returns 0, STORE_NO_ROOM or -1. */
int node_checkpoint_now(struct node *n, struct fault *fault);

/* node_shared.c: exits because the leader lacks committed entries. A reboot restarts the node,
 * which then knows only checkpointed entries to be committed, so a checkpoint comes first. */
[[noreturn]] void node_stop_with_proof(struct node *n, const struct fault *proof);

void node_wake(void *node); /* node_shared.c: any thread */

/* node_shared.c: the files that the config names for TLS between nodes; false: none. */
bool node_tls_files(const struct florin_config *config, struct tls_files *files);

/* node_shared.c: and for HTTPS. */
struct https_files node_https_files(const struct florin_config *config);

/* node_loop.c */
int node_loop_start(struct node *n, struct fault *fault);
void node_schedule_checkpoint(struct node *n); /* the next one that is due by time */
void node_end_now(struct node *n, int result); /* waits for nothing that is under way */
void node_on_frame(void *node, uint64_t peer, enum frame_kind kind, struct slice frame);
void node_on_link(void *node, uint64_t peer, bool up);
void node_on_anew(void *node, uint64_t peer);
void node_more_status(void *node, struct cluster_status *status);

#endif
