// A ledger stores the addresses of its shards, so each shard of a fixture always has the same ports.
// They lie below those that other tests draw. Importing this file reserves them.
import { reservePortsAt } from '../e2e/support/ports.js';

export const BASE_PORTS = { home: await reservePortsAt(9920), s2: await reservePortsAt(9960) };
export const WEBHOOK_PORT = BASE_PORTS.home + 20;
