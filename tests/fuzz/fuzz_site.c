/* The facts of hosts, as a JSON list: any facts lead to a fault or to a plan about known hosts. */
#include <stdlib.h>

#include "cluster-config/site/survey.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len);

static void check_plan(const struct survey *survey)
{
    struct site_plan plan;

    site_decide(&survey->site, &plan);
    for (unsigned s = 0; s < survey->site.n_shards; s++) {
        const struct site_move *m = &plan.shards[s];

        each_node(n, m->nodes | m->source | m->instead | m->old | m->unsaved)
        {
            if (survey->shards[s].hosts[n] == NULL) {
                abort();
            }
        }
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
    json_t *list = json_loadb((const char *)data, len, 0, NULL);
    struct survey *survey = calloc(1, sizeof *survey);
    struct remotes remotes = {.n = 0};
    struct fault fault;

    for (size_t i = 0; i < json_array_size(list) && i < 100; i++) {
        char name[16];

        snprintf(name, sizeof name, "h%zu", i);
        struct remote *host = remote_get(&remotes, name);

        host->facts = json_incref(json_array_get(list, i));
        host->named = json_object_get(host->facts, "url") != NULL;
    }
    if (survey != NULL && survey_read(survey, &remotes, &fault) == 0) {
        check_plan(survey);
        survey->site.undo = true;
        check_plan(survey);
    }
    remotes_release(&remotes);
    json_decref(list);
    free(survey);
    return 0;
}
