/* What florin-site repeats of each lead's output during a failover. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <cmocka.h>

#include <stdlib.h>
#include <unistd.h>

#include "cluster-config/site/explain.h"

static void an_unreadable_output_stops_no_other_lead(void **)
{
    FILE *output = tmpfile(), *screen = tmpfile();
    struct run *run = calloc(1, sizeof *run);
    const int kept = dup(STDOUT_FILENO);
    char shown[256] = "";

    assert_true(output != nullptr && screen != nullptr && run != nullptr && kept >= 0);
    fputs("Checking the log.\nThe log has 7 more entries.\n", output);
    fflush(output);
    struct remote leads[] = {{.name = "north", .output = -1},
                             {.name = "south", .output = fileno(output)}};

    run->survey.site.n_shards = 2;
    for (unsigned s = 0; s < 2; s++) {
        run->survey.shards[s].hosts[0] = &leads[s];
        run->plan.shards[s] = (struct site_move){.step = STEP_LEAD, .nodes = 1};
    }
    fflush(stdout);
    dup2(fileno(screen), STDOUT_FILENO);
    explain_leads(run);
    fflush(stdout);
    dup2(kept, STDOUT_FILENO);

    assert_true(pread(fileno(screen), shown, sizeof shown - 1, 0) > 0);
    assert_string_equal(shown, "north: cannot read what it has appended: Bad file descriptor\n"
                               "south: the log has 7 more entries.\n");
    close(kept);
    fclose(screen);
    fclose(output);
    free(run);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_unreadable_output_stops_no_other_lead),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
