// Sends one call: signs each attempt, and tries the nodes in turn until a response is final.
import { createHash, createHmac } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { isUint8Array } from 'node:util/types';

import { OutcomeUnknownError, ProblemError, UnavailableError } from './errors.js';
import type { Attempt, Options, Problem, Settings } from './types.js';

export interface Call<T> extends Settings {
  method: string;
  target: string;
  /** Text and bytes are sent as CSV, anything else as JSON. */
  body?: unknown;
  /** A repeat would act again, so an attempt that may have arrived is the last. */
  once?: boolean;
  /** Reads a 2xx response. If it throws, the attempt counts as unanswered. */
  read: (response: Response) => Promise<T>;
}

interface Failure {
  error: Error;
  /** The node may have applied the request. */
  unknown: boolean;
  final?: boolean;
  /** Its certificate was rejected, or `fetch` bans its port. Waiting cures neither. */
  untrusted?: boolean;
  retryAfterMs?: number;
}

const NEVER_CONNECTED = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT|ERR_SSL_WRONG_VERSION_NUMBER)$/;
/** Node's codes for a certificate that fails verification. Alerts from the peer start with ERR_SSL. */
const UNTRUSTED = /^(?!ERR_SSL).*CERT|^(UNABLE_TO_VERIFY_LEAF_SIGNATURE|INVALID_CA|INVALID_PURPOSE|PATH_LENGTH_EXCEEDED)$/;
const LEADER_SEARCH_EVERY_MS = 5000;
const LEADER_PROBE_MS = 2000;
const LEADER_PATIENCE_MS = 1000;
const DECIDED = ['idempotency_conflict', 'already_exists', 'approval_rejected', 'approval_expired'];

export async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  await delay(ms, undefined, { signal }).catch(() => signal?.throwIfAborted());
}

/** Any number of calls may wait on one signal. Each removes its listener when it ends. */
function allowListeners(signal: AbortSignal): void {
  try {
    setMaxListeners(Infinity, signal);
  } catch {
    // A signal that is not Node's own has no limit.
  }
}

/** Where Node.js and the package undici keep the dispatcher of `fetch`, with the program's proxy settings. */
const GLOBAL_DISPATCHER = Symbol.for('undici.globalDispatcher.2');

/**
 * An aborted request closes its connection only in HTTP/1.1. In HTTP/2, which `fetch` would negotiate
 * with a load balancer, every retry would use the same dead connection.
 */
function fetchHttp1(url: string, init: RequestInit): Promise<Response> {
  const headers = new Headers(init.headers); // loads undici, which sets the dispatcher
  const shared = Reflect.get(globalThis, GLOBAL_DISPATCHER) as RequestInit['dispatcher'];
  const dispatcher = shared?.compose((dispatch) => (options, handler) => {
    const http1 = { ...options, allowH2: false };
    return dispatch(http1, handler);
  });
  return fetch(url, { ...init, headers, dispatcher });
}

function lostConnection(error: Error): Failure {
  const cause = error.cause as (NodeJS.ErrnoException & Partial<AggregateError>) | undefined;
  // A name with several addresses fails with an error for each.
  const first = (cause?.errors?.[0] ?? cause) as NodeJS.ErrnoException | undefined;
  if (first?.message === 'bad port') {
    return { error: new Error('fetch refuses this port. Serve Florin on another one.'), unknown: false, untrusted: true };
  }
  const untrusted = UNTRUSTED.test(first?.code ?? '');
  const unsent = untrusted || first?.syscall === 'connect' || NEVER_CONNECTED.test(first?.code ?? '');
  return { error: first?.message ? first : error, unknown: !unsent, untrusted };
}

