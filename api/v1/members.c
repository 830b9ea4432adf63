/* Who belongs to the cluster and who leads it: what operators change. Each call asks for a state of
 * things, so it may be made again. */
#include <stdio.h>

#include "api/v1/audit.h"
#include "api/request/fields.h"
#include "api/v1/handlers.h"
#include "api/request/parameters.h"
#include "api/v1/render.h"
#include "consensus/os/system_clock.h"

static int record_change(struct exchange *x, const struct member_change *change)
{
    static const char *const calls[] = {[MEMBER_ADD] = "member_add",
                                        [MEMBER_PROMOTE] = "member_promote",
                                        [MEMBER_DEMOTE] = "member_demote",
                                        [MEMBER_REMOVE] = "member_remove"};
    char id[24];
    char note[MEMBER_ADDRESS_MAX + 16] = "";

    snprintf(id, sizeof id, "%llu", (unsigned long long)change->id);
    if (change->op == MEMBER_ADD) {
        snprintf(note, sizeof note, "address=%s", change->address);
    }
    return audit_record(x, calls[change->op], slice_of(id), slice_of(note));
}

/* Hands the change in, once it is recorded. 0, or -1 and the problem. */
static int change_members(struct exchange *x, const struct member_change *change)
{
    struct ticket *t = ticket_new(TICKET_MEMBER);
    struct member_change checked;
    struct fault fault;
    int result = -1;

    member_change_encode(change, &t->in);
    ticket_name(t, x->request_id);
    if (member_change_decode((struct slice){(const char *)t->in.base, t->in.len}, &checked,
                             &fault) != 0) {
        problem_set(&x->problem, PROBLEM_MALFORMED, "%s", fault.text);
    } else if (record_change(x, &checked) == 0) {
        result = ask_submit(x->api->gate, t, x->timeout_ms, &x->problem);
    }
    ticket_release(t);
    return result;
}

struct add_request {
    uint64_t id;
    struct slice address;
};

int handle_member_add(struct exchange *x)
{
    static const struct field fields[] = {
        {"id", FIELD_NODE, offsetof(struct add_request, id), true},
        {"address", FIELD_TOKEN, offsetof(struct add_request, address), true},
    };
    struct add_request request = {0};
    struct member_change change = {.op = MEMBER_ADD};

    if (fields_read(x->tree.root, fields, 2, &request, &x->problem) != 0) {
        return -1;
    }
    /* Only a restore marks a node as a drill, so a new one would call the production shards. */
    if (x->api->restoration.drill) {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT,
                           "A drill copy takes no new members. Restore every node with --drill.");
    }
    if (time_has_dev_offset()) {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT,
                           "A node of florin-dev takes no new members. For several nodes, use "
                           "`make up` or install a cluster.");
    }
    if (request.address.len >= sizeof change.address) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "address: at most %zu characters",
                           sizeof change.address - 1);
    }
    change.id = request.id;
    memcpy(change.address, request.address.base, request.address.len);
    if (change_members(x, &change) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_put_u64(&x->w, "id", change.id);
    writer_put_string(&x->w, "address", change.address);
    writer_close_map(&x->w);
    return 0;
}

/* Changes the member that the path names; 0 with the answer's map open and its id in it. */
static int change_named(struct exchange *x, enum member_op op)
{
    const char *text = x->ids[0];
    struct member_change change = {.op = op};

    /* What could be added can be removed: the same numbers as of FIELD_NODE. */
    if (slice_number(slice_of(text), &change.id) != 0 || change.id < 1 || change.id > INT64_MAX) {
        return problem_set(&x->problem, PROBLEM_BAD_ID, "A node id must be a positive integer.");
    }
    if (change_members(x, &change) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_put_u64(&x->w, "id", change.id);
    return 0;
}

int handle_member_promote(struct exchange *x)
{
    if (change_named(x, MEMBER_PROMOTE) != 0) {
        return -1;
    }
    writer_put_string(&x->w, "role", "voter");
    writer_close_map(&x->w);
    return 0;
}

int handle_member_demote(struct exchange *x)
{
    if (change_named(x, MEMBER_DEMOTE) != 0) {
        return -1;
    }
    writer_put_string(&x->w, "role", "standby");
    writer_close_map(&x->w);
    return 0;
}

int handle_member_remove(struct exchange *x)
{
    if (change_named(x, MEMBER_REMOVE) != 0) {
        return -1;
    }
    writer_put_bool(&x->w, "removed", true);
    writer_close_map(&x->w);
    return 0;
}

int handle_transfer(struct exchange *x)
{
    static const struct field fields[] = {{"to", FIELD_NODE, 0, false}};
    struct ticket *t, *event;
    struct gate_view view;
    uint64_t to = 0;
    char id[24];
    int result;

    if (x->tree.root != NULL && fields_read(x->tree.root, fields, 1, &to, &x->problem) != 0) {
        return -1;
    }
    snprintf(id, sizeof id, "%llu", (unsigned long long)to);
    if (audit_begin(x, "transfer", slice_of(to == 0 ? "" : id), &event) != 0) {
        return -1;
    }
    t = ticket_new(TICKET_TRANSFER);
    t->target = to;
    ticket_name(t, x->request_id);
    result = ask_submit(x->api->gate, t, x->timeout_ms, &x->problem);
    ticket_release(t);
    /* This node may still follow the old leader. Once a command has been answered, it knows the new
     * one. */
    bool answered = audit_confirm(x, "transfer", event);

    if (result != 0) {
        return -1;
    }
    gate_view(x->api->gate, &view);
    const uint64_t leader = answered ? view.leader_id : 0;

    if (to != 0 && leader != 0 && leader != to) {
        return problem_set(&x->problem, PROBLEM_TRANSFER_REFUSED,
                           "The transfer began, but node %llu leads now. The target has lost the "
                           "election or has handed over again; see its log.",
                           (unsigned long long)leader);
    }
    writer_open_map(&x->w);
    render_put_nonzero(&x->w, "leader", leader);
    writer_close_map(&x->w);
    return 0;
}
