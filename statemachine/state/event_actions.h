/* Tells which actions matter to the feed of events (types/event_feed.h).
 *
 * INDEX_EVENT_ACTION lists these actions, so a change here needs a feature level. Pure; any
 * thread. */
#ifndef FLORIN_EVENT_ACTIONS_H
#define FLORIN_EVENT_ACTIONS_H

#include "statemachine/types/action.h"
#include "statemachine/types/command_spec.h"

static inline bool action_is_call(const struct action *a, enum command_type type)
{
    return !a->asked && slice_is(a->call, command_type_name(type));
}

static inline bool action_is_decision(const struct action *a)
{
    return action_is_call(a, COMMAND_APPROVE) || action_is_call(a, COMMAND_REJECT);
}

/* The player is the action's subject. */
static inline bool action_changes_player(const struct action *a)
{
    return action_is_call(a, COMMAND_PLAYER_CREATE) || action_is_call(a, COMMAND_PLAYER_UPDATE) ||
           action_is_call(a, COMMAND_PLAYER_LABEL);
}

/* A decision does not name its player, and a reset of the clock moves every reader's expiries. */
static inline bool action_concerns_every_feed(const struct action *a)
{
    return action_is_decision(a) || action_is_call(a, COMMAND_CLOCK_RESET);
}

#endif
