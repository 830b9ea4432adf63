/* Whether `recover --lead` finds running voters whose names have several addresses. */
#include <netdb.h>
#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>

#include "node/datadir/old_voters.h"

constexpr int VOTERS = 3;

/* Stands in for the resolver. Each letter of a name is one address on the loopback interface: `y`
 * accepts connections, and any other letter refuses them. The test owns both ports. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *req,
                struct addrinfo **pai)
{
    struct sockaddr *accepting = mock_ptr_type(struct sockaddr *);
    struct sockaddr *refusing = mock_ptr_type(struct sockaddr *);
    const size_t n = strlen(name);
    struct addrinfo *list = calloc(n, sizeof *list);

    (void)service, (void)req;
    for (size_t i = 0; i < n; i++) {
        list[i] = (struct addrinfo){.ai_family = AF_INET,
                                    .ai_addr = name[i] == 'y' ? accepting : refusing,
                                    .ai_addrlen = sizeof(struct sockaddr_in),
                                    .ai_next = i + 1 < n ? &list[i + 1] : NULL};
    }
    *pai = list;
    return 0;
}

void freeaddrinfo(struct addrinfo *ai)
{
    free(ai);
}

static int bind_any_port(struct sockaddr_in *address)
{
    socklen_t len = sizeof *address;
    int fd = socket(AF_INET, SOCK_STREAM, 0);

    *address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    assert_int_equal(bind(fd, (struct sockaddr *)address, len), 0);
    assert_int_equal(getsockname(fd, (struct sockaddr *)address, &len), 0);
    return fd;
}

static int check(const char *first, const char *second, const char *third, struct fault *fault)
{
    const struct configuration_member voters[VOTERS] = {
        {1, first, MEMBER_VOTER}, {2, second, MEMBER_VOTER}, {3, third, MEMBER_VOTER}};
    struct sockaddr_in accepting, refusing;
    int listener = bind_any_port(&accepting), unused = bind_any_port(&refusing);
    struct survivor survivor = {0};

    assert_int_equal(listen(listener, SOMAXCONN), 0);
    assert_int_equal(configuration_encode(voters, VOTERS, &survivor.members, fault), 0);
    for (int i = 0; i < VOTERS; i++) {
        will_return(getaddrinfo, &accepting);
        will_return(getaddrinfo, &refusing);
    }
    int rc = old_voters_check_stopped(&survivor, fault);

    bytes_release(&survivor.members);
    close(listener);
    close(unused);
    return rc;
}

static void a_voter_runs_if_any_of_its_addresses_accepts(void **state)
{
    struct fault fault;

    (void)state;
    assert_int_equal(check("ny:1", "nny:2", "yn:3", &fault), -1);
    assert_non_null(strstr(fault.text, "3 of the 3 old voters still run"));
}

static void a_voter_counts_only_once(void **state)
{
    struct fault fault;

    (void)state;
    assert_int_equal(check("yyy:1", "nn:2", "n:3", &fault), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_voter_runs_if_any_of_its_addresses_accepts),
        cmocka_unit_test(a_voter_counts_only_once),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
