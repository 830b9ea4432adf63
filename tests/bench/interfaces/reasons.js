// The interfaces that have no case, and why. covered.py reads these lines.

/** @type {Record<string, string>} */
export const REASONS = {
  'ctl shard retract': 'It needs a payment that two shards have booked, which only the data of 0.2.0 has.',
};
