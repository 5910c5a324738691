import { expect, test } from '@jest/globals';
import { describeRefusal } from '../../../../common/explain/vetoes.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  FIXED,
  guaranteed,
  keysOf,
  limited,
  task,
} from '../../../../test/support/placement/evictions.ts';
import {
  awayFrom,
  cpuAgent,
  nearTo,
  reservedAgent,
  spreadOver,
  withRules,
} from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  roleWith,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { reclaiming } from '../../../../test/support/shareBooks.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type AgentObstacle, obstacleOn } from './agentObstacle.ts';

const [A, B] = [cpuAgent('A', 4, { zone: 'x' }), cpuAgent('B', 4, { zone: 'y' })];
const OWN = { role: 'web' };
const ON_PORT = {
  containers: [{ name: 'a', image: 'a', ports: [{ containerPort: 80, hostPort: 80 }] }],
};
const AVOIDS_VIP = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: 'zone', labelSelector: { matchLabels: { app: 'vip' } } },
      ],
    },
  },
};
const BYSTANDER = task('x', 1);
const IN_ZONE = { label: 'zone' };
const UNLENT = [reclaiming('Guarantee'), { ...guaranteed('db', 7), isUnlent: true }];
const PREEMPTIBLE = { tier: 'preemptible' } as const;
const TWO_CPUS = { cpus: 2000 };
const RESERVED = { ...OWN, reserved: { cpus: 1000 } };

interface Row extends Partial<ClusterSetting> {
  readonly when: string;
  readonly tasks: readonly TaskView[];
  readonly group?: Partial<TaskGroup>;
  readonly ignoresSpread?: boolean;
  /** The code, the reach, and the tasks that ease the obstacle. */
  readonly is?: readonly [string, AgentObstacle['reach'], string];
  readonly futile?: string;
  readonly lacks?: AgentObstacle['lacks'];
  readonly shortage?: number;
}

// biome-ignore format: a table
test.each<Row>([
  { when: 'it fits', tasks: [BYSTANDER] },
  { when: 'it lacks a CPU', tasks: [task('a', 3), task('idle', 0)], is: ['Insufficient', 'agent', 'a'], lacks: { cpus: 1000 }, shortage: 1 },
  { when: 'the node is closed', agents: [{ ...A, schedulable: false }], tasks: [BYSTANDER], is: ['AgentUnschedulable', 'agent', ''] },
  { when: 'it has no Pod slot', tasks: [task('idle', 0)], input: { podSlots: { left: () => 0 } }, is: ['PodLimitReached', 'agent', 'idle'] },
  { when: 'its port is taken', tasks: [task('a', 1, 'A', { spec: ON_PORT }), BYSTANDER], group: withRules(ON_PORT), is: ['HostPort', 'agent', 'a'] },
  { when: 'it avoids a Pod', tasks: [task('a', 1), BYSTANDER], group: awayFrom('a', 'zone'), ignoresSpread: true, is: ['PodAntiAffinity', IN_ZONE, 'a'] },
  { when: 'a Pod avoids it', tasks: [task('a', 1, 'A', { spec: AVOIDS_VIP }), BYSTANDER], group: withRules({}), is: ['AvoidedByPods', IN_ZONE, 'a'] },
  { when: 'it must spread', tasks: [task('vip', 1), BYSTANDER], group: spreadOver('zone'), is: ['TopologySpread', IN_ZONE, 'vip'] },
  { when: 'that rule is ignored', tasks: [task('vip', 1)], group: spreadOver('zone'), ignoresSpread: true },
  { when: 'it needs a Pod', tasks: [task('a', 1, 'B', { spec: AVOIDS_VIP })], group: nearTo('db', 'zone'), is: ['PodAffinity', 'agent', ''] },
  { when: 'it exceeds a limit', tasks: [task('b', 4, 'B', OWN), BYSTANDER], roles: [limited('web', 5)], is: ['RoleLimit', 'cluster', 'b'], lacks: TWO_CPUS, shortage: 1 },
  { when: "it exceeds its tier's limit", tasks: [task('b', 1, 'B', { ...OWN, ...FIXED })], roles: [roleWith('web', { tierLimits: { production: TWO_CPUS } })], is: ['TierLimit', 'cluster', 'b'], lacks: TWO_CPUS },
  { when: 'reserved capacity here would need no quota', agents: [reservedAgent('A', 4, 1), reservedAgent('B', 4, 1)], tasks: [task('a', 1, 'A', RESERVED), task('b', 1, 'B', RESERVED), BYSTANDER], roles: [limited('web', 2)], is: ['RoleLimit', 'cluster', 'a'], lacks: TWO_CPUS },
  { when: 'a guarantee keeps the capacity', tasks: [task('d', 1, 'B', { role: 'db' }), BYSTANDER], roles: [guaranteed('db', 7)], is: ['HeldForGuarantee', 'cluster', 'd x'], futile: 'd', lacks: TWO_CPUS },
  { when: 'that guarantee is not lent', tasks: [], roles: UNLENT, group: PREEMPTIBLE, is: ['HeldForGuarantee', 'cluster', ''], lacks: TWO_CPUS },
  { when: 'it takes the capacity of a victim there', tasks: [task('a', 2, 'A', { deleting: true })], roles: UNLENT, group: PREEMPTIBLE },
])('the obstacle for a task of 2 CPUs on A if $when', ({ agents = [A, B], group, ignoresSpread = false, is, futile = '', lacks = {}, shortage, ...cluster }) => {
  const { forecast } = preemptionState({ agents, ...cluster });
  const found = obstacleOn(forecast, waitingGroup(TWO_CPUS, group), agents[0] ?? A, { ignoresSpread });
  expect(found && [found.veto.code, found.reach, keysOf(cluster.tasks.filter(found.isEasedBy))]).toEqual(is);
  expect(keysOf(cluster.tasks.filter((each) => found?.isFutile?.(each)))).toBe(futile);
  expect([found?.lacks ?? {}, found?.shortage]).toEqual([lacks, shortage && { name: 'cpus', amount: shortage * 1000 }]);
});

test('the limits of two roles are different obstacles, and a guarantee is no limit', () => {
  const obstacleUnder = (role: ReturnType<typeof limited>) =>
    obstacleOn(
      preemptionState({ agents: [A], tasks: [], roles: [role] }).forecast,
      waitingGroup(TWO_CPUS, { role: rolePath('web/a') }),
      A,
    );
  expect(obstacleUnder(limited('web', 1))?.id).not.toBe(obstacleUnder(limited('web/a', 1))?.id);
  const guarantee = obstacleUnder(guaranteed('db', 4));
  expect(guarantee && describeRefusal(guarantee)).toContain('is guaranteed to role');
});
