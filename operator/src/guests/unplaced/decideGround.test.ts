import { expect, test } from '@jest/globals';
import type { Resources } from '../../../../common/model/resources.ts';
import { type GuestShape, guestPod } from '../../../../test/support/guestPod.ts';
import { recountingCluster } from '../../../../test/support/placement/handCluster.ts';
import { waitingGroup } from '../../../../test/support/preemptionState.ts';
import type { SeenNode } from '../../placement/podRules/seen.ts';
import type { RoleOrder } from '../../placement/roleOrder.ts';
import type { GuestPod } from '../rules/members.ts';
import { needsOf } from '../rules/needs.ts';
import { type Candidate, Grounds } from './decideGround.ts';
import { decideGuestsToAdmit } from './decideGuestsToAdmit.ts';

/** A node of 2 CPUs. */
interface Node extends Partial<SeenNode> {
  readonly pods?: readonly GuestPod[];
  /** Further Pods, which kube-scheduler may preempt. */
  readonly lower?: readonly GuestPod[];
  readonly state?: 'closed' | 'unready';
  readonly kept?: Resources;
}

function groundsOn(nodes: readonly Node[], rival?: string): Grounds {
  const sites = nodes.map(({ pods = [], lower = [], state, kept = {}, ...node }, at) => ({
    node: { name: `n${at}`, labels: {}, taints: [], ...node },
    capacity: { cpus: 2000 },
    pods: () => [...pods, ...lower],
    allows: () => state === undefined,
    allowsUnready: () => state === 'unready',
    keptFrom: () => kept,
    lower,
  }));
  return new Grounds({
    sites,
    cluster: recountingCluster(
      sites.map(({ node }) => node),
      [],
    ),
    waiting: () => (rival ? [waitingGroup({}, { role: rival as GuestPod['guest']['role'] })] : []),
    preemptibleBy: (_pod, mayUse) =>
      new Map(
        sites
          .filter(({ node, lower }) => lower.length > 0 && mayUse(node.name))
          .map(({ node, lower }) => [node.name, lower]),
      ),
  });
}

function candidate(name: string, shape: GuestShape = {}, waitedMs = 10_000): Candidate {
  const pod = guestPod(name, 'gated', shape);
  return {
    pod,
    task: {
      group: needsOf(pod).group,
      instance: 0,
      generation: 0,
      podName: name,
      sinceMs: 500_000 - waitedMs,
    },
  };
}

const ONE = guestPod('one', 'ready');
const TWO = [ONE, ONE];
const daemon = (phase: 'ready' | 'leaving') =>
  guestPod('d', phase, { owner: 'DaemonSet/d', cpus: 1.5 });
const tainted = (key: string): Node => ({
  taints: [{ key, effect: 'NoSchedule' }],
  state: 'closed',
});
const FPGA = {
  spec: {
    containers: [
      { name: 'a', image: 'a', resources: { requests: { cpu: '1', 'a.io/fpga': '1' } } },
    ],
  },
};
const CRITICAL = { spec: { priorityClassName: 'system-cluster-critical', priority: 2e9 } };

// biome-ignore format: a table
test.each<{ when: string; nodes: Node[]; shape?: GuestShape; rival?: string; ground?: string }>([
  { when: 'a node has capacity', nodes: [{}] },
  { when: 'all nodes are full', nodes: [{ pods: TWO }] },
  { when: 'it is critical', nodes: [{ pods: TWO }], shape: CRITICAL },
  { when: 'it is too large', nodes: [{}], shape: { cpus: 3 }, ground: 'noNode' },
  { when: 'DaemonSets leave too little', nodes: [{ pods: [daemon('ready')] }], ground: 'noNode' },
  { when: 'it could preempt their Pods', nodes: [{ pods: [daemon('ready')] }], shape: CRITICAL },
  { when: 'their Pods are being deleted', nodes: [{ pods: [daemon('leaving')] }] },
  { when: 'no node has its label', nodes: [{}], shape: { spec: { nodeSelector: { a: 'b' } } }, ground: 'noNode' },
  { when: 'it lacks a toleration', nodes: [tainted('gpu')], ground: 'noNode' },
  { when: 'its author may add the toleration', nodes: [tainted('gpu')], shape: { owner: '' } },
  { when: 'the node is only cordoned', nodes: [tainted('node.kubernetes.io/unschedulable')] },
  { when: 'no node lists its resource', nodes: [{ pods: TWO }, { pods: [ONE] }], shape: FPGA, ground: 'uncounted n1' },
  { when: 'those nodes are full', nodes: [{ pods: TWO }], shape: FPGA },
  { when: 'it tolerates the only node, which is not ready', nodes: [{ state: 'closed' }, { state: 'unready' }], rival: 'web', ground: 'notReady n1' },
  { when: 'another role waits for that node', nodes: [{ state: 'unready' }], rival: 'other' },
  { when: 'it could wait for a ready node', nodes: [{ state: 'unready' }, { pods: TWO }] },
  { when: 'lower Pods can free capacity', nodes: [{ pods: TWO }, { pods: [ONE], lower: [ONE] }], ground: 'lowerPods n1' },
  { when: 'they are too small', nodes: [{ pods: [ONE], lower: [ONE] }], shape: { cpus: 2 } },
  { when: 'another node has free capacity', nodes: [{}, { lower: TWO }] },
  { when: 'their node is closed', nodes: [{ lower: TWO, state: 'closed' }] },
  { when: 'kube-scheduler might take held capacity', nodes: [{ lower: TWO }, { lower: TWO, kept: { cpus: 1001 } }] },
  { when: 'it fits beside the held capacity', nodes: [{ lower: TWO, kept: { cpus: 1000 } }], ground: 'lowerPods n0' },
  { when: 'a lower Pod has the last slot', nodes: [{ lower: [ONE], podLimit: 1 }], ground: 'lowerPods n0' },
])('the ground to release a Pod without a node if $when: $ground', ({ nodes, shape, rival, ground }) => {
  const found = groundsOn(nodes, rival).of(candidate('a', shape));
  expect(found && [found.kind, ...(found.site ? [found.site.node.name] : [])].join(' ')).toBe(ground);
});

