/* The dialects of this build. No rule reads the list: it is here because the node and florinctl
 * both need it.
 *
 * X(name) registers name_dialect in api/adapters/name/, and its test client protocol_name in
 * cluster-config/ctl/provider/name.c. */
#ifndef FLORIN_DIALECT_REGISTRY_H
#define FLORIN_DIALECT_REGISTRY_H

#define DIALECTS(X)                                                                                \
    X(adyen)                                                                                       \
    X(beexar)                                                                                      \
    X(evolution)                                                                                   \
    X(hub88)                                                                                       \
    X(qtech)                                                                                       \
    X(slotegrator)                                                                                 \
    X(stripe)

#endif
