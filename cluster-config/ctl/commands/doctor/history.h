/* Proposes a max_loss from the history of play: twice a provider's highest daily loss, and at least
 * 1% of the currency's average daily stakes, rounded up to two digits. A provider that lost 33,400
 * on its worst day gets 67,000. Pure; any thread. */
#ifndef FLORIN_CTL_DOCTOR_HISTORY_H
#define FLORIN_CTL_DOCTOR_HISTORY_H

#include <jansson.h>

constexpr int HISTORY_DAYS = 365;

/* `rows` are those of the GGR report by day, provider and currency. Returns a new list of
 * {currency, provider, max_loss}, without the providers whose proposal would be 0. */
json_t *history_propose(const json_t *rows);

#endif
