#include "node/runtime/check.h"

#include <sodium.h>

#include "api/http/outbound.h"
#include "api/v1/sso/settings.h"
#include "cluster-config/config/secret.h"
#include "node/os/logfmt.h"
#include "node/runtime/node_private.h"

static int check_secret(const char *path, struct fault *fault)
{
    uint8_t secret[CLUSTER_SECRET_BYTES];
    int rv = config_read_secret_file(path, secret, fault);

    sodium_memzero(secret, sizeof secret);
    return rv;
}

static int add_key(struct keyring *ring, const char *path, struct fault *fault)
{
    uint8_t key[CLUSTER_SECRET_BYTES];

    if (path[0] == '\0') {
        return 0;
    }
    int rv = config_read_secret_file(path, key, fault);

    if (rv == 0) {
        keyring_add(ring, key);
    }
    sodium_memzero(key, sizeof key);
    return rv;
}

int node_read_keyring(const struct florin_config *c, struct keyring *ring, struct fault *fault)
{
    static_assert(1 + CONFIG_ACCEPT_FILES_MAX <= KEYRING_MAX, "room for every file");
    *ring = (struct keyring){0};
    int rv = add_key(ring, c->secret_box_file, fault);

    for (unsigned i = 0; rv == 0 && i < CONFIG_ACCEPT_FILES_MAX; i++) {
        rv = add_key(ring, c->secret_box_accept_files[i], fault);
    }
    return rv;
}

static int check_keyring(const struct florin_config *c, struct fault *fault)
{
    struct keyring ring;
    int rv = node_read_keyring(c, &ring, fault);

    sodium_memzero(&ring, sizeof ring);
    return rv;
}

static int check_credential(const char *path, struct fault *fault)
{
    struct credential_text credential;
    int rv = config_read_credential_file(path, &credential, fault);

    sodium_memzero(&credential, sizeof credential);
    return rv;
}

static int check_sso(const char *path, struct fault *fault)
{
    struct sso_settings settings;
    int rv = sso_settings_load(path, &settings, fault);

    sso_settings_release(&settings);
    return rv;
}

int node_check_files(const struct florin_config *c, bool at_any_time, struct fault *fault)
{
    struct tls_files links;
    struct https_files https = node_https_files(c);

    if (check_secret(c->cluster_secret_file, fault) != 0 || check_keyring(c, fault) != 0 ||
        (c->operator_key_file[0] != '\0' && check_credential(c->operator_key_file, fault) != 0) ||
        (c->sso_file[0] != '\0' && check_sso(c->sso_file, fault) != 0) ||
        (c->launch_authority_file[0] != '\0' &&
         outbound_check_ca_file(c->launch_authority_file, fault) != 0)) {
        return -1;
    }
    if (node_tls_files(c, &links)
            ? tls_check(&links, c->cluster_id, c->node_id, at_any_time, fault) != 0
            : peer_address_check(c->peer_listen, fault) != 0) {
        return -1;
    }
    return c->https_listen[0] != '\0' ? https_files_check(&https, fault) : 0;
}

static void warn_about_secret(struct reporter *reporter, const char *path)
{
    const char *stray = config_secret_stray_characters(path);

    if (stray != NULL) {
        report(reporter, LEVEL_WARN, "config",
               "a secret file has more than its 64 hex digits, which makes it a different secret",
               "file=\"%s\" found=\"%s\" remedy=\"if the cluster already works with this file, "
               "keep it and copy it byte for byte; otherwise leave only the digits\"",
               path, stray);
    }
}

void node_warn_about_files(const struct florin_config *c)
{
    struct reporter reporter;

    logfmt_init(&reporter, LEVEL_WARN);
    warn_about_secret(&reporter, c->cluster_secret_file);
    warn_about_secret(&reporter, c->secret_box_file);
    for (unsigned i = 0; i < CONFIG_ACCEPT_FILES_MAX; i++) {
        warn_about_secret(&reporter, c->secret_box_accept_files[i]);
    }
    if (strchr(c->data_dir, '"') != NULL) {
        report(&reporter, LEVEL_WARN, "config",
               "the quotes in data_dir are part of the name of the directory in use",
               "remedy=\"%s\"",
               "stop the node, move the directory to the intended path and remove the quotes");
    }
}
