// A ledger stores the addresses of its shards, so each shard of a fixture always has the same ports.
// Other tests and the demo draw ports from 10000 on, and Linux's ephemeral ports begin at 32768.
// Importing this file reserves both blocks, and waits while another process has them.
import { reservePortsAt } from '../e2e/support/ports.js';

export const BASE_PORTS = { home: await reservePortsAt(9920), s2: await reservePortsAt(9960) };
export const WEBHOOK_PORT = BASE_PORTS.home + 20;

/** The playbooks' ports are fixed, so a fixture's hosts have loopback addresses that go with the first block. */
export const hostAddress = (n) => `127.${BASE_PORTS.home >> 8}.${BASE_PORTS.home & 255}.${n}`;
