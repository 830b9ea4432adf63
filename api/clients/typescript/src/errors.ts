import type { ErrorCode, Problem } from './types.js';

/** Florin rejected the request. Sending it again unchanged will not help, unless `problem.retry` is set. */
export class ProblemError extends Error {
  override name = 'ProblemError';
  readonly status: number;
  readonly code: ErrorCode;

  constructor(readonly problem: Problem) {
    super(`${problem.status} ${problem.code}: ${problem.detail ?? problem.title}`);
    this.status = problem.status;
    this.code = problem.code;
  }
}

/** No money has moved: a colleague must approve. The same call gives the outcome afterwards. */
export class ApprovalPendingError extends Error {
  override name = 'ApprovalPendingError';

  constructor(readonly approval: string) {
    super(`The operation waits for approval ${approval}. No money has moved.`);
  }
}

/** A write may have been applied. Send it again with the same id; a new id could apply it twice. */
export class OutcomeUnknownError extends Error {
  override name = 'OutcomeUnknownError';

  constructor(call: string, cause: Error) {
    super(`${call} may have been applied. The last attempt: ${cause.message}`, { cause });
  }
}

/** No node served the call, and it changed nothing. Send it again later. */
export class UnavailableError extends Error {
  override name = 'UnavailableError';

  constructor(call: string, cause: Error) {
    super(`No node served ${call}. The last attempt: ${cause.message}`, { cause });
  }
}
