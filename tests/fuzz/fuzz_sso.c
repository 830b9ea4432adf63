/* What single sign-on reads: its settings, an ID token's claims, and a token followed by a line
 * break and a key set. Each input is tried as all three. */
#include <assert.h>

#include "api/v1/sso/groups.h"
#include "api/v1/sso/id_token.h"
#include "api/v1/sso/settings.h"
#include "statemachine/base/split.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct id_token_expected expected = {"https://id.example", "florin", "n", 1000, NULL};

static void read_settings(struct slice text)
{
    const struct value second = {VALUE_TEXT, 1, .text = "b"};
    const struct value first = {VALUE_TEXT, 1, .text = "a", .next = &second};
    const struct value groups = {VALUE_LIST, 2, .first = &first, .key = slice_of("groups")};
    const struct value claims = {VALUE_MAP, 1, .first = &groups};
    struct sso_settings settings;
    struct problem problem;
    struct rights rights;
    struct fault fault;
    enum role role;

    if (sso_settings_parse(text, &settings, &fault) == 0 &&
        sso_settings_grant(&settings, &claims, &role, &rights, &problem) == 0) {
        assert(role == ROLE_PLATFORM ? rights.scoped && rights.limited
                                     : role > ROLE_PLATFORM && !rights_restrict(&rights));
    }
    sso_settings_release(&settings);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice text = {(const char *)data, size};
    struct id_token claims = {0}, token = {0};
    struct problem problem;

    read_settings(text);
    bytes_append(&claims.payload, data, size);
    int rc = id_token_read_claims(&claims, &expected, &problem);

    assert(rc == 0 ? long_id_valid(claims.subject) : problem.status == 403);
    groups_explain(claims.claims.root, "realm_access.roles", "ID token", &problem);
    assert(problem.status == 403);
    struct slice compact = slice_cut(&text, '\n');

    rc = id_token_verify(compact, text, &expected, &token, &problem);
    assert(rc == 0 ? slice_is(token.subject, "anna") : problem.status == 403);
    id_token_release(&claims);
    id_token_release(&token);
    return 0;
}
