/* Decides what the playbook `restore` may do.
 *
 * Guarantees: no old data is set aside until every voter has staged the same point. From then on, a
 * record on the hosts binds each repeat to that point and those voters, and no node is staged
 * again. Nothing is planned while an old node runs, or is silent and not fenced.
 *
 * The facts are those of plan.h, and:
 *
 *   restore       {step: plan, stage or place; over: the generation that the operator has named;
 *                  request: {remote, site, time, history, options};
 *                  point: the output of `restore-plan`, after the step `plan`}
 *   each host     {fenced, listens: for a silent host; the latter if its peer port accepts,
 *                  data: the facts of restore.py}
 *
 * The plan is that of plan.h, in which `format` puts a staged node in its place, and:
 *
 *   restore       {step: as asked or, under a record, place or finish; closed: bool;
 *                  old: [each HOST that does not have this restore's node yet];
 *                  record: {request, after, clock, generation, point, voters: {HOST: id}}}
 *
 * A pure function, for any thread. */
#ifndef FLORIN_CTL_DEPLOYMENT_RESTORE_H
#define FLORIN_CTL_DEPLOYMENT_RESTORE_H

#include <jansson.h>

/* Borrows `facts`, and returns a new reference. */
json_t *deployment_plan_restore(json_t *facts);

#endif
