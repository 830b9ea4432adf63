/* Usage: demo SECONDS STATEMENT.csv, with the variables of run/demo.env.
 *
 * A repeated run adds traffic and appends it to the statement, which keeps its four differences. */
#include <errno.h>
#include <sodium.h>

#include "statemachine/base/split.h"
#include "tests/demo/demo.h"

constexpr int SECONDS_MAX = 86400;

int main(int argc, char **argv)
{
    struct demo d = {0};
    uint64_t seconds;

    if (argc != 3 || slice_number(slice_of(argv[1]), &seconds) != 0 || seconds > SECONDS_MAX) {
        fprintf(stderr, "usage: make demo TIME=SECONDS, with 0 to %d seconds\n", SECONDS_MAX);
        return CTL_USAGE;
    }
    if (sodium_init() < 0) {
        return ctl_fail(CTL_UNAVAILABLE, "cannot initialize libsodium");
    }
    d.statement = fopen(argv[2], "a");
    if (d.statement == NULL) {
        return ctl_fail(CTL_USAGE, "cannot open %s: %s", argv[2], strerror(errno));
    }
    demo_open(&d);
    if (ftell(d.statement) == 0) {
        fputs("id,type,player,currency,amount,time,game\n", d.statement);
        demo_add_people(&d);
        demo_stage_incidents(&d);
    }
    printf("\nPlaying for %s s. Watch at %s/console/ with the platform key.\n", argv[1],
           d.ctl.endpoints[0]);
    fflush(stdout);
    demo_play(&d, seconds);
    demo_close(&d);
    bool failed = ferror(d.statement) != 0;

    if (fclose(d.statement) != 0 || failed) {
        return ctl_fail(CTL_UNAVAILABLE, "cannot write %s", argv[2]);
    }
    printf("Played %u transactions. Drop %s on the Reconciliation page to find four differences.\n",
           d.n_accepted, argv[2]);
    return CTL_OK;
}