const ofRole = (role: string, name: string, shape: GuestShape = { cpus: 3 }) =>
  candidate(name, {
    owner: `Deployment/${name}`,
    ...shape,
    guest: { role: role as GuestPod['guest']['role'], set: name },
  });
const LARGE = ofRole('web', 'a');
const unplaced = (name: string, phase: 'admitted' | 'unschedulable' = 'unschedulable') =>
  guestPod(name, phase, { owner: `Deployment/${name}`, guest: { set: name } });
const several = (count: number) => Array.from({ length: count }, (_, at) => unplaced(`u${at}`));
const SMALL = ['a', 'b', 'c'].map((name) => candidate(name));

// biome-ignore format: a table
test.each<{ when: string; lines: Candidate[][]; unplaced?: GuestPod[]; canGrow?: boolean; admitted: string }>([
  { when: 'a Pod has suited no node for 10 s', lines: [[LARGE]], admitted: 'a' },
  { when: 'it has waited less', lines: [[candidate('a', { cpus: 3 }, 9_999)]], admitted: '' },
  { when: 'placeholders ask for nodes', lines: [[LARGE], [candidate('b', { cpus: 3 }, 300_000)]], canGrow: true, admitted: 'b' },
  { when: 'two Pods wait for the same nodes', lines: [[LARGE, LARGE]], admitted: 'a' },
  { when: 'a Pod of its PodSet is unplaced', lines: [[LARGE]], unplaced: [unplaced('a')], admitted: '' },
  { when: 'its role has 9 unplaced Pods', lines: [[LARGE], [ofRole('web', 'b')], [ofRole('x', 'c')]], unplaced: several(9), admitted: 'a c' },
  { when: 'a limit refuses a Pod', lines: [[ofRole('web', 'refused')], [LARGE]], admitted: 'a' },
  { when: 'two roles wait', lines: [[ofRole('x', 'c')], [ofRole('x', 'd')], [LARGE], [ofRole('web', 'b')]], admitted: 'a c b d' },
  { when: 'lower Pods leave capacity for two', lines: [SMALL], unplaced: several(10), admitted: 'a b' },
  { when: 'kube-scheduler has not tried an earlier Pod', lines: [SMALL, [ofRole('web', 'z')]], unplaced: [unplaced('t'), unplaced('u', 'admitted')], admitted: 'z' },
])('if $when, one round releases "$released"', ({ lines, unplaced: before = [], canGrow = false, admitted }) => {
  const shares = new Map([['web', 0], ['x', 0.5]]);
  const shareOf = (role: string) => shares.get(role) ?? 0;
  const order = { compare: (left: string, right: string) => shareOf(left) - shareOf(right), charge: (role: string) => shares.set(role, shareOf(role) + 1) };
  const withinLimits = ({ pod }: Candidate) => (pod.metadata.name === 'refused' ? undefined : pod);
  const facts = { lines, unplaced: before, grounds: groundsOn([{ lower: TWO }]), order: () => order as unknown as RoleOrder, withinLimits, canGrow, nowMs: 500_000 };
  expect(Array.from(decideGuestsToAdmit(facts), ({ pod }) => pod.metadata.name).join(' ')).toBe(admitted);
});
