// An integrator's day with NSwag's client. languages.test.js checks what it prints.
using System;
using System.Linq;
using System.Net.Http;
using MyNamespace;

string Env(string name) => Environment.GetEnvironmentVariable(name);

Client ClientOf(string key)
{
    var http = new HttpClient();
    http.DefaultRequestHeaders.Authorization = new("Bearer", Env(key));
    return new Client(http) { BaseUrl = Env("URL") };
}

var (platform, provider, admin) = (ClientOf("PLATFORM_KEY"), ClientOf("PROVIDER_KEY"), ClientOf("OPERATOR_KEY"));
var (player, restricted) = (Env("PLAYER"), Env("RESTRICTED"));

Console.WriteLine($"player {(await platform.CreatePlayerAsync(new() { Id = player })).Id}");
var deposit = await platform.DepositAsync(new() { Id = $"{player}-in", Player = player, Currency = "EUR", Amount = "100", Gateway = "bank" });
Console.WriteLine($"deposit {deposit.Balance}");

var session = await platform.OpenSessionAsync(new() { Player = player, Provider = "demo", Game = "dice" });
var play = await provider.SubmitPlayAsync(new()
{
    Player = player, Currency = "EUR", Token = session.Token, Round = "r1",
    Steps = [new() { Type = PlayStepType.Bet, Id = $"{player}-bet", Amount = "10" }, new() { Type = PlayStepType.Win, Id = $"{player}-win", Amount = "5" }],
});
Console.WriteLine($"play {play.Available}");

BatchItem BetOf(string amount) => new() { Type = BatchItemType.Bet, Id = $"{player}-{amount}", Player = player, Currency = "EUR", Amount = amount };
var results = (await provider.SubmitBatchAsync(new() { Transactions = [BetOf("1"), BetOf("500")] })).Results.ToArray();
Console.WriteLine($"batch {results[0].Code} {results[0].Balance} {results[1].Code} {results[1].Status}");

var withdrawal = await platform.ReserveWithdrawalAsync(new() { Id = $"{player}-out", Player = player, Currency = "EUR", Amount = "4", Gateway = "bank" });
Console.WriteLine($"withdrawal {withdrawal.Available}");

try
{
    await ClientOf("AGENT_KEY").CreateCorrectionAsync(new() { Id = $"{player}-gift", Player = player, Currency = "EUR", Amount = "50", Reason = "Goodwill" });
}
catch (ApiException<PendingApproval> pending)
{
    Console.WriteLine($"correction {pending.StatusCode} {pending.Result.Approval}");
}

// NSwag's methods have no optional parameters, and a report has thirty.
async System.Threading.Tasks.Task<T> Get<T>(Client client, string method, params (string Name, object Value)[] arguments)
{
    var target = typeof(Client).GetMethods().Where(each => each.Name == method).MinBy(each => each.GetParameters().Length);
    var values = target.GetParameters().Select(parameter => arguments.FirstOrDefault(each => each.Name == parameter.Name).Value);
    return await (System.Threading.Tasks.Task<T>)target.Invoke(client, values.ToArray());
}

var history = await Get<History>(platform, "ListPlayerTransactionsAsync", ("player", player));
Console.WriteLine($"history {history.Transactions.First().Type}");
var report = await Get<Report>(platform, "GetReportAsync", ("name", Name.Players), ("player", player));
Console.WriteLine($"report {report.Rows.First()["bets"]}");
var first = (await Get<EventPage>(platform, "ListEventsAsync", ("player", player))).Events.First();
Console.WriteLine($"event {first.Type} {first.Data["player"]}");

// Only NSwag has mistranslated these three calls, so this program checks their results itself.
var audit = await Get<Actions>(admin, "ListAuditEventsAsync");
var position = await Get<LedgerPosition>(platform, "GetLedgerPositionAsync", ("before", "2998-01-01T00:00:00Z"));
var statement = System.Text.Encoding.UTF8.GetBytes($"id,currency,amount\n{player}-in,EUR,100\n");
var compared = await Get<Reconciliation>(platform, "ReconcileStatementAsync", ("gateway", "bank"), ("body", new System.IO.MemoryStream(statement)));
if (audit.Actions1.Count == 0 || position.Seq < deposit.Seq || compared.Summary.Matched != 1)
{
    throw new Exception($"{audit.Actions1.Count} actions, position {position.Seq}, {compared.Summary.Matched} matched");
}

await admin.UpdateKeyAsync(new() { Expires_at = DateTimeOffset.Parse("2998-01-01T00:00:00Z") }, restricted);
await admin.UpdateProviderAsync(new() { Rate_per_s = 70 }, restricted);
await platform.UpdatePlayerAsync(new() { Status = PlayerUpdateStatus.Self_excluded }, restricted);
