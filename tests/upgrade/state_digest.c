/* state_digest FILE: prints the applied index and the state digest of a copy of a node's store. */
#include <sodium.h>
#include <stdio.h>

#include "statemachine/backup.h"

int main(int argc, char **argv)
{
    uint8_t hash_key[16] = {0}, digest[HASH_BYTES];
    char hex[2 * HASH_BYTES + 1];
    struct fault fault = {"usage: state_digest FILE"};
    struct backup_seal seal = {0};
    struct machine *m;

    if (argc != 2 || sodium_init() < 0 || backup_open_state(argv[1], hash_key, &m, &fault) != 0 ||
        machine_digest(m, digest, &fault) != 0) {
        fprintf(stderr, "%s\n", fault.text);
        return 1;
    }
    backup_seal_of(m, &seal);
    machine_close(m);
    printf("%llu %s\n", (unsigned long long)seal.applied_index,
           sodium_bin2hex(hex, sizeof hex, digest, sizeof digest));
    return 0;
}
