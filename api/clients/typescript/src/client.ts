import { ApprovalPendingError } from './errors.js';
import { type Delivery, readEvents } from './events.js';
import { sleep, Transport } from './transport.js';
import type { EventQuery, Input, Method, Options, PagedPath, Path, Result, Routes, Settings } from './types.js';

type Values = Record<string, string | number | boolean | undefined>;
type Request = Settings & { path?: Values; query?: Values; body?: unknown };

/** The second argument of a call. It is optional if the operation requires nothing. */
type Arguments<P extends keyof Routes, M extends Method> =
  object extends Input<P, M> ? [request?: Input<P, M> & Settings] : [request: Input<P, M> & Settings];

function targetOf(route: string, { path = {}, query = {} }: Request): string {
  const filled = route.replace(/\{(\w+)\}/g, (_, name: string) => {
    const id = String(path[name] ?? '');
    // URL parsers resolve dot segments even when encoded, so the call would go to another route.
    if (/^\.{0,2}$/.test(id)) throw new TypeError(`${route}: path.${name} is missing, "." or "..".`);
    return encodeURIComponent(id);
  });
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value != null) search.set(name, String(value));
  }
  return [filled, search.toString().replaceAll('+', '%20')].filter(Boolean).join('?');
}

/** The writes that no id protects, and whose repeat does harm or must fail. */
function actsAgain(route: string, body: unknown): boolean {
  const { key, status, if_revision: revision } = (body ?? {}) as Values;
  // The first `active` can end a self-exclusion. A second would lift the block beneath it.
  if (route === '/v1/players/{player}') return status === 'active' && !revision;
  if (route === '/v1/keys') return !key;
  return ['/v1/cluster/transfer', '/v1/sso/finish', '/v1/bulk-jobs/{id}/resume'].includes(route);
}

const CHAINS = ['/v1/ledger', '/v1/audit'];

/** The parameter that takes a page's `next`. */
function cursorOf(route: PagedPath, query: Values = {}): string {
  if (route === '/v1/audit') return query.from === undefined ? 'before' : 'from';
  if (route === '/v1/players/{player}/transactions') return 'before';
  return ['/v1/ledger', '/v1/cluster/rejected', '/v1/cluster/waived'].includes(route) ? 'from' : 'after';
}

/** A client for one key. Share it between concurrent calls. */
export class Florin {
  readonly #transport: Transport;
  readonly #settings: Settings;

  constructor(options: Options) {
    const { deadlineMs, attemptMs, signal, onAttempt } = options;
    this.#transport = new Transport(options);
    this.#settings = { deadlineMs, attemptMs, signal, onAttempt };
  }

  get<P extends Path<'get'>>(route: P, ...[request]: Arguments<P, 'get'>) {
    return this.#json('GET', route, request) as Promise<Result<P, 'get'>>;
  }

  post<P extends Path<'post'>>(route: P, ...[request]: Arguments<P, 'post'>) {
    return this.#json('POST', route, request) as Promise<Result<P, 'post'>>;
  }

  patch<P extends Path<'patch'>>(route: P, ...[request]: Arguments<P, 'patch'>) {
    return this.#json('PATCH', route, request) as Promise<Result<P, 'patch'>>;
  }

  delete<P extends Path<'delete'>>(route: P, ...[request]: Arguments<P, 'delete'>) {
    return this.#json('DELETE', route, request) as Promise<Result<P, 'delete'>>;
  }

  /** Reads a response that is not JSON, such as a report with `format: 'csv'`, into memory. */
  download<P extends keyof Routes>(route: P, ...[request]: Arguments<P, 'get'>): Promise<Uint8Array> {
    return this.#send('GET', route, request, async (r) => new Uint8Array(await r.arrayBuffer()));
  }

  /** Every page of a list, up to the present. A page can be empty. */
  async *pages<P extends PagedPath>(
    route: P,
    ...[first]: Arguments<P, 'get'>
  ): AsyncGenerator<Result<P, 'get'>> {
    let request: Request = first ?? {};
    const cursor = cursorOf(route, request.query);
    for (;;) {
      const page = await this.#json('GET', route, request);
      yield page as Result<P, 'get'>;
      const { next, more } = page as { next?: string | number | null; more?: boolean };
      if (next == null || more === false) return;
      // With the last hash, a restore between two pages gives `history_changed`.
      const { entries, actions } = page as Record<string, { hash?: string }[] | undefined>;
      const hash = cursor === 'from' && CHAINS.includes(route) ? (entries ?? actions)?.at(-1)?.hash : undefined;
      request = { ...request, query: { ...request.query, next: undefined, [cursor]: next, prev_hash: hash } };
    }
  }

  /**
   * Follows one shard's events until the loop ends or the signal aborts, reconnecting for as long
   * as it takes. Throws only a final problem, such as `history_changed`, or an UnavailableError if
   * no node has a trusted certificate.
   */
  async *events(request: Settings & { query?: EventQuery } = {}): AsyncGenerator<Delivery> {
    const { signal, attemptMs = 10_000 } = { ...this.#settings, ...request };
    const open = (response: Response) => Promise.resolve(response.body!);
    const query: Values = { ...request.query };
    try {
      const call = { ...request, query, deadlineMs: Infinity };
      // Fixes the start, which `since: 'now'` would move at each reconnect.
      if (query.since === 'now' && !query.after) {
        query.after = ((await this.#json('GET', '/v1/events', call)) as { next: string }).next;
      }
      for (;;) {
        const stream = await this.#send('GET', '/v1/events/stream', call, open);
        for await (const delivery of readEvents(stream, attemptMs, signal)) {
          query.after = delivery.cursor;
          yield delivery;
        }
        this.#transport.moveOn();
        await sleep(100, signal);
      }
    } catch (error) {
      if (!signal?.aborted) throw error;
    }
  }

  async #json(method: string, route: string, request: Request = {}): Promise<unknown> {
    if ((request.query?.format ?? 'json') !== 'json') {
      throw new TypeError(`${route}: use download() for a format other than JSON.`);
    }
    let pending = false;
    const result = await this.#send(method, route, request, (response) => {
      pending = response.status === 202;
      return response.json();
    });
    if (pending) throw new ApprovalPendingError((result as { approval: string }).approval);
    return result;
  }

  async #send<T>(
    method: string,
    route: string,
    request: Request = {},
    read: (response: Response) => Promise<T>,
  ): Promise<T> {
    const once = actsAgain(route, request.body);
    const target = targetOf(route, request);
    return this.#transport.send({ ...this.#settings, ...request, method, target, once, read });
  }
}
