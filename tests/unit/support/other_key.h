/* A private key whose algorithm is not that of the test certificates. */
#ifndef FLORIN_TESTS_OTHER_KEY_H
#define FLORIN_TESTS_OTHER_KEY_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <stdio.h>

/* Overwrites an existing key file, which so keeps its permissions. */
static inline void write_key_of_another_type(const char *path)
{
    EVP_PKEY *key = EVP_PKEY_Q_keygen(NULL, NULL, "ED25519");
    FILE *file = fopen(path, "w");

    assert_non_null(key);
    assert_non_null(file);
    assert_true(PEM_write_PrivateKey(file, key, NULL, NULL, 0, NULL, NULL));
    fclose(file);
    EVP_PKEY_free(key);
}

#endif
