import type { TestCluster } from '../../../local-cluster/testCluster.ts';

const EVALUATIONS =
  /^apiserver_admission_match_condition_evaluation_seconds_count\{.*name="([^"]+)".*\} (\d+)$/gm;

/**
 * Names each policy and webhook whose match conditions the API server evaluated in vain for a
 * request. Assumes that nobody else writes Pods meanwhile.
 */
export async function policiesMet(
  cluster: TestCluster,
  request: () => Promise<unknown>,
): Promise<readonly string[]> {
  const counts = new Map<string, number>();
  const add = async (sign: number) => {
    const metrics = await cluster.kubectl(['get', '--raw', '/metrics']);
    for (const [, name = '', count] of metrics.matchAll(EVALUATIONS))
      counts.set(name, (counts.get(name) ?? 0) + sign * Number(count));
  };
  await add(-1);
  await request();
  await add(1);
  return [...counts].flatMap(([name, count]) => (count > 0 ? name : []));
}
