<?php
// An integrator's day with openapi-generator's PHP client. languages.test.js checks what it prints.
use OpenAPI\Client\{Api, Configuration, Model};

function api(string $class, string $key): object
{
    return new $class(null, (new Configuration())->setHost(getenv('URL'))->setAccessToken(getenv($key)));
}

function say(string|int ...$words): void
{
    echo implode(' ', $words), "\n";
}

[$player, $restricted] = [getenv('PLAYER'), getenv('RESTRICTED')];
$money = fn ($id, $amount) => ['id' => "$player-$id", 'player' => $player, 'currency' => 'EUR', 'amount' => $amount];
$players = api(Api\PlayersApi::class, 'PLATFORM_KEY');
$payments = api(Api\PaymentsApi::class, 'PLATFORM_KEY');
$provider = api(Api\PlayApi::class, 'PROVIDER_KEY');

say('player', $players->createPlayer(new Model\PlayerCreate(['id' => $player]))->getId());
say('deposit', $payments->deposit(new Model\Deposit($money('in', '100') + ['gateway' => 'bank']))->getBalance());

$session = api(Api\SessionsApi::class, 'PLATFORM_KEY')
    ->openSession(new Model\SessionOpen(['player' => $player, 'provider' => 'demo', 'game' => 'dice']));
$step = fn ($type, $amount) => new Model\PlayStep(['type' => $type, 'id' => "$player-$type", 'amount' => $amount]);
say('play', $provider->submitPlay(new Model\Play([
    'player' => $player, 'currency' => 'EUR', 'token' => $session->getToken(), 'round' => 'r1',
    'steps' => [$step('bet', '10'), $step('win', '5')],
]))->getAvailable());

$bet = fn ($amount) => new Model\BatchItem($money($amount, $amount) + ['type' => 'bet']);
[$applied, $refused] = $provider->submitBatch(new Model\Batch(['transactions' => [$bet('1'), $bet('500')]]))->getResults();
say('batch', $applied->getCode(), $applied->getBalance(), $refused->getCode(), $refused->getStatus());

say('withdrawal', $payments->reserveWithdrawal(new Model\Withdrawal($money('out', '4') + ['gateway' => 'bank']))->getAvailable());

[$pending, $status] = api(Api\SupportApi::class, 'AGENT_KEY')
    ->createCorrectionWithHttpInfo(new Model\Correction($money('gift', '50') + ['reason' => 'Goodwill']));
say('correction', $status, $pending->getApproval());

say('history', $players->listPlayerTransactions($player)->getTransactions()[0]->getType());
say('report', api(Api\ReportsApi::class, 'PLATFORM_KEY')->getReport('players', player: $player)->getRows()[0]['bets']);
$first = api(Api\LedgerApi::class, 'PLATFORM_KEY')->listEvents(player: $player)->getEvents()[0];
say('event', $first->getType(), $first->getData()['player']);

api(Api\AccessApi::class, 'OPERATOR_KEY')
    ->updateKey($restricted, new Model\KeyUpdate(['expires_at' => new DateTime('2998-01-01T00:00:00Z')]));
api(Api\SetupApi::class, 'OPERATOR_KEY')->updateProvider($restricted, new Model\PrincipalUpdate(['rate_per_s' => 70]));
$players->updatePlayer($restricted, new Model\PlayerUpdate(['status' => 'self_excluded']));
