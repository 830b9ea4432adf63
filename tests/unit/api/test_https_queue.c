/* Many TLS handshakes at once. A callback makes each last longer than a slice, and observes the
 * relay from its own thread, so no result depends on the machine's speed. */
#include <sys/ioctl.h>

#include "api/tls/https_private.h"
#undef ECHO /* of termios.h, which uv.h includes; the scene has its own */
#include "tests/unit/support/https_scene.h"

enum { NEWCOMERS = 6, STEP_US = 100000 };

struct flood {
    int open_fd; /* the relay's end of the open connection */
    atomic_uint hellos, ahead_of_request;
    atomic_bool all_sent;
};

static int on_hello(SSL *ssl, int *alert, void *context)
{
    struct flood *f = context;
    int unread = 0;

    (void)ssl, (void)alert;
    atomic_fetch_add(&f->hellos, 1);
    while (!atomic_load(&f->all_sent)) {
        usleep(1000);
    }
    ioctl(f->open_fd, FIONREAD, &unread);
    atomic_fetch_add(&f->ahead_of_request, unread > 0);
    usleep(STEP_US);
    return SSL_CLIENT_HELLO_SUCCESS;
}

/* Sends a ClientHello, and does not wait for the answer. */
static struct tls_client say_hello(struct scene *s)
{
    struct tls_client c = client_begin(&s->papers, NULL, https_port(s->https));

    SSL_set0_rbio(c.ssl, BIO_new(BIO_s_mem()));
    assert_int_equal(SSL_get_error(c.ssl, SSL_connect(c.ssl)), SSL_ERROR_WANT_READ);
    SSL_set0_rbio(c.ssl, BIO_new_socket(c.fd, BIO_NOCLOSE));
    return c;
}

static void an_open_connection_waits_for_one_slice(void **state)
{
    struct scene *s = *state;
    struct tls_client open = enter(s), newcomers[NEWCOMERS];
    struct flood f = {0};
    char echo;

    client_say(&open, "1", 1);
    client_hear_all(&open, &echo, 1);
    pthread_mutex_lock(&s->https->lock);
    f.open_fd = s->https->oldest->client.fd;
    SSL_CTX_set_client_hello_cb(s->https->context, on_hello, &f);
    pthread_mutex_unlock(&s->https->lock);

    newcomers[0] = say_hello(s);
    while (atomic_load(&f.hellos) == 0) {
        usleep(1000);
    }
    for (int i = 1; i < NEWCOMERS; i++) {
        newcomers[i] = say_hello(s);
    }
    client_say(&open, "2", 1);
    assert_int_equal(UNINTERRUPTED(poll(&(struct pollfd){f.open_fd, POLLIN, 0}, 1, -1)), 1);
    atomic_store(&f.all_sent, true);

    client_hear_all(&open, &echo, 1);
    assert_int_equal(echo, '2');
    for (int i = 0; i < NEWCOMERS; i++) {
        assert_int_equal(UNINTERRUPTED(SSL_connect(newcomers[i].ssl)), 1);
        client_close(&newcomers[i]);
    }
    assert_int_equal(atomic_load(&f.ahead_of_request), 1); /* the one that had begun */
    assert_true(figure(s, "florin_https_handshakes_delayed_total") > 0);
    client_close(&open);
}

int main(void)
{
    const struct CMUnitTest tests[] = {IN_A_SCENE(an_open_connection_waits_for_one_slice)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
