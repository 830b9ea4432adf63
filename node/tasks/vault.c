#include "node/tasks/vault_private.h"

#include <stdlib.h>
#include <sys/socket.h>

#include "consensus/os/monotonic.h"
#include "statemachine/base/alloc.h"

enum { CHECKPOINT_WAIT_S = 60 };

struct node_vault *vault_new(const struct vault_options *options)
{
    struct node_vault *v = xcalloc(1, sizeof *v);

    v->options = *options;
    v->fd = -1;
    v->options.patience_ms = options->patience_ms == 0 ? VAULT_PATIENCE_MS : options->patience_ms;
    v->options.beat_ms = options->beat_ms == 0 ? VAULT_BEAT_MS : options->beat_ms;
    pthread_mutex_init(&v->lock, NULL);
    pthread_cond_init(&v->changed, NULL);
    return v;
}

void vault_free(struct node_vault *v)
{
    pthread_cond_destroy(&v->changed);
    pthread_mutex_destroy(&v->lock);
    free(v);
}

/* ---- the loop's side ---- */

void vault_open(struct node_vault *v, struct machine *machine)
{
    pthread_mutex_lock(&v->lock);
    v->machine = machine;
    v->closing = false;
    pthread_mutex_unlock(&v->lock);
}

bool vault_close(struct node_vault *v)
{
    bool empty;

    pthread_mutex_lock(&v->lock);
    v->closing = true;
    if (v->fd >= 0) {
        shutdown(v->fd, SHUT_RDWR);
    }
    if (v->backup != NULL) {
        v->backup->scrub.stop = true;
    }
    pthread_cond_broadcast(&v->changed);
    empty = v->users == 0;
    if (empty) {
        v->machine = NULL;
    }
    pthread_mutex_unlock(&v->lock);
    return empty;
}

bool vault_wants_checkpoint(struct node_vault *v)
{
    bool wants;

    pthread_mutex_lock(&v->lock);
    wants = v->wished > v->begun;
    pthread_mutex_unlock(&v->lock);
    return wants;
}

bool vault_waits_for_checkpoint(struct node_vault *v)
{
    bool waits;

    pthread_mutex_lock(&v->lock);
    waits = v->wished > v->granted;
    pthread_mutex_unlock(&v->lock);
    return waits;
}

void vault_checkpoint_begun(struct node_vault *v, bool none)
{
    pthread_mutex_lock(&v->lock);
    v->begun = v->wished;
    if (none) {
        v->granted = v->begun;
        pthread_cond_broadcast(&v->changed);
    }
    pthread_mutex_unlock(&v->lock);
}

void vault_checkpoint_ended(struct node_vault *v)
{
    pthread_mutex_lock(&v->lock);
    v->granted = v->begun;
    pthread_cond_broadcast(&v->changed);
    pthread_mutex_unlock(&v->lock);
}

void vault_set_space(struct node_vault *v, const struct vault_space *space)
{
    pthread_mutex_lock(&v->lock);
    v->space = *space;
    pthread_cond_broadcast(&v->changed);
    pthread_mutex_unlock(&v->lock);
}

void vault_look(struct node_vault *v)
{
    uint64_t now = monotonic_us() / 1000;

    pthread_mutex_lock(&v->lock);
    /* A copy may have begun after `now`. */
    if (v->fd >= 0 && now > v->began_ms + v->options.patience_ms) {
        uint64_t beyond_ms = now - v->began_ms - v->options.patience_ms;

        if (v->bytes < beyond_ms * VAULT_RATE_MIN / 1000) {
            v->cancelled = "it was taken too slowly";
        } else if (v->space.store_bytes > v->store_bytes_max) {
            v->cancelled = "the store grew by half of its free space during the download; use a "
                           "faster connection or add space";
        }
        if (v->cancelled != NULL) {
            shutdown(v->fd, SHUT_RDWR);
        }
    }
    pthread_mutex_unlock(&v->lock);
}

/* ---- coming and going ---- */

enum vault_result vault_enter(struct node_vault *v, bool *busy, struct machine **machine)
{
    enum vault_result result = VAULT_OK;

