import { expect, test } from '@jest/globals';
import { queriesOf, queryLosses } from '../chartQueries.ts';

/** Manifests with one alert and one panel, which both have this query. */
function manifestsWith(expr: string | undefined): string {
  const panels = [{ title: 'CPU', targets: expr === undefined ? [] : [{ refId: 'A', expr }] }];
  const rules = expr === undefined ? [] : [{ alert: 'Idle', expr }];
  return [
    { kind: 'ConfigMap', data: { 'jobs.json': JSON.stringify({ uid: 'jobs', panels }) } },
    { kind: 'PrometheusRule', spec: { groups: [{ rules }] } },
  ]
    .map((document) => JSON.stringify(document))
    .join('\n---\n');
}

const OWNERS = ['dashboard jobs: CPU, A', 'alert Idle'];

test.each([
  { name: 'an unchanged query is no loss', today: 'up', corrected: [], loss: undefined },
  { name: 'a changed query is a loss', today: 'down', corrected: [], loss: 'was up and is down' },
  { name: 'a corrected query may change', today: 'down', corrected: OWNERS, loss: undefined },
  { name: 'a corrected query must exist', today: undefined, corrected: OWNERS, loss: 'is gone' },
])('$name', ({ today, corrected, loss }) => {
  const losses = queryLosses(
    queriesOf(manifestsWith('up')),
    queriesOf(manifestsWith(today)),
    corrected,
  );
  expect(losses).toEqual(loss === undefined ? [] : OWNERS.map((owner) => `${owner} ${loss}`));
});
