// A member of staff who works on one ticket through the API or florinctl, and obeys the notices.
// A typist has the steps and outcomes of a clerk (clerk.js), but no browser.
/** @import {Ticket} from './tickets.js' */
import { SEND } from '../staff/work.js';
import { otherRouteOf } from './meanwhile.js';

export class Typist {
  outcomes = [];

  /**
   * @param {keyof typeof SEND} route
   * @param {Ticket} ticket One with `work`.
   */
  constructor(cluster, route, who, ticket, player) {
    Object.assign(this, { cluster, route, who, ticket, player });
  }

  send(more) {
    return SEND[this.route](this.cluster, this.who, this.work, { ...this.view, ...more });
  }

  /** Returns whether the ticket is still to do. */
  async look() {
    const { cluster, ticket, player } = this;
    const read = (path) => cluster.ok('auditor', 'GET', `/v1/${path}`);
    const { last_seq: seq } = await read(`players/${player}`);
    this.work = ticket.work(player);
    this.view = this.work.path.startsWith('approvals') ? {} : { since_seq: seq };
    const { transactions } = await read(`players/${player}/transactions?type=correction`);
    return !(await ticket.paid?.(player) > 0 || transactions.some(({ id }) => id === otherRouteOf(player)));
  }

  /** Returns whether the typist goes on to confirm. */
  async review(meanwhile) {
    await meanwhile?.();
    const { outcome, body } = await this.send({ dry_run: true });
    const isWarned = outcome === 'refused' || body.replayed || body.notices.some(({ stops }) => stops);
    if (isWarned) this.outcomes.push('warned');
    return !isWarned;
  }

  /** @param {'request' | 'response'} [lost] */
  async confirm(lost) {
    const { outcome, body } = lost === 'request' ? {} : await this.send();
    if (outcome === 'waiting') this.approval = body.approval;
    if (lost) this.outcomes.push('unknown');
    else if (outcome === 'booked') this.outcomes.push(body.replayed ? 'repeat' : 'success');
    else this.outcomes.push(outcome);
    if (!lost) this.outcomes.push(`${this.route}: ${this.outcomes.at(-1)}`);
  }

  retry() {
    return this.confirm();
  }
}
