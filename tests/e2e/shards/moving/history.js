// A random history of rounds and payments. It does not predict answers: the caller reports which
// transactions took effect, and later ones build on those.
import { PROVIDERS } from './counterparts.js';

const ODD_IDS = ['', '', '', '', '', '', ' é/?', 'y'.repeat(150)];

/** A story is one round or one deposit: { counterpart, player, booked, missing }. */
export class History {
  stories = [];
  #count = 0;

  constructor(random, players) {
    this.random = random;
    this.players = players;
  }

  /** The next request: { story, transaction, isRetry }. */
  next() {
    const { int, pick } = this.random;
    const dice = int(100);
    if (dice < 15 || this.stories.length === 0) return this.#bet(this.#newStory(pick(Object.keys(PROVIDERS))));
    if (dice < 20) return this.#request(this.#newStory('stripe'), { type: 'deposit', cents: 1000 + int(9000) });
    const story = pick(this.stories);
    if (story.booked.length === 0) return this.next();
    if (dice < 40) return { story, transaction: pick(story.booked), isRetry: true };
    return (story.counterpart === 'stripe' ? this.#afterDeposit(story) : this.#inRound(story)) ?? this.next();
  }

  /** Ends about half of the stories that await no result. Their counterparts send nothing more. */
  finishSome() {
    const isWon = ({ booked }, bet) => booked.some((t) => t.bet === bet);
    const canEnd = (story) => story.booked.every((t) => t.type !== 'bet' || isWon(story, t));
    this.stories = this.stories.filter((story) => !canEnd(story) || this.random.int(2));
  }

  #newStory(counterpart) {
    const story = { counterpart, player: this.random.pick(this.players), round: this.#id('round'), booked: [], missing: [] };
    this.stories.push(story);
    return story;
  }

  #id(prefix) {
    return `${prefix}-${++this.#count}${this.random.pick(ODD_IDS)}`;
  }

  #request(story, fields) {
    return { story, transaction: { id: this.#id(fields.type), round: story.round, closes: false, ...fields } };
  }

  #bet(story) {
    const { int, pick } = this.random;
    const isFree = PROVIDERS[story.counterpart].hasFreeBets && int(8) === 0;
    return this.#request(story, { type: 'bet', cents: 1 + int(pick([500, 500, 6000])), isFree });
  }

  #inRound(story) {
    const { int, pick } = this.random;
    const dice = int(100);
    const bets = story.booked.filter(({ type }) => type === 'bet');
    if (story.missing.length > 0 && dice < 30) return { story, transaction: story.missing.pop() };
    if (dice < 20 || bets.length === 0) return this.#bet(story);
    if (dice < 60) {
      const bet = pick(bets);
      const cents = pick([0, 1, 1, 1]) * int(2500);
      return this.#request(story, { type: 'win', bet, cents, isFree: bet.isFree, closes: int(3) === 0 });
    }
    if (dice < 66) {
      // The rollback overtakes its bet.
      story.missing.push(this.#bet(story).transaction);
      return this.#request(story, { type: 'rollback', original: story.missing.at(-1) });
    }
    const { canReverse, listsRollbacks } = PROVIDERS[story.counterpart];
    const candidates = story.booked.filter(canReverse);
    const original = pick(candidates);
    const further = listsRollbacks && int(2) ? candidates.filter((t) => t !== original && int(2)) : undefined;
    return this.#request(story, { type: 'rollback', original, further });
  }

  #afterDeposit(story) {
    const { int, pick } = this.random;
    const [deposit, ...later] = story.booked;
    const standing = later.filter((t) => t.type !== 'reversal' && !later.some(({ original }) => original === t));
    if (standing.length > 0 && int(2)) {
      const original = pick(standing);
      const isPart = original.type === 'chargeback' && int(2);
      return this.#request(story, { type: 'reversal', original, cents: isPart ? 1 + int(original.cents - 1) : undefined });
    }
    if (int(2) && !later.some(({ type }) => type === 'chargeback')) {
      return this.#request(story, { type: 'chargeback', original: deposit, cents: deposit.cents });
    }
    const left = standing.reduce((cents, t) => cents - t.cents, deposit.cents);
    return left > 0 ? this.#request(story, { type: 'refund', original: deposit, cents: pick([left, 1 + int(left)]) }) : undefined;
  }
}
