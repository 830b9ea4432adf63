// Waiting, seeded randomness, exact amounts and subprocesses for end-to-end tests.
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';

/** Polls until `probe` returns a truthy value, and returns it. An exception counts as "not yet". */
export async function waitFor(what, probe, limitMs = 90_000) {
  const deadline = Date.now() + limitMs;
  let cause;
  do {
    try {
      const value = await probe();
      if (value) return value;
      cause = undefined;
    } catch (error) {
      cause = error;
    }
    await sleep(50);
  } while (Date.now() < deadline);
  throw new Error(`timed out waiting for ${what}`, { cause });
}

/** A repeatable generator: `int(n)` is 0 to n - 1, `pick(list)` is one element. */
export function seededRandom(seed) {
  let state = BigInt(seed);
  const int = (n) => {
    state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n);
    return Number(state >> 32n) % n;
  };
  return { int, pick: (list) => list[int(list.length)] };
}

/** An amount from a response, such as "12.50000", as a BigInt of minor units. */
export const minor = (amount) => BigInt(amount.replace('.', ''));

/** Runs a program to its end. Resolves to { code, stdout, stderr }, whatever the exit code. */
export function run(program, args, { input = '', ...options } = {}) {
  return new Promise((resolve) => {
    const done = (error, stdout, stderr) =>
      resolve({ code: error ? (error.code ?? error.signal) : 0, stdout, stderr });
    const child = execFile(program, args.map(String), { maxBuffer: 1 << 28, ...options }, done);
    child.stdin.on('error', () => {}).end(input); // the program need not read its input
  });
}
