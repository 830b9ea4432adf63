// The types of requests and responses, derived from the generated schema.ts.
import type { components, paths as Described } from './schema.js';

type GetReport = Described['/v1/reports/{name}']['get'];
type ReportRoute = `/v1/reports/${GetReport['parameters']['path']['name']}`;

/** The described routes, and each report under its own path, such as `/v1/reports/ggr`. */
export type Routes = Described & {
  [P in Exclude<ReportRoute, keyof Described>]: Omit<Described['/v1/reports/{name}'], 'get'> & {
    get: Omit<GetReport, 'parameters'> & { parameters: Omit<GetReport['parameters'], 'path'> };
  };
};

/** Every named type of the API, such as `Schemas['Bet']`. */
export type Schemas = components['schemas'];
export type Event = Schemas['Event'];
export type Problem = Schemas['Problem'];

/** Editors complete the known codes. A later release of Florin may send others. */
export type ErrorCode = Schemas['ErrorCode'] | (string & {});

export type Method = 'get' | 'post' | 'patch' | 'delete';

type Json<T> = T extends { content: { 'application/json': infer Body } } ? Body : never;

/** The body of a success. It leaves out 202, which the client throws. */
export type Result<P extends keyof Routes, M extends Method> = Routes[P][M] extends {
  responses: infer R;
}
  ? Json<R[keyof R & (200 | 201)]>
  : never;

/** The paths that answer the method with JSON. */
export type Path<M extends Method> = {
  [P in keyof Routes]: [Result<P, M>] extends [never] ? never : P;
}[keyof Routes];

type Body<T> = T extends { content: { 'text/csv': unknown } } ? string | Uint8Array : Json<T>;

/** The `path`, `query` and `body` that an operation takes. */
export type Input<P extends keyof Routes, M extends Method> = Routes[P][M] extends infer Operation
  ? (Operation extends { parameters: infer In } ? Omit<In, 'header' | 'cookie'> : never) & {
      [K in keyof Operation as K extends 'requestBody' ? 'body' : never]: Body<Operation[K]>;
    }
  : never;

/** The paths whose responses have a `next`. */
export type PagedPath = {
  [P in Path<'get'>]: 'next' extends keyof Result<P, 'get'> ? P : never;
}[Path<'get'>];

export type EventQuery = NonNullable<Input<'/v1/events/stream', 'get'>['query']>;

/** One request to one node. It holds no credential, but a body may hold a token or password. */
export interface Attempt {
  method: string;
  /** The path with its query. */
  target: string;
  endpoint: string;
  body?: unknown;
  elapsedMs: number;
  /** Absent if no response arrived. */
  status?: number;
  result?: unknown;
  error?: Error;
}

/** Set for the client, or for one call. */
export interface Settings {
  /** How long a call goes on retrying. Default: 30,000. */
  deadlineMs?: number;
  /** How long to wait for one node. Default: 10,000. */
  attemptMs?: number;
  /** Ends a call with the signal's reason. A write may still be applied. */
  signal?: AbortSignal;
  /** Called after each attempt, for logs and metrics. */
  onAttempt?: (attempt: Attempt) => void;
}

export interface Options extends Settings {
  /** The nodes' URLs, as a list or separated by commas. */
  endpoints: string | string[];
  /** `KEYID.SECRET` for a bearer key, or `{id, secret}` for an HMAC key. */
  key?: string | { id: string; secret: string };
}
