/* The phases in which a restored cluster returns to service (feature level 3).
 *
 * Which commands wait depends on their traffic (command_spec.h). A closed cluster refuses sessions
 * and the money of providers and gateways. Staff and gateways share the commands that end a
 * withdrawal, so for those the rule also looks at the caller's role
 * (features/reopening/rules_phase.c). In the resend phase, sessions and dry runs of that money
 * still wait. A new bet cannot be told from a resent one, and is booked too.
 *
 * A cluster that has opened cannot return to the resend phase; only another restore closes it
 * again. A plain opening is rejected while the list of rejections has an unresolved entry, or once
 * that list has overflowed. A forced opening ignores the list. */
#include "statemachine/types/reopening/phase.h"

#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/reopening/restoration.h"
#include "statemachine/types/texts.h"

enum traffic command_traffic(const struct command *c)
{
    bool by_staff = (c->type == COMMAND_WITHDRAW && c->resent) ||
                    (c->type == COMMAND_ROUND_CLOSE && c->provider.len > 0) ||
                    (c->type == COMMAND_PAYMENT && (c->payload.base[0] == PAYMENT_STAFF_ASSIGN ||
                                                    c->payload.base[0] == PAYMENT_STAFF_REFUND));

    return by_staff ? TRAFFIC_STAFF : command_spec(c->type)->traffic;
}

bool command_waits_while_closed(const struct command *c)
{
    enum traffic traffic = command_traffic(c);

    return traffic == TRAFFIC_SESSION || traffic == TRAFFIC_EXTERNAL;
}

bool phase_command_valid(const struct command *c)
{
    if (c->type == COMMAND_RESTORE) {
        return restoration_decode(c->payload, &(struct restoration){0});
    }
    return (c->payload.len == 1 || c->payload.len == OPENING_CHECKED_BYTES) &&
           (uint8_t)c->payload.base[0] < OPENINGS;
}

const char *cluster_phase_name(enum cluster_phase phase)
{
    static const char *const names[CLUSTER_PHASES] = {"open", "closed", "resend"};

    return names[phase];
}

void reopening_append(struct bytes *out, const struct reopening *r)
{
    bytes_append_u8(out, (uint8_t)r->phase);
    text_append(out, slice_of(r->cluster));
    bytes_append_u32(out, r->closings);
    bytes_append_u64(out, r->opened_seq);
    bytes_append_u64(out, r->listed);
    bytes_append_u64(out, r->waived);
    bytes_append_u32(out, r->unresolved);
    bytes_append_u8(out, r->overflowed);
}

struct reopening reopening_take(struct cursor *in)
{
    struct reopening r = {.phase = cursor_u8(in)};
    struct slice cluster = text_take_id(in);

    r.closings = cursor_u32(in);
    r.opened_seq = cursor_u64(in);
    r.listed = cursor_u64(in);
    r.waived = cursor_u64(in);
    r.unresolved = cursor_u32(in);
    r.overflowed = cursor_u8(in) != 0;
    in->failed |= r.phase >= CLUSTER_PHASES;
    if (in->failed) {
        return (struct reopening){0};
    }
    memcpy(r.cluster, cluster.base, cluster.len);
    return r;
}
