import { expect, test } from '@jest/globals';
import { OPERATOR_METRICS } from '../../../common/ports/metricTable.ts';
import { queriesOf } from './queriesOf.ts';

const sumOf = (of: string): string | undefined =>
  /sum by \(instance\) \((.*?)\) and on/.exec(queriesOf(of)[0]?.promql ?? '')?.[1];

test.each([
  ['cluster', 'mezzo_agent_used_cpu_cores{}'],
  ['agent:node-7', 'mezzo_agent_used_cpu_cores{agent="node-7"}'],
  ['role:eng/web', 'mezzo_role_used_cpu_cores{role=~"eng/web(/.+)?"}'],
  [
    'job:ServiceJob/shop/checkout',
    'mezzo_job_used_cpu_cores{namespace="shop",job="checkout",kind="ServiceJob"} or mezzo_job_used_cpu_cores{exported_namespace="shop",exported_job="checkout",kind="ServiceJob"}',
  ],
])('selects the matching series for the history of %s', (of, selector) => {
  expect(sumOf(of)).toBe(selector);
});

test('escapes names so that they cannot inject PromQL', () => {
  expect(sumOf('role:*')).toBe(String.raw`mezzo_role_used_cpu_cores{role=~"\\*(/.+)?"}`);
  expect(sumOf('agent:a"} or up{x="')).toBe(
    String.raw`mezzo_agent_used_cpu_cores{agent="a\"} or up{x=\""}`,
  );
  expect(queriesOf('pods')).toEqual([]);
});

test('queries only metrics and labels that the operator exports', () => {
  for (const name of ['agent:a', 'role:r', 'job:k/n/j'])
    for (const { promql } of queriesOf(name)) {
      const [, metric = '', labels = ''] = /\((mezzo_\w+)\{(.*?)\}\)/.exec(promql) ?? [];
      const known = OPERATOR_METRICS[metric as keyof typeof OPERATOR_METRICS];
      const asked = [...labels.matchAll(/(?:exported_)?(\w+)=~?"/g)].map(([, label]) => label);
      expect(asked.length).toBeGreaterThan(0);
      expect(known?.labels).toEqual(expect.arrayContaining(asked));
    }
});

test('only nodes have the requests of Pods outside roles', () => {
  const requested = (of: string) => queriesOf(of).find(({ series }) => series === 'requested.cpus');
  expect(requested('agent:a')?.promql).toMatch(
    /mezzo_agent_allocated_cpu_cores\{agent="a"\}.* \+ .*mezzo_agent_foreign_cpu_cores\{agent="a"\}/,
  );
  expect(requested('role:r')).toBeUndefined();
});
