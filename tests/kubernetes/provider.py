"""Plays a provider and a webhook receiver for the Kubernetes test.

    provider.py bet ADDRESS       bets until the file `stop` exists, and appends to `acknowledged`
    provider.py resend ADDRESS    sends the bets on standard input again
    provider.py receive ADDRESS   prints each webhook's body
"""
import http.client
import http.server
import itertools
import json
import socket
import ssl
import sys
import time
import uuid
from pathlib import Path

mode, address = sys.argv[1:]


def send(bet_id, player):
    """Sends a bet to the Service until it is acknowledged."""
    tls = ssl.create_default_context(cafile="florin-secrets/pki/home/ca.crt")
    key = Path("florin-secrets/provider.key").read_text().strip()
    body = json.dumps({"id": bet_id, "player": player, "currency": "EUR", "amount": "0.001"})
    while True:
        client = http.client.HTTPConnection("florin")
        try:
            client.sock = tls.wrap_socket(
                socket.create_connection((address, 8443), 10), server_hostname="florin")
            client.request("POST", "/v1/bets", body,
                           {"Authorization": f"Bearer {key}", "Content-Type": "application/json"})
            response = client.getresponse()
            if response.status < 300:
                return
            assert response.status in (503, 504), response.read()
        except (OSError, http.client.HTTPException):
            pass
        finally:
            client.close()
        time.sleep(0.5)


class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.rfile.read(int(self.headers["Content-Length"])).decode(), flush=True)
        self.send_response_only(204)
        self.end_headers()


if mode == "receive":
    http.server.HTTPServer((address, 8000), Receiver).serve_forever()
elif mode == "resend":
    for line in sys.stdin:
        send(*line.split())
else:
    with open("acknowledged", "a", buffering=1) as acknowledged:
        for player in itertools.cycle(["home-player", "eu-player"]):
            if Path("stop").exists():
                break
            bet = f"stream-{uuid.uuid4()}", player
            send(*bet)
            print(*bet, file=acknowledged)
            time.sleep(0.2)
