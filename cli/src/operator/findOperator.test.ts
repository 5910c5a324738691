import { expect, test } from '@jest/globals';
import type { Cluster } from '../cluster.ts';
import { findOperator, type OperatorPod, placeIn } from './findOperator.ts';

const pod = (args: readonly string[]): OperatorPod => ({
  kind: 'Pod',
  metadata: { name: 'mezzo-operator-1' },
  spec: {
    containers: [
      { name: 'proxy', ports: [{ name: 'http', containerPort: 15_000 }] },
      {
        name: 'operator',
        args,
        ports: [
          { name: 'metrics', containerPort: 8081 },
          { name: 'http', containerPort: 8080 },
        ],
      },
    ],
  },
});

test.each([
  [[], { scheme: 'http', audience: 'mezzo' }],
  [['--tls-dir', '/etc/mezzo/tls', '--impersonate'], { scheme: 'https', audience: 'mezzo' }],
  [['--audience', 'mezzo', '--audience=offers'], { scheme: 'http', audience: 'offers' }],
])('derives the connection settings from the operator flags %j', (args, expected) => {
  expect(placeIn(pod(args))).toEqual({
    kind: 'pod',
    pod: 'mezzo-operator-1',
    port: 8080,
    ...expected,
  });
});

test('prefers the port with TLS', () => {
  const ports = [
    { name: 'http', containerPort: 8080 },
    { name: 'https', containerPort: 8443 },
  ];
  const spec = { containers: [{ name: 'operator', ports }] };
  expect(placeIn({ ...pod([]), spec })).toMatchObject({ scheme: 'https', port: 8443 });
});

test.each([
  { leases: [], advice: 'use --operator-namespace' },
  { leases: [{ metadata: {}, spec: { holderIdentity: '' } }], advice: 'try again' },
])('without a leader it advises to $advice', async ({ leases, advice }) => {
  const cluster = {
    find: () => Promise.resolve(leases),
    namespace: () => Promise.resolve('mezzo-system'),
  };
  await expect(findOperator(cluster as unknown as Cluster)).rejects.toThrow(advice);
});
