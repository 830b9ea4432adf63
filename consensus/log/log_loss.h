/* Tells a tool whether the log that it has opened may lack acknowledged entries. Any thread. */
#ifndef FLORIN_LOG_LOSS_H
#define FLORIN_LOG_LOSS_H

#include "consensus/log/log.h"

/* Whether log_open found the newest segment missing or cut. A node does not start with that log. */
bool log_has_lost_end(const struct log *log);

#endif
