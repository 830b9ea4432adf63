// Helpers of the tests of events.

export const typesOf = (events) => events.map(({ type }) => type);

/** The events of all pages, up to the present. */
export async function listEvents(cluster, query, after = '') {
  const events = [];
  for (let page = { next: after, more: true }; page.more; ) {
    page = await cluster.ok('platform', 'GET', `/v1/events?after=${page.next}${query && `&${query}`}`);
    events.push(...page.events);
  }
  return events;
}
