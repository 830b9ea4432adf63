/* A verdict such as unknown_player does not say which value of the request was at fault. These
 * functions find that value and set the problem's subject, as in `player "bob": `, with which the
 * detail is shown. The value is copied. A problem that concerns no such value gets no subject. Any
 * thread. */
#ifndef FLORIN_SUBJECT_H
#define FLORIN_SUBJECT_H

#include "api/codec/problem.h"
#include "statemachine/types/query.h"

void subject_of_command(struct problem *p, const struct command *c);
void subject_of_query(struct problem *p, const struct query *q);

#endif
