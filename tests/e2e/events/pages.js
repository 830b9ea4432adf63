// Reads GET /v1/events to its end.

export const playerOf = ({ data }) => data.player ?? data.operation?.player;

export async function eventsOf(cluster, query) {
  const events = [];
  for (let page = { more: true }; page.more; events.push(...page.events)) {
    page = await cluster.ok('auditor', 'GET', `/v1/events?${new URLSearchParams({ ...query, ...(page.next && { after: page.next }) })}`);
  }
  return events;
}
