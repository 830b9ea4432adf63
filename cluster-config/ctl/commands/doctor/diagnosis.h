/* What the files of the doctor's checks share. Pure functions, for any thread. */
#ifndef FLORIN_CTL_DOCTOR_DIAGNOSIS_H
#define FLORIN_CTL_DOCTOR_DIAGNOSIS_H

#include <stdarg.h>

#include "cluster-config/ctl/commands/doctor/doctor.h"

#define PROBLEM   "problem"
#define WARNING   "warning"
#define UNCHECKED "unchecked"
#define SEE(page) " See docs/operating/" page

struct diagnosis {
    const json_t *facts;
    json_t *findings;
    const json_t *shard, *witness; /* NULL outside the checks of one shard */
    bool member_unread;            /* a connected member did not answer */
};

__attribute__((format(printf, 5, 6))) static inline void find(struct diagnosis *e,
                                                              const char *severity,
                                                              const char *check, const char *remedy,
                                                              const char *format, ...)
{
    va_list args;

    va_start(args, format);
    json_array_append_new(e->findings,
                          json_pack("{ss ss sO* so? ss}", "severity", severity, "check", check,
                                    "shard", json_object_get(e->shard, "id"), "text",
                                    json_vsprintf(format, args), "remedy", remedy));
    va_end(args);
}

static inline const json_t *member_of(const json_t *node, json_int_t id)
{
    json_t *member;
    size_t i;

    json_array_foreach(json_object_get(node, "members"), i, member)
    {
        if (ctl_number(member, "id") == id) {
            return member;
        }
    }
    return NULL;
}

/* Judges the fact public_name. At least one node must have answered. */
void doctor_check_public_name(struct diagnosis *e, const json_t *public_name);

/* Judges the fact `transactions`. */
void doctor_check_transactions(struct diagnosis *e);

/* Judges the ceilings of the facts `currencies` and `providers`, with `proposals`. */
void doctor_check_ceilings(struct diagnosis *e);

/* Judges the facts `losing`, `stops` and `losses`. */
void doctor_check_stops(struct diagnosis *e);

/* Judges the fact `keys`. */
void doctor_check_keys(struct diagnosis *e);

#endif
