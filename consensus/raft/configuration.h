/* Configurations as the log holds them: for those who must not know libraft. */
#ifndef FLORIN_CONFIGURATION_H
#define FLORIN_CONFIGURATION_H

#include "consensus/status.h"
#include "statemachine/base/report.h"

struct configuration_member {
    uint64_t id;
    const char *address;
    enum member_role role;
};

/* Appends the payload of a LOG_CHANGE entry. -1: an id or address twice, none at all. */
int configuration_encode(const struct configuration_member *members, size_t n, struct bytes *out,
                         struct fault *fault);

/* The address that a configuration from the log has for a member: false when it names none such or
 * can't be read. */
bool configuration_address(struct slice encoded, uint64_t id, char address[MEMBER_ADDRESS_MAX]);

struct configuration_voter {
    uint64_t id;
    char address[MEMBER_ADDRESS_MAX];
};

/* Returns the number of voters in a configuration from the log, or 0 if it can't be read. */
size_t configuration_voters(struct slice encoded,
                            struct configuration_voter voters[static STATUS_MEMBERS_MAX]);

/* The same for the members that do not vote. */
size_t configuration_standbys(struct slice encoded,
                              struct configuration_voter standbys[static STATUS_MEMBERS_MAX]);

#endif
