// Helpers of the staff tests.

/** Creates a platform key with these rights, and returns its credential. */
export async function addStaff(cluster, principal, rights) {
  const key = await cluster.ok('operator', 'POST', '/v1/keys', { principal, role: 'platform', ...rights });
  return key.credential;
}
