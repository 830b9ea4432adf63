"""An integrator's day with openapi-generator's Python client.

languages.test.js checks what it prints.
"""
import json
import os
from datetime import datetime, timezone

import openapi_client as florin

player, restricted = os.environ["PLAYER"], os.environ["RESTRICTED"]


def client_of(key):
    configuration = florin.Configuration(host=os.environ["URL"])
    configuration.access_token = os.environ[key]
    return florin.ApiClient(configuration)


def money(name, amount):
    return {"id": f"{player}-{name}", "player": player, "currency": "EUR", "amount": amount}


platform, admin = client_of("PLATFORM_KEY"), client_of("OPERATOR_KEY")
players, payments = florin.PlayersApi(platform), florin.PaymentsApi(platform)
provider = florin.PlayApi(client_of("PROVIDER_KEY"))

print("player", players.create_player(florin.PlayerCreate(id=player)).id)
print("deposit", payments.deposit(florin.Deposit(**money("in", "100"), gateway="bank")).balance)

session = florin.SessionsApi(platform).open_session(
    florin.SessionOpen(player=player, provider="demo", game="dice"))
steps = [florin.PlayStep(type=kind, id=f"{player}-{kind}", amount=amount)
         for kind, amount in [("bet", "10"), ("win", "5")]]
play = florin.Play(player=player, currency="EUR", token=session.token, round="r1", steps=steps)
print("play", provider.submit_play(play).available)

bets = [florin.BatchItem(type="bet", **money(amount, amount)) for amount in ["1", "500"]]
applied, refused = provider.submit_batch(florin.Batch(transactions=bets)).results
print("batch", applied.code, applied.balance, refused.code, refused.status)

withdrawal = florin.Withdrawal(**money("out", "4"), gateway="bank")
print("withdrawal", payments.reserve_withdrawal(withdrawal).available)

# Age: this version decodes every success as a transaction, and throws on a 202. So the status of
# a call that may wait for approval is read first.
gift = florin.Correction(**money("gift", "50"), reason="Goodwill")
pending = florin.SupportApi(client_of("AGENT_KEY")).create_correction(gift, _preload_content=False)
print("correction", pending.status, json.loads(pending.data)["approval"])

print("history", players.list_player_transactions(player).transactions[0].type)
report = florin.ReportsApi(platform).get_report("players", player=player)
print("report", report.rows[0]["bets"])
first = florin.LedgerApi(platform).list_events(player=player).events[0]
print("event", first.type, first.data["player"])

expiry = datetime(2998, 1, 1, tzinfo=timezone.utc)
florin.AccessApi(admin).update_key(restricted, florin.KeyUpdate(expires_at=expiry))
florin.SetupApi(admin).update_provider(restricted, florin.PrincipalUpdate(rate_per_s=70))
players.update_player(restricted, florin.PlayerUpdate(status="self_excluded"))
