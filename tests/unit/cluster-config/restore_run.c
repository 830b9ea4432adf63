/* Builds the facts that a run of the playbook gives the planner; restore_run.h has the contract. */
#include "tests/unit/cluster-config/restore_run.h"

const char *world_host_name(const struct world *w, const struct host *h)
{
    static const char *const names[HOSTS] = {"a", "b", "c", "d", "e", "f", "g"};

    return names[h - w->hosts];
}

unsigned world_host_bit(const struct world *w, const struct host *h)
{
    return 1U << (h - w->hosts);
}

json_t *world_time_text(uint64_t time_ms)
{
    char text[ARCHIVE_TIME_BYTES];

    return json_string(archive_time(time_ms, text));
}

bool run_reaches(const struct world *w, const struct run *r, const struct host *h)
{
    return !h->is_off && !(r->hidden & world_host_bit(w, h));
}

bool run_reads(const struct world *w, const struct run *r, const struct host *h)
{
    return ((r->command.inventory | r->secrets->listed) & world_host_bit(w, h)) &&
           run_reaches(w, r, h);
}

/* The facts of restore.py. */
static json_t *describe_data(const struct world *w, const struct host *h)
{
    const struct node *node = &h->node;
    json_t *data = json_pack("{sO*}", "staged", h->staged);

    if (node->exists) {
        json_object_set_new(data, "generation", json_integer(node->generation));
        json_object_set_new(data, "lost_end", json_boolean(node->damage == DAMAGE_LOST_END));
    }
    if (node->exists && !h->runs && node->damage != DAMAGE_UNREADABLE) {
        json_object_set_new(data, "clock", world_time_text(node->clock_ms));
    }
    if (h->archive.index != 0) {
        json_object_set_new(data, "archived",
                            json_pack("{s{ss sI}}", "home", "history",
                                      w->histories[h->archive.history].base.history, "index",
                                      h->archive.index));
    }
    return data;
}

static json_t *describe(const struct world *w, const struct run *r, const struct host *h)
{
    const struct node *node = &h->node;
    json_t *host = json_pack("{ss ss* ss sb sb}", "name", world_host_name(w, h), "shard",
                             r->command.inventory & world_host_bit(w, h) ? "home" : NULL, "site",
                             "main", "fenced", (r->command.fenced & world_host_bit(w, h)) != 0,
                             "remembered", (r->secrets->listed & world_host_bit(w, h)) != 0);

    if (run_reaches(w, r, h)) {
        json_object_set_new(host, "facts",
                            json_pack("{ss ss ss sI sb sb sO*}", "cluster_id", "c", "secret", "s",
                                      "box", "b", "node_id", h->configured_id, "data", node->exists,
                                      "active", h->runs, "restore", h->record));
        json_object_set_new(host, "data", describe_data(w, h));
    }
    return host;
}

json_t *run_facts(struct world *w, const struct run *r, const char *step)
{
    const struct restore_command *c = &r->command;
    json_t *hosts = json_array(), *views = json_array();

    each_host(w)
    {
        if ((c->inventory | r->secrets->listed) & world_host_bit(w, h)) {
            json_array_append_new(hosts, describe(w, r, h));
        }
        if ((c->inventory & world_host_bit(w, h)) && h->runs && run_reaches(w, r, h)) {
            const bool leads = world_serving(w, h->node.generation) != NULL;

            json_array_append_new(views, json_pack("{sI ss ss}", "generation", h->node.generation,
                                                   "state", leads ? "leader" : "candidate", "phase",
                                                   cluster_phase_name(h->node.phase)));
        }
    }
    json_t *request = json_pack("{ss so si}", "site", "main", "time",
                                c->time_ms != 0 ? world_time_text(c->time_ms) : json_string(""),
                                "history", c->history);

    return json_pack("{so s{ss sb} s{s{ss ss sb sI so}} s{ss sI sO* sO* sO* so}}", "hosts", hosts,
                     "workstation", "box", "b", "operator_key", true, "shards", "home",
                     "cluster_id", "c", "secret", "s", "authority", true, "highest_issued",
                     r->secrets->highest_issued, "views", views, "restore", "step", step, "over",
                     c->over, "point", r->point, "planned_remote", r->planned_remote, "remote",
                     r->remote, "request", request);
}
