/* Enforces a principal's policy after authentication; access.h has the contract.
 *
 * A request is checked in this order: whether its principal is disabled, its address, and then
 * its rate. So requests from a foreign address cannot use up the rate of the real sender. The
 * allow-list fails closed: if it has any entry, an address that is unknown or unreadable is
 * refused.
 *
 * Each node counts only the requests that it admits, so that the limit needs no call to another
 * node. With a limit of 100 a second, three nodes can together admit 300. Each of a principal's
 * keys has a count of its own, and so has its dialect. A second's worth of requests may come at
 * once. */
#include "api/auth/access.h"

constexpr int SECOND_NS = 1000000000;

void access_init(struct access *access, bool disabled, const struct policy *policy)
{
    *access = (struct access){.disabled = disabled,
                              .rate_per_s = policy->rate_per_s,
                              .restricted = policy->n_ip_allow > 0};
    for (size_t i = 0; i < policy->n_ip_allow; i++) {
        /* An entry that this version cannot parse admits no address. */
        if (network_parse(policy->ip_allow[i], &access->allowed[access->n_allowed]) == 0) {
            access->n_allowed++;
        }
    }
}

static bool is_listed(const struct access *access, const char *address)
{
    uint8_t from[ADDRESS_BYTES];

    if (address == NULL || address_parse(slice_of(address), from) != 0) {
        return false;
    }
    for (size_t i = 0; i < access->n_allowed; i++) {
        if (network_holds(&access->allowed[i], from)) {
            return true;
        }
    }
    return false;
}

int access_check(const struct access *access, const char *principal, const char *address,
                 struct limiter *limiter, const char *bucket, struct problem *problem)
{
    if (access->disabled) {
        problem_set(problem, PROBLEM_FORBIDDEN, "%s is disabled. Ask the operator to enable it.",
                    principal);
        problem->disabled = true;
        return -1;
    }
    if (access->restricted && !is_listed(access, address)) {
        return problem_set(problem, PROBLEM_FORBIDDEN,
                           "The ip_allow policy of %s does not include the address %s. Ask the "
                           "operator to add it.",
                           principal, address == NULL ? "of this request" : address);
    }
    if (access->rate_per_s > 0) {
        struct limiter_rule rule = {access->rate_per_s, SECOND_NS / (int64_t)access->rate_per_s};
        unsigned retry_after_s;

        if (!limiter_take(limiter, slice_of(bucket), rule, limiter_now_ns(), &retry_after_s)) {
            problem_set(
                problem, PROBLEM_RATE_LIMITED,
                "This key is limited to %u requests per second. Wait for the time in Retry-After.",
                access->rate_per_s);
            problem->retry_after_s = retry_after_s;
            return -1;
        }
    }
    return 0;
}
