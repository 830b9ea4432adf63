/* The mode is checked on the open file, not on its name: what is read is what was checked. */
#include "cluster-config/config/secret.h"

#include "cluster-config/config/value.h"
#include "statemachine/base/private_file.h"
#include "statemachine/types/command.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

ssize_t config_read_private(const char *path, uint8_t out[static SECRET_FILE_MAX],
                            struct fault *fault)
{
    struct stat st;
    ssize_t len = -1;
    ssize_t n;
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

    if (fd < 0) {
        return fault_set(fault, "%s: cannot be opened: %s", path, strerror(errno));
    }
    if (fstat(fd, &st) != 0 || !S_ISREG(st.st_mode)) {
        fault_set(fault, "%s: is not a regular file", path);
        goto out;
    }
    if (private_file_check_status(path, &st, fault) != 0) {
        goto out;
    }
    if (st.st_size > SECRET_FILE_MAX) {
        fault_set(fault, "%s: is larger than %d bytes; check that the path names a secret file",
                  path, SECRET_FILE_MAX);
        goto out;
    }
    len = 0;
    while (len < SECRET_FILE_MAX && (n = read(fd, out + len, SECRET_FILE_MAX - (size_t)len)) != 0) {
        if (n > 0) {
            len += n;
        } else if (errno != EINTR) {
            len = fault_set(fault, "%s: cannot be read: %s", path, strerror(errno));
            break;
        }
    }
out:
    close(fd);
    return len;
}

static size_t without_line_end(const uint8_t *text, size_t len)
{
    while (len > 0 && (text[len - 1] == '\n' || text[len - 1] == '\r')) {
        len--;
    }
    return len;
}

int config_read_secret_file(const char *path, uint8_t secret[static CLUSTER_SECRET_BYTES],
                            struct fault *fault)
{
    uint8_t raw[SECRET_FILE_MAX];
    ssize_t len = config_read_private(path, raw, fault);
    size_t bytes = 0;
    int rc = 0;

    if (len < 0) {
        return -1;
    }
    size_t text = without_line_end(raw, (size_t)len);
    bool hex = text == (size_t)2 * CLUSTER_SECRET_BYTES &&
               sodium_hex2bin(secret, CLUSTER_SECRET_BYTES, (const char *)raw, text, NULL, &bytes,
                              NULL) == 0 &&
               bytes == CLUSTER_SECRET_BYTES;
    if (!hex) {
        if (len < CLUSTER_SECRET_BYTES) {
            rc = fault_set(fault,
                           "%s: holds %zd bytes; expected 64 hex digits, or at least %d random "
                           "bytes",
                           path, len, CLUSTER_SECRET_BYTES);
        } else {
            crypto_generichash(secret, CLUSTER_SECRET_BYTES, raw, (size_t)len, NULL, 0);
        }
    }
    sodium_memzero(raw, sizeof raw);
    return rc;
}

/* If the text is a hex secret plus other characters, names the first kind of those. Else NULL. */
static const char *stray_characters(struct slice text)
{
    const char *first = NULL;
    size_t digits = 0, i = text.len - value_without_bom(text).len;

    if (i > 0) {
        first = "a byte order mark";
    } else if (value_is_utf16(text)) {
        first = "UTF-16 encoding";
    } else if (text.len > 2 && memcmp(text.base, "0x", 2) == 0) {
        first = "a 0x prefix";
        i = 2;
    }
    for (; i < text.len; i++) {
        int c = (unsigned char)text.base[i];

        if (isxdigit(c)) {
            digits++;
        } else if (isalpha(c)) {
            return NULL;
        } else if (first == NULL) {
            first = isspace(c)              ? "whitespace"
                    : c == '"' || c == '\'' ? "quotes"
                                            : "other characters";
        }
    }
    return digits == (size_t)2 * CLUSTER_SECRET_BYTES ? first : NULL;
}

const char *config_secret_stray_characters(const char *path)
{
    uint8_t raw[SECRET_FILE_MAX];
    struct fault ignored;
    ssize_t len = config_read_private(path, raw, &ignored);
    const char *found = NULL;

    if (len > 0) {
        found =
            stray_characters((struct slice){(const char *)raw, without_line_end(raw, (size_t)len)});
    }
    sodium_memzero(raw, sizeof raw);
    return found;
}

int credential_parse(struct slice text, struct credential_text *credential)
{
    text = value_unquoted(value_content(text));
    const char *point = text.len == 0 ? NULL : memchr(text.base, '.', text.len);

    if (point == NULL) {
        return -1;
    }
    struct slice key = {text.base, (size_t)(point - text.base)};
    struct slice secret = {point + 1, text.len - key.len - 1};
    if (!id_valid(key) || secret.len < CREDENTIAL_SECRET_MIN ||
        secret.len > CREDENTIAL_SECRET_MAX) {
        return -1;
    }
    for (size_t i = 0; i < secret.len; i++) {
        if (secret.base[i] <= 0x20 || secret.base[i] >= 0x7f) {
            return -1;
        }
    }
    memcpy(credential->key, key.base, key.len);
    credential->key[key.len] = '\0';
    memcpy(credential->secret, secret.base, secret.len);
    credential->secret[secret.len] = '\0';
    return 0;
}

int config_read_credential_file(const char *path, struct credential_text *credential,
                                struct fault *fault)
{
    uint8_t raw[SECRET_FILE_MAX];
    ssize_t len = config_read_private(path, raw, fault);
    int rc = 0;

    if (len < 0) {
        return -1;
    }
    struct slice text = {(const char *)raw, (size_t)len};
    if (value_is_utf16(text)) {
        rc = fault_set(fault, "%s: the file is UTF-16; expected UTF-8", path);
    } else if (credential_parse(text, credential) != 0) {
        rc = fault_set(fault,
                       "%s: expected one line KEYID.SECRET: an id without a point, then %d to %d "
                       "printable characters",
                       path, CREDENTIAL_SECRET_MIN, CREDENTIAL_SECRET_MAX);
    }
    sodium_memzero(raw, sizeof raw);
    return rc;
}

/* Linux ignores a limit of 0 if it pipes core files to a program, but a limit of 1 stops those too.
 * PR_SET_DUMPABLE would not reach children, and would hide /proc/PID/io from florin-site. */
void config_forbid_core_files(void)
{
    /* This fails only if the hard limit is 0 already. */
    setrlimit(RLIMIT_CORE, &(struct rlimit){1, 1});
}
