#include "consensus/raft/configuration.h"

#include <raft.h>
#include <stdio.h>

#include "consensus/raft/message.h"

int configuration_encode(const struct configuration_member *members, size_t n, struct bytes *out,
                         struct fault *fault)
{
    struct raft_configuration configuration;
    struct raft_buffer buffer;
    size_t i;
    int rv = -1;

    raft_configuration_init(&configuration);
    if (n == 0) {
        return fault_set(fault, "a cluster needs at least one member");
    }
    for (i = 0; i < n; i++) {
        int error = raft_configuration_add(&configuration, members[i].id, members[i].address,
                                           (int)members[i].role);
        if (error != 0) {
            fault_set(fault, "member %llu at %s: %s", (unsigned long long)members[i].id,
                      members[i].address, raft_strerror(error));
            goto out;
        }
    }
    if (raft_configuration_encode(&configuration, &buffer) != 0) {
        fault_set(fault, "out of memory");
        goto out;
    }
    bytes_append(out, buffer.base, buffer.len);
    raft_free(buffer.base);
    rv = 0;
out:
    raft_configuration_close(&configuration);
    return rv;
}

/* After a failure there is nothing to close. */
static bool decode(struct slice encoded, struct raft_configuration *c)
{
    struct raft_buffer buffer = {(void *)(uintptr_t)encoded.base, encoded.len};

    raft_configuration_init(c);
    return message_configuration_valid(encoded.base, encoded.len) &&
           raft_configuration_decode(&buffer, c) == 0;
}

bool configuration_address(struct slice encoded, uint64_t id, char address[MEMBER_ADDRESS_MAX])
{
    struct raft_configuration c;
    bool found = false;
    unsigned i;

    if (!decode(encoded, &c)) {
        return false;
    }
    for (i = 0; i < c.n && !found; i++) {
        found = c.servers[i].id == id && strlen(c.servers[i].address) < MEMBER_ADDRESS_MAX;
        if (found) {
            snprintf(address, MEMBER_ADDRESS_MAX, "%s", c.servers[i].address);
        }
    }
    raft_configuration_close(&c);
    return found;
}

static size_t list_members(struct slice encoded, bool voting, struct configuration_voter *voters)
{
    struct raft_configuration c;
    size_t n = 0;

    if (!decode(encoded, &c)) {
        return 0;
    }
    for (unsigned i = 0; i < c.n && n < STATUS_MEMBERS_MAX; i++) {
        if ((c.servers[i].role == RAFT_VOTER) == voting) {
            voters[n].id = c.servers[i].id;
            snprintf(voters[n++].address, MEMBER_ADDRESS_MAX, "%s", c.servers[i].address);
        }
    }
    raft_configuration_close(&c);
    return n;
}

size_t configuration_voters(struct slice encoded,
                            struct configuration_voter voters[static STATUS_MEMBERS_MAX])
{
    return list_members(encoded, true, voters);
}

size_t configuration_standbys(struct slice encoded,
                              struct configuration_voter standbys[static STATUS_MEMBERS_MAX])
{
    return list_members(encoded, false, standbys);
}
