// An integrator's day with openapi-generator's Java client. languages.test.js checks what it prints.
import java.lang.reflect.Method;
import java.net.URI;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiResponse;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

public class Day {
    static final String PLAYER = System.getenv("PLAYER");
    static final String RESTRICTED = System.getenv("RESTRICTED");

    static ApiClient clientOf(String key) {
        URI url = URI.create(System.getenv("URL"));
        return new ApiClient().setHost(url.getHost()).setPort(url.getPort())
            .setRequestInterceptor(request -> request.header("Authorization", "Bearer " + System.getenv(key)));
    }

    static BatchItem betOf(String amount) {
        return new BatchItem().type(BatchItem.TypeEnum.BET).id(PLAYER + "-" + amount).player(PLAYER).currency("EUR").amount(amount);
    }

    /** Calls a method with these arguments, by position, and null for its dozens of other parameters. */
    static Object get(Object api, String name, Map<Integer, Object> arguments) throws Exception {
        Method method = Arrays.stream(api.getClass().getMethods()).filter(each -> each.getName().equals(name)).findFirst().get();
        Object[] values = new Object[method.getParameterCount()];
        arguments.forEach((position, value) -> values[position] = value);
        return method.invoke(api, values);
    }

    static void play(ApiClient platform, PlayApi provider) throws Exception {
        SessionToken session = new SessionsApi(platform).openSession(new SessionOpen().player(PLAYER).provider("demo").game("dice"));
        PlayResult play = provider.submitPlay(new Play().player(PLAYER).currency("EUR").token(session.getToken()).round("r1")
            .addStepsItem(new PlayStep().type(PlayStep.TypeEnum.BET).id(PLAYER + "-bet").amount("10"))
            .addStepsItem(new PlayStep().type(PlayStep.TypeEnum.WIN).id(PLAYER + "-win").amount("5")));
        System.out.println("play " + play.getAvailable());

        List<BatchResult> results = provider.submitBatch(new Batch().transactions(List.of(betOf("1"), betOf("500")))).getResults();
        System.out.printf("batch %s %s %s %d%n", results.get(0).getCode(), results.get(0).getBalance(), results.get(1).getCode(), results.get(1).getStatus());
    }

    static void read(ApiClient platform) throws Exception {
        History history = (History) get(new PlayersApi(platform), "listPlayerTransactions", Map.of(0, PLAYER));
        System.out.println("history " + history.getTransactions().get(0).getType());
        Report report = (Report) get(new ReportsApi(platform), "getReport", Map.of(0, "players", 14, PLAYER));
        System.out.println("report " + report.getRows().get(0).get("bets"));
        Event first = new LedgerApi(platform).listEvents(null, null, PLAYER, null, null, null).getEvents().get(0);
        System.out.println("event " + first.getType() + " " + first.getData().get("player"));
    }

    public static void main(String[] arguments) throws Exception {
        ApiClient platform = clientOf("PLATFORM_KEY");
        ApiClient admin = clientOf("OPERATOR_KEY");
        PaymentsApi payments = new PaymentsApi(platform);

        System.out.println("player " + new PlayersApi(platform).createPlayer(new PlayerCreate().id(PLAYER)).getId());
        Deposit deposit = new Deposit().id(PLAYER + "-in").player(PLAYER).currency("EUR").amount("100").gateway("bank");
        System.out.println("deposit " + payments.deposit(deposit).getBalance());
        play(platform, new PlayApi(clientOf("PROVIDER_KEY")));
        Withdrawal withdrawal = new Withdrawal().id(PLAYER + "-out").player(PLAYER).currency("EUR").amount("4").gateway("bank");
        System.out.println("withdrawal " + payments.reserveWithdrawal(withdrawal).getAvailable());

        Correction gift = new Correction().id(PLAYER + "-gift").player(PLAYER).currency("EUR").amount("50").reason("Goodwill");
        ApiResponse<Transaction> pending = new SupportApi(clientOf("AGENT_KEY")).createCorrectionWithHttpInfo(gift);
        System.out.println("correction " + pending.getStatusCode() + " " + pending.getData().getApproval());
        read(platform);

        new AccessApi(admin).updateKey(RESTRICTED, new KeyUpdate().expiresAt(Date.from(Instant.parse("2998-01-01T00:00:00Z"))));
        new SetupApi(admin).updateProvider(RESTRICTED, new PrincipalUpdate().ratePerS(70));
        new PlayersApi(platform).updatePlayer(RESTRICTED, new PlayerUpdate().status(PlayerUpdate.StatusEnum.SELF_EXCLUDED));
    }
}
