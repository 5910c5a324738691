import { expect, test } from '@jest/globals';
import { addressesOf, programOfJob, programOfPod } from './programOf.ts';

const metadata = { name: 'web', namespace: 'shop' };
const containers = [{ name: 'web', image: 'web:1', ports: [{ name: 'http', containerPort: 80 }] }];

test.each([
  ['Running', ['10.0.0.1']],
  ['Failed', []],
] as const)('the addresses of a Pod that is %s', (phase, addresses) => {
  const pod = { metadata, spec: { containers }, status: { phase, podIP: '10.0.0.1' } };
  expect(programOfPod(pod)).toEqual({ images: ['web:1'], ports: ['http 80'], addresses });
});

test('skips the malformed parts of a podTemplate', () => {
  const podTemplate = { spec: { containers: [null, { image: 'web:1', ports: 80 }] as never } };
  expect(programOfJob({ podTemplate })).toMatchObject({ images: ['web:1'], ports: [] });
});

test('lists the name, load balancer and node port of a Service', () => {
  const spec = { ports: [{ port: 80, nodePort: 30080 }] };
  const status = { loadBalancer: { ingress: [{ ip: 'fd00::1' }] } };
  expect(addressesOf({ metadata, spec, status })).toEqual([
    'web.shop.svc:80',
    '[fd00::1]:80',
    '30080 on every node',
  ]);
});
