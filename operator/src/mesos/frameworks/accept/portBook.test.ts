import { beforeEach, expect, test } from '@jest/globals';
import { agentId, frameworkId, offerId } from '../../../../../common/model/ids.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { WireOffer } from '../../../../../common/schema/mesos/event.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import { PortBook } from './portBook.ts';

const AGENT = agentId('n1');
const US = frameworkId('F');
let clock: FakeClock;
let pods: Pod[];
let outstanding: Set<string>;
let book: PortBook;

beforeEach(() => {
  clock = new FakeClock();
  pods = [];
  outstanding = new Set();
  book = new PortBook({
    range: { begin: 100, end: 109 },
    clock,
    podsOn: () => pods,
    portsInExecutor: () => [],
    isOutstanding: (_framework, offer) => outstanding.has(offer),
  });
});

const WIRE: WireOffer = {
  id: { value: 'x' },
  framework_id: { value: 'F' },
  agent_id: { value: 'n1' },
  hostname: 'n1',
  url: { scheme: 'http', address: { hostname: 'n1', ip: '1.2.3.4', port: 1 }, path: '/' },
  resources: [{ name: 'cpus', type: 'SCALAR', scalar: { value: 1 }, role: '*' }],
};
function offered(id: string, agent = AGENT): string {
  outstanding.add(id);
  const wire = book.onto(WIRE, US, { id: offerId(id), agent });
  const ports = wire.resources.find((resource) => resource.name === 'ports');
  const range = ports?.type === 'RANGES' ? ports.ranges.range : [];
  return range.map(({ begin, end }) => `${begin}-${end}`).join(' ');
}
const podWith = (more: Partial<Pod['spec']>, ...hostPorts: readonly number[]): Pod => ({
  metadata: { name: `p${hostPorts.join()}` },
  spec: {
    containers: [
      {
        name: 'c',
        image: 'x',
        ports: hostPorts.map((port) => ({ containerPort: port, hostPort: port })),
      },
    ],
    ...more,
  },
});

test("an offer contains all free ports of its agent, in the same format as the offer's other resources", () => {
  expect(offered('1')).toBe('100-109');
  const wire = book.onto(WIRE, US, { id: offerId('2'), agent: agentId('n2') });
  expect(wire.resources[1]).toEqual({
    name: 'ports',
    type: 'RANGES',
    ranges: { range: [{ begin: 100, end: 109 }] },
    role: '*',
  });
});

test('no port is in two offers of the same agent, and an offer releases its ports when it ends', () => {
  offered('1');
  expect(offered('2')).toBe('');
  expect(offered('other', agentId('n2'))).toBe('100-109');
  outstanding.delete('1');
  expect(offered('3')).toBe('100-109');
});

test('ports used by live Pods, including foreign Pods, are not offered', () => {
  pods = [podWith({}, 103), podWith({ hostNetwork: true }, 100), podWith({}, 109)];
  expect(offered('1')).toBe('101-102 104-108');
  outstanding.clear();
  pods = [{ ...podWith({}, 103), status: { phase: 'Succeeded' } }];
  expect(offered('2')).toBe('100-109');
});

test('two tasks of one call cannot take the same port', () => {
  offered('1');
  const open = book.open([offerId('1')]);
  open.claim(podWith({}, 104));
  expect(open.ranges()).toEqual([
    { begin: 100, end: 103 },
    { begin: 105, end: 109 },
  ]);
});

test("a launched task's port is held long enough for its Pod to reach the cache", async () => {
  offered('1');
  const open = book.open([offerId('1')]);
  open.claim(podWith({}, 104));
  open.keep(AGENT);
  outstanding.clear();
  expect(offered('2')).toBe('100-103 105-109');
  outstanding.clear();
  await clock.advance(60_000);
  expect(offered('3')).toBe('100-109');
});

test('unknown or already accepted offers provide no ports', () => {
  offered('1');
  book.open([offerId('1')]).keep(AGENT);
  expect(book.open([offerId('1')]).ranges()).toEqual([]);
  expect(book.open([offerId('never')]).ranges()).toEqual([]);
});
