/* Decides whether the playbook `drill` may use its host, and whether the drill has passed.
 *
 * The drill's host restores each shard from the remote, and starts the copy. That shows that the
 * archive and the secrets work. It cannot show that the archive is current: a remote whose archiver
 * died a week ago restores just as well. So before the host lists the remote, the workstation asks
 * the live site which seq it had reached florin_drill_max_age ago. The restored point must have
 * reached that seq, in the site's generation.
 *
 * The facts are those of plan.h, and the object `drill` with these members:
 *
 *    host      {name, facts: as in plan.h, in_site: whether the secrets list the host as one
 *              of the site's}
 *    request   {time, history}: the point that the operator has chosen, if any
 *    due       the time up to which the archive must be complete
 *    site      {SHARD: {generation, due_seq: the last seq before `due`} or {denied: true}}, without
 *              the shards that did not answer
 *    point     the output of `restore-plan`, once the host has finished
 *
 * The plan is that of plan.h, with only refusals and notes. A pure function, for any thread. */
#ifndef FLORIN_CTL_DEPLOYMENT_DRILL_H
#define FLORIN_CTL_DEPLOYMENT_DRILL_H

#include <jansson.h>

/* Borrows `facts`, and returns a new reference. */
json_t *deployment_plan_drill(json_t *facts);

#endif
