/* Splits a ledger entry into the things that happened to its player, each with a description that
 * the player can read. The lines of an entry always add up to the entry.
 *
 * For example, a bet of 8 completes the wagering of a bonus that has 38 in funds and pays at most
 * 25. That entry has three lines:
 *                cash   bonus funds
 *   stake           0            -8
 *   conversion     25           -25
 *   cap             0            -5
 *
 * Pure; any thread. */
#ifndef FLORIN_STATEMENT_LINES_H
#define FLORIN_STATEMENT_LINES_H

#include "api/backend/report_table.h"
#include "statemachine/types/feed.h"

constexpr int STATEMENT_LINES_MAX = 12;

struct statement_line {
    const char *code, *description; /* static; docs/reference/reports.md lists the codes */
    struct sums change;             /* the statement's columns, without the running figures */
};

struct statement_lines {
    struct statement_line of[STATEMENT_LINES_MAX]; /* the cause first, then its effects */
    size_t n;
};

/* Fills in the lines of an applied entry. A line that would change no figure is left out, so there
 * may be no line. */
void statement_lines_of(const struct feed_entry *entry, struct statement_lines *lines);

/* Fills in the line for the expiry of the withdrawal in `entry`. An expiry has no entry of its
 * own. */
void statement_lines_of_expiry(const struct feed_entry *entry, struct statement_lines *lines);

#endif
