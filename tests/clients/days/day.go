// An integrator's day with openapi-generator's Go client. languages.test.js checks what it prints.
package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"time"

	"openapi"
)

func as(key string) context.Context {
	return context.WithValue(context.Background(), openapi.ContextAccessToken, os.Getenv(key))
}

func must[T any](result T, _ *http.Response, err error) *T {
	if problem, isProblem := err.(openapi.GenericOpenAPIError); isProblem {
		panic(fmt.Sprint(err, string(problem.Body())))
	} else if err != nil {
		panic(err)
	}
	return &result
}

func step(kind, id, amount string) openapi.PlayStep {
	step := openapi.NewPlayStep(kind, id)
	step.SetAmount(amount)
	return *step
}

func bet(player, amount string) openapi.BatchItem {
	item := openapi.NewBatchItem("bet", player+"-"+amount, player)
	item.SetCurrency("EUR")
	item.SetAmount(amount)
	return *item
}

func main() {
	configuration := openapi.NewConfiguration()
	configuration.Servers[0].URL = os.Getenv("URL")
	api := openapi.NewAPIClient(configuration)
	platform, provider, admin := as("PLATFORM_KEY"), as("PROVIDER_KEY"), as("OPERATOR_KEY")
	player, restricted := os.Getenv("PLAYER"), os.Getenv("RESTRICTED")

	fmt.Println("player", must(api.PlayersApi.CreatePlayer(platform).PlayerCreate(*openapi.NewPlayerCreate(player)).Execute()).Id)
	deposit := openapi.NewDeposit(player+"-in", player, "EUR", "100", "bank")
	fmt.Println("deposit", must(api.PaymentsApi.Deposit(platform).Deposit(*deposit).Execute()).GetBalance())

	session := must(api.SessionsApi.OpenSession(platform).SessionOpen(*openapi.NewSessionOpen(player, "demo", "dice")).Execute())
	play := openapi.NewPlay(player, "EUR", []openapi.PlayStep{step("bet", player+"-bet", "10"), step("win", player+"-win", "5")})
	play.SetToken(session.Token)
	play.SetRound("r1")
	fmt.Println("play", must(api.PlayApi.SubmitPlay(provider).Play(*play).Execute()).GetAvailable())

	batch := openapi.NewBatch([]openapi.BatchItem{bet(player, "1"), bet(player, "500")})
	results := must(api.PlayApi.SubmitBatch(provider).Batch(*batch).Execute()).Results
	fmt.Println("batch", results[0].Code, results[0].GetBalance(), results[1].Code, results[1].Status)

	withdrawal := openapi.NewWithdrawal(player+"-out", player, "EUR", "4", "bank")
	fmt.Println("withdrawal", must(api.PaymentsApi.ReserveWithdrawal(platform).Withdrawal(*withdrawal).Execute()).GetAvailable())

	gift := openapi.NewCorrection(player+"-gift", player, "EUR", "50", "Goodwill")
	pending, response, err := api.SupportApi.CreateCorrection(as("AGENT_KEY")).Correction(*gift).Execute()
	fmt.Println("correction", response.StatusCode, must(pending, response, err).GetApproval())

	fmt.Println("history", must(api.PlayersApi.ListPlayerTransactions(platform, player).Execute()).Transactions[0].GetType())
	fmt.Println("report", must(api.ReportsApi.GetReport(platform, "players").Player(player).Execute()).Rows[0]["bets"])
	first := must(api.LedgerApi.ListEvents(platform).Player(player).Execute()).Events[0]
	fmt.Println("event", first.Type, first.Data["player"])

	key, policy, account := openapi.NewKeyUpdate(), openapi.NewPrincipalUpdate(), openapi.NewPlayerUpdate()
	key.SetExpiresAt(time.Date(2998, 1, 1, 0, 0, 0, 0, time.UTC))
	policy.SetRatePerS(70)
	account.SetStatus("self_excluded")
	must(api.AccessApi.UpdateKey(admin, restricted).KeyUpdate(*key).Execute())
	must(api.SetupApi.UpdateProvider(admin, restricted).PrincipalUpdate(*policy).Execute())
	must(api.PlayersApi.UpdatePlayer(platform, restricted).PlayerUpdate(*account).Execute())
}