    pthread_mutex_lock(&v->lock);
    if (v->closing || v->machine == NULL) {
        result = VAULT_AWAY;
    } else if (*busy) {
        result = VAULT_BUSY;
    } else {
        *busy = true;
        v->users++;
        *machine = v->machine;
    }
    pthread_mutex_unlock(&v->lock);
    return result;
}

void vault_leave(struct node_vault *v, bool *busy)
{
    pthread_mutex_lock(&v->lock);
    *busy = false;
    v->users--;
    pthread_mutex_unlock(&v->lock);
    v->options.wake(v->options.context); /* somebody may wait for it to be empty */
}

bool vault_asked_to_leave(struct node_vault *v)
{
    bool closing;

    pthread_mutex_lock(&v->lock);
    closing = v->closing;
    pthread_mutex_unlock(&v->lock);
    return closing;
}

enum vault_result vault_have_checkpoint(struct node_vault *v, bool *outdated, struct fault *fault)
{
    enum vault_result result = VAULT_OK;
    const struct timespec until = monotonic_in_ms(UINT64_C(1000) * CHECKPOINT_WAIT_S);
    uint64_t wish;

    pthread_mutex_lock(&v->lock);
    wish = ++v->wished;
    pthread_mutex_unlock(&v->lock);
    v->options.wake(v->options.context);
    pthread_mutex_lock(&v->lock);
    while (result == VAULT_OK && v->granted < wish && !v->space.checkpoints_blocked) {
        if (v->closing) {
            result = VAULT_AWAY;
        } else if (!monotonic_wait(&v->changed, &v->lock, until)) {
            fault_set(fault, "no checkpoint was written within %d s", CHECKPOINT_WAIT_S);
            result = VAULT_BROKEN;
        }
    }
    *outdated = v->granted < wish;
    pthread_mutex_unlock(&v->lock);
    return result;
}

/* ---- an audit ---- */

static void set_audit_percent(struct node_vault *v, unsigned percent)
{
    pthread_mutex_lock(&v->lock);
    v->audit_percent = percent;
    pthread_mutex_unlock(&v->lock);
}

struct audit_pace {
    struct node_vault *vault;
    struct work_pace pace;
};

static bool audit_may_go_on(void *context, unsigned percent)
{
    struct audit_pace *p = context;

    set_audit_percent(p->vault, percent);
    pace_yield(&p->pace);
    return !vault_asked_to_leave(p->vault);
}

static int audit_percent(void *impl)
{
    struct node_vault *v = impl;

    pthread_mutex_lock(&v->lock);
    int percent = v->auditing ? (int)v->audit_percent : -1;
    pthread_mutex_unlock(&v->lock);
    return percent;
}

static enum vault_result audit(void *impl, struct audit_report *report, struct backup_seal *seal,
                               struct fault *fault)
{
    struct node_vault *v = impl;
    struct machine *machine;
    struct machine *view;
    enum vault_result result = vault_enter(v, &v->auditing, &machine);

    if (result != VAULT_OK) {
        return result;
    }
    set_audit_percent(v, 0);
    result = vault_have_checkpoint(v, &seal->outdated, fault);
    if (result == VAULT_OK && machine_view(machine, &view, fault) != 0) {
        result = VAULT_BROKEN;
    }
    if (result == VAULT_OK) {
        struct audit_pace pace = {v, pace_begin(v->options.pressure)};

        *report = (struct audit_report){.go_on = audit_may_go_on, .context = &pace};
        randombytes_buf(report->key, sizeof report->key);
        backup_seal_of(view, seal);
        seal->node_id = v->options.node_id;
        if (machine_audit_report(view, report, fault) != 0) {
            result = vault_asked_to_leave(v) ? VAULT_AWAY : VAULT_UNSOUND;
            audit_report_release(report);
        }
        machine_close(view);
    }
    vault_leave(v, &v->auditing);
    return result;
}

static const struct backup_seal *seal_of(const struct vault_backup *b)
{
    return &b->seal;
}

void vault_bind(struct node_vault *v, const struct reports *reports, struct vault *vault)
{
    v->reports = reports;
    *vault = (struct vault){
        .impl = v,
        .backup_begin = vault_begin_backup,
        .backup_seal = seal_of,
        .backup_read = vault_read_backup,
        .backup_end = vault_end_backup,
        .audit = audit,
        .audit_percent = audit_percent,
        .digest = vault_digest,
    };
}