/** A proxy's error has no problem in it, and says nothing about what the node did. */
async function refusal(response: Response): Promise<Failure> {
  const { status, statusText, headers } = response;
  const sent = (await response.json().catch(() => null)) as Problem | null;
  const problem = sent?.code ? sent : { status, code: 'http_error', title: statusText };
  const unknown = sent?.code ? status === 500 || status === 504 : status >= 500;
  const later = [408, 429, 503].includes(status) && problem.code !== 'reports_disabled';
  const retryAfterMs = Number(headers.get('Retry-After')) * 1000 || 0;
  return { error: new ProblemError(problem), unknown, final: !unknown && !later, retryAfterMs };
}

/** Any other rejection speaks only for its own attempt: an earlier one may still have been applied. */
function decidesId(error: Error): boolean {
  if (!(error instanceof ProblemError)) return false;
  return error.problem.seq !== undefined || DECIDED.includes(error.code);
}

/** Reads stay on the current node: the leader may serve no reports. */
function isWrite({ method, target }: Call<unknown>): boolean {
  return method !== 'GET' && !/^\/v1\/(verify|reconciliations)/.test(target);
}

function originOf(endpoint: string): string {
  if (!/^https?:\/\/[^/?#@]+\/?$/.test(endpoint)) {
    throw new TypeError('Each endpoint must be a URL without a path, such as https://node1:8443.');
  }
  return new URL(endpoint).origin;
}

async function leads(endpoint: string): Promise<boolean> {
  const init = { redirect: 'manual', signal: AbortSignal.timeout(LEADER_PROBE_MS) } as const;
  const response = await fetchHttp1(`${endpoint}/readyz?leader=true`, init);
  await response.arrayBuffer();
  return response.ok;
}

export class Transport {
  readonly #endpoints: string[];
  readonly #key: Options['key'];
  /** The node that is asked first. It changes only when that node fails. */
  #current = 0;
  /** The node that writes go to instead, until it fails or keeps a write waiting. */
  #leader?: number;
  #nextSearchMs = 0;

  constructor({ endpoints, key }: Options) {
    const listed = typeof endpoints === 'string' ? endpoints.split(',') : (endpoints ?? []);
    if (listed.length === 0) throw new TypeError('Give the URL of at least one node in endpoints.');
    this.#endpoints = listed.map((endpoint) => originOf(endpoint.trim()));
    // A key that was read from a file ends with a newline.
    this.#key = typeof key === 'string' ? key.trim() : key && { ...key, secret: key.secret.trim() };
    if (/[^ -~]/.test(typeof this.#key === 'string' ? this.#key : (this.#key?.id ?? ''))) {
      throw new TypeError('The key has a character that an HTTP header cannot hold.');
    }
  }

  /** Prefers the next node from now on. */
  moveOn(): void {
    this.#current = (this.#current + 1) % this.#endpoints.length;
  }

  #distrust(node: number): void {
    if (this.#leader === node) this.#leader = undefined;
  }

  /** No call waits for the search, and no call goes to a node that has not answered it. */
  #seekLeader({ headers }: Response): void {
    if (this.#endpoints.length < 2 || headers.get('Florin-Node') === headers.get('Florin-Leader')) return;
    if (performance.now() < this.#nextSearchMs) return;
    this.#nextSearchMs = performance.now() + LEADER_SEARCH_EVERY_MS;
    const probes = this.#endpoints.map(async (endpoint, node) => {
      if (await leads(endpoint)) return node;
      throw new Error('not the leader');
    });
    void Promise.any(probes).catch(() => undefined).then((node) => (this.#leader = node));
  }

  async send<T>(call: Call<T>): Promise<T> {
    const { method, target, body, deadlineMs = 30_000, attemptMs = 10_000 } = call;
    const isCsv = typeof body === 'string' || isUint8Array(body);
    // Encoded once, so that a caller who reuses the object cannot change a retry.
    const bytes = body === undefined ? undefined : Buffer.from(isCsv ? body : JSON.stringify(body));
    const type = isCsv ? 'text/csv' : 'application/json';
    const endMs = performance.now() + deadlineMs;
    const nodes = this.#endpoints.length;
    let mayBeApplied = false;
    let untrustedInARow = 0;
    if (call.signal) allowListeners(call.signal);

    const first = isWrite(call) ? (this.#leader ?? this.#current) : this.#current;
    for (let tries = 1, node = first; ; tries++) {
      const limitMs = Math.max(1, Math.min(attemptMs, endMs - performance.now()));
      const patience = isWrite(call) ? setTimeout(() => this.#distrust(node), LEADER_PATIENCE_MS) : undefined;
      const outcome = await this.#attempt(call, this.#endpoints[node]!, limitMs, type, bytes).finally(() => clearTimeout(patience));
      if ('result' in outcome) return outcome.result;

      const { error, unknown, final, untrusted, retryAfterMs = 0 } = outcome;
      const status = error instanceof ProblemError ? error.status : 0;
      mayBeApplied ||= unknown && method !== 'GET';
      untrustedInARow = untrusted ? untrustedInARow + 1 : 0;
      if (final && (!mayBeApplied || decidesId(error))) throw error;

      // A throttle is about the caller, so it is waited out on the same node.
      if (status !== 429) {
        this.#distrust(node);
        if (this.#current === node) this.moveOn();
        node = (node + 1) % nodes;
      }
      const backoffMs = Math.min(1000, 50 * 2 ** (tries / nodes)) * (0.5 + Math.random() / 2);
      const waitMs = status === 429 || tries % nodes === 0 ? Math.max(backoffMs, retryAfterMs) : 0;
      const isFutile = final || untrustedInARow === nodes || (mayBeApplied && call.once);
      if (isFutile || performance.now() + waitMs >= endMs) {
        throw new (mayBeApplied ? OutcomeUnknownError : UnavailableError)(`${method} ${target}`, error);
      }
      await sleep(waitMs, call.signal);
    }
  }

  async #attempt<T>(
    call: Call<T>,
    endpoint: string,
    limitMs: number,
    type: string,
    bytes?: Buffer,
  ): Promise<{ result: T } | Failure> {
    const { method, target, body, signal } = call;
    signal?.throwIfAborted();
    const controller = new AbortController();
    const abort = () => controller.abort(new Error(`${endpoint} did not respond in time.`));
    const timer = setTimeout(abort, Math.min(limitMs, 2 ** 31 - 1));
    signal?.addEventListener('abort', abort);
    const startMs = performance.now();
    const attempt: Attempt = { method, target, endpoint, body, elapsedMs: 0 };
    let outcome: { result: T } | Failure;
    try {
      const headers = {
        ...this.#credentials(method, target, bytes),
        ...(bytes && { 'Content-Type': type }),
        // Below our own limit, so that the node's answer still arrives.
        'Florin-Timeout-Ms': String(Math.min(30_000, Math.ceil(limitMs * 0.8))),
      };
      const init = { method, headers, body: bytes, signal: controller.signal };
      const response = await fetchHttp1(endpoint + target, { ...init, redirect: 'manual' });
      attempt.status = response.status;
      if (response.ok && isWrite(call)) this.#seekLeader(response);
      outcome = response.ok ? { result: await call.read(response) } : await refusal(response);
    } catch (error) {
      signal?.throwIfAborted();
      outcome = lostConnection(error as Error);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    }
    const seen = 'result' in outcome ? outcome : { error: outcome.error };
    call.onAttempt?.({ ...attempt, ...seen, elapsedMs: performance.now() - startMs });
    return outcome;
  }

  #credentials(method: string, target: string, bytes?: Buffer): Record<string, string> {
    const key = this.#key;
    if (!key) return {};
    if (typeof key === 'string') return { Authorization: `Bearer ${key}` };
    const now = String(Date.now());
    const digest = createHash('sha256').update(bytes ?? '').digest('hex');
    const hmac = createHmac('sha256', key.secret).update([method, target, now, digest].join('\n'));
    return { 'Florin-Key': key.id, 'Florin-Timestamp': now, 'Florin-Signature': hmac.digest('hex') };
  }
}
