// Random bets, wins and rollbacks of the players busy, two and late, in EUR and USD.
const PLAYERS = ['busy', 'busy', 'busy', 'busy', 'two', 'late'];

/** Returns a function that sends so many batches. Ids begin with `prefix`. `bets` has the earlier bets, and gets the new ones. */
export function randomPlay(cluster, { int, pick }, prefix, bets) {
  let serial = 0;

  function transaction() {
    const id = `${prefix}${serial++}`;
    const earlier = bets.at(int(10) ? -1 - int(20) : int(20));
    if (earlier?.currency === 'EUR' && int(4) === 0) {
      const { player, currency } = earlier;
      return int(2) ? { ...earlier, type: 'win', id, bet: earlier.id } : { type: 'rollback', id, player, currency, original: earlier.id };
    }
    bets.push({ type: 'bet', id, player: pick(PLAYERS), currency: int(10) ? 'EUR' : 'USD', amount: '1', round: `r${prefix}${serial >> 3}` });
    return bets.at(-1);
  }

  return async (batches) => {
    for (let i = 0; i < batches; i++) {
      await cluster.ok('provider', 'POST', '/v1/batches', { transactions: Array.from({ length: 200 }, transaction) });
    }
  };
}
