import { describe, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { serviceFactsOf } from '../../../../test/support/jobFacts.ts';
import { RUNNING, type TaskShape } from '../../../../test/support/operatorWorld.ts';
import { budgetKept } from '../budget/slaCondition.ts';
import { decideServiceJob } from './decideServiceJob.ts';
import { decideSlaCondition } from './decideSlaCondition.ts';
import { extraForDrain } from './extraInstances.ts';
import type { ServiceJobFacts } from './types.ts';

type Spec = ServiceJobFacts['spec'];

const SPEC: Spec = {
  role: 'web',
  instances: 2,
  sla: { minAvailable: 2 },
  template: { image: 'app:1', resources: { cpus: '1' } },
};
const on = (agent: string, instance: number, more: TaskShape = {}): TaskShape => ({
  agent,
  instance,
  status: RUNNING,
  ...more,
});
const [LEFT, RIGHT] = [on('node-1', 0), on('node-2', 1)];
const LEAVING = { metadata: { deletionTimestamp: '2026-01-01T00:29:59Z' } };

const facts = (
  spec: Partial<Spec>,
  tasks: readonly TaskShape[],
  more: Partial<ServiceJobFacts> = {},
): ServiceJobFacts =>
  serviceFactsOf({ ...SPEC, ...spec }, more.status ?? {}, tasks, {
    drainingAgents: new Set(['node-1']),
    ...more,
  });

describe('while an agent is drained', () => {
  test.each<[string, Partial<Spec>, readonly TaskShape[], number]>([
    ['a job at its minimum gets an extra instance', {}, [LEFT, RIGHT], 1],
    [
      'a job above its minimum gets no extra instance',
      { sla: { minAvailable: 1 } },
      [LEFT, RIGHT],
      0,
    ],
    ['a job with no task on the node gets no extra instance', {}, [on('node-2', 0), RIGHT], 0],
    ['an unready task needs no extra instance', {}, [{ agent: 'node-1' }, RIGHT], 0],
    ['a stopping task needs no extra instance', {}, [on('node-1', 0, LEAVING), RIGHT], 0],
    [
      'a task that is only marked for draining still needs an extra instance',
      {},
      [on('node-1', 0, { annotations: { [ANNOTATION.intent]: 'drain' } }), RIGHT],
      1,
    ],
    [
      'as many come at once as spec.update.maxSurge says',
      { update: { maxSurge: 5 } },
      [LEFT, on('node-1', 1)],
      2,
    ],
    ['none does where that is 0', { update: { maxSurge: 0 } }, [LEFT, RIGHT], 0],
    ['none does where numbers are strict', { strictNumbers: true }, [LEFT, RIGHT], 0],
    [
      'a minimum above the instances needs one extra instance',
      { sla: { minAvailable: 3 } },
      [LEFT, RIGHT],
      1,
    ],
  ])('%s', (_what, spec, tasks, extra) => {
    expect(extraForDrain(facts(spec, tasks))).toBe(extra);
  });

  test('no extra instance starts if a volume ties the instances to their agent', () => {
    expect(extraForDrain(facts({}, [LEFT, RIGHT], { exclusiveClaim: 'data' }))).toBe(0);
  });

  test('the extra instance gets the next instance number and replaces the drained instance', () => {
    const before = decideServiceJob(facts({}, [LEFT, RIGHT]));
    expect(before.demand.map(({ task }) => task.instance)).toEqual([2]);
    expect(before.condition).toMatchObject({
      status: 'True',
      message: expect.stringMatching(
        /^2 of 2 instances run; a node is cordoned or drained, and 1 extra cannot start yet: ./,
      ),
    });
    const started = facts({}, [LEFT, RIGHT, on('node-2', 2)], { status: { numbers: '0-2' } });
    expect(decideServiceJob(started).condition?.message).toMatch(
      /; 1 extra while a node is cordoned or drained$/,
    );
    const tasks = [on('node-1', 0, LEAVING), RIGHT, on('node-2', 2)];
    const after = decideServiceJob(facts({}, tasks, { status: { numbers: '0-2' } }));
    expect(after).toMatchObject({ status: { numbers: '1-2' }, kills: [], demand: [] });
  });

  test('a job with perAgent is advised to add agents, not instances', () => {
    const job = facts({ perAgent: true }, [LEFT, RIGHT], {
      status: { counts: { desired: 2 } },
      perAgent: { numbers: [0, 1] },
      budget: { condition: budgetKept('shop-mezzo-sla', 2) },
    } as unknown as Partial<ServiceJobFacts>);
    expect(decideSlaCondition(job, { slots: [] })?.message).toMatch(
      /spec.perAgent allows no extra instance; lower spec.sla.minAvailable, or add matching nodes$/,
    );
  });

  test('the extra instance is stopped when no task needs to move any more', () => {
    const tasks = [LEFT, RIGHT, on('node-2', 2)];
    const status = { numbers: '0-2' };
    const { kills } = decideServiceJob(facts({}, tasks, { status, drainingAgents: new Set() }));
    expect(kills.map(({ task }) => task.instance)).toEqual([2]);
  });
});
