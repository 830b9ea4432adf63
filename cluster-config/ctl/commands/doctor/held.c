/* Adds up held wins, and reports them; held.h has the contract. */
#include "cluster-config/ctl/commands/doctor/held.h"

#include "statemachine/types/money.h"

/* A wide_sum has room for 2^64 of the largest amounts. */
static void add_amount(json_t *sums, const json_t *win)
{
    const char *currency = ctl_text(win, "currency");
    char text[AMOUNT_TEXT_MAX];
    wide_sum sum_minor, amount_minor;
    uint8_t scale;

    if (money_parse(slice_of(ctl_text_or(sums, currency, "0")), &sum_minor, &scale) == 0 &&
        money_parse(slice_of(ctl_text(win, "amount")), &amount_minor, &scale) == 0) {
        money_format(sum_minor + amount_minor, scale, text);
        json_object_set_new(sums, currency, json_string(text));
    }
}

void held_add_page(json_t *held, const json_t *wins)
{
    json_t *win;
    size_t i;

    if (json_object_get(held, "sums") == NULL) {
        json_object_set_new(held, "sums", json_object());
    }
    json_array_foreach(wins, i, win)
    {
        const char *oldest_at = ctl_text_or(held, "oldest_at", NULL);

        add_amount(json_object_get(held, "sums"), win);
        if (oldest_at == NULL || strcmp(ctl_text(win, "at"), oldest_at) < 0) {
            json_object_set(held, "oldest_at", json_object_get(win, "at"));
        }
    }
    json_object_set_new(
        held, "count", json_integer(ctl_number(held, "count") + (json_int_t)json_array_size(wins)));
}

void doctor_check_held(struct diagnosis *e)
{
    const json_t *errors = json_object_get(e->facts, "errors");
    const json_t *held = json_object_get(e->facts, "held");
    const long long n = ctl_number(held, "count");
    struct bytes sums = {0};
    const char *currency;
    json_t *sum;

    /* If the providers are unread too, that finding has the cause. */
    if (json_object_get(errors, "held") != NULL && json_object_get(errors, "providers") == NULL) {
        find(e, UNCHECKED, "held-wins", "Repeat when every shard answers.", "the held wins: %s",
             ctl_text(errors, "held"));
    }
    if (n == 0) {
        return;
    }
    json_object_foreach(json_object_get(held, "sums"), currency, sum)
    {
        const char *parts[] = {sums.len > 0 ? " and " : "", json_string_value(sum), " ", currency};

        for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
            bytes_append(&sums, parts[i], strlen(parts[i]));
        }
    }
    bytes_append_u8(&sums, 0);
    find(e, WARNING, "held-wins",
         "Have staff release or void each win. `florinctl held-win list` says why each is held.",
         "%s%lld %s held, for %s, since %s", ctl_is_true(held, "complete") ? "" : "at least ", n,
         n == 1 ? "win is" : "wins are", (const char *)sums.base, ctl_text(held, "oldest_at"));
    bytes_release(&sums);
}
