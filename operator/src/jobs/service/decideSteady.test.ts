import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import * as fc from '../../../../test/support/fastCheck.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import {
  factsOf as anyFactsOf,
  NOW_MS,
  serviceFactsOf,
} from '../../../../test/support/jobFacts.ts';
import {
  ended,
  PULL_FAILS,
  RUNNING,
  type TaskShape,
} from '../../../../test/support/operatorWorld.ts';
import { Cache } from '../../runtime/cache.ts';
import { type AdhocJobFacts, decideAdhocJob } from '../adhoc/decideAdhocJob.ts';
import { OpenSlots } from '../shared/openSlots.ts';
import type { JobPlan } from '../shared/types.ts';
import { decideServiceJob } from './decideServiceJob.ts';
import type { ServiceJobFacts } from './types.ts';

const ago = (seconds: number): string => isoTime(NOW_MS - seconds * 1000);
const READY = { status: RUNNING };
const DELETED = { metadata: { deletionTimestamp: ago(1) } };
const PODS: readonly TaskShape[] = [
  READY,
  { ...READY, annotations: { [ANNOTATION.failures]: '1' } },
  {},
  { status: PULL_FAILS },
  { ...READY, ...DELETED },
  { status: ended(0, ago(60)) },
  { status: ended(1, ago(200)) },
  { status: ended(1, ago(2), ago(3)) },
  { status: ended(1, ago(5)), ...DELETED },
];

/** Returns the facts of a job with a good template. Each slot lists its Pods, the oldest first. */
const factsOf = (slots: readonly (readonly TaskShape[])[]): ServiceJobFacts =>
  serviceFactsOf(
    { role: 'web', instances: slots.length, template: { image: 'a', resources: { cpus: '1' } } },
    {
      numbers: `0-${slots.length - 1}`,
      revisions: [{ revision: 1, hash: 'hash-1', image: 'a', good: true }],
    },
    tasksIn(slots),
  );

const tasksIn = (slots: readonly (readonly TaskShape[])[]): readonly TaskShape[] =>
  slots.flatMap((pods, instance) =>
    pods.map((pod, generation) => ({ ...pod, instance, generation })),
  );

const effectsOf = ({ steady: _steady, wakeAtMs: _wakeAtMs, ...effects }: JobPlan<unknown>) =>
  effects;

function expectSamePlan<Facts extends ServiceJobFacts | AdhocJobFacts>(
  decide: (facts: Facts) => JobPlan<unknown>,
  facts: Facts,
  laterMs: number,
): void {
  const { steady } = decide(facts);
  const slots = new OpenSlots(facts);
  if (steady !== undefined) slots.record(facts, steady);
  const cache = new Cache<Pod>({ log: silentLog });
  for (const { pod } of facts.tasks) cache.applyWatch({ kind: 'added', object: pod });
  const later = { ...facts, nowMs: NOW_MS + laterMs };
  const part = slots.partOf({ metadata: facts }, cache, later.nowMs);
  expect(part?.others.size).toBeGreaterThan(0);
  const tasks = facts.tasks.filter(({ key }) => part?.tasks.some((task) => task.key === key));
  expect(effectsOf(decide({ ...later, part, tasks }))).toEqual(effectsOf(decide(later)));
}

const anySlot = fc.array(fc.constantFrom(...PODS), { maxLength: 2 });
const anySlots = fc
  .array(
    fc.oneof(
      anySlot,
      anySlot.map((pods) => [...pods, READY]),
    ),
  )
  .map((others) => [[READY], [READY], ...others]);
const anyDelay = fc.constantFrom(0, 61_000, 700_000);

test('the open slots of a steady ServiceJob give the plan of the whole job, now and later', () => {
  fc.assert(
    fc.property(anySlots, anyDelay, (slots, ms) =>
      expectSamePlan(decideServiceJob, factsOf(slots), ms),
    ),
  );
});

test('the open slots of a steady AdhocJob give the plan of the whole job, now and later', () => {
  const anyLimits = fc.record({
    parallelism: fc.integer({ min: 1, max: 20 }),
    maxRetries: fc.nat(2),
  });
  fc.assert(
    fc.property(anySlots, anyLimits, anyDelay, (slots, limits, ms) => {
      const spec = { role: 'web', instances: 15, ...limits };
      const started = { placedAt: ago(900), startedAt: ago(900) };
      const drawn: AdhocJobFacts = anyFactsOf(spec, started, tasksIn(slots), { kind: 'AdhocJob' });
      const { kills, status } = decideAdhocJob(drawn);
      const tasks = drawn.tasks.filter((task) => kills.every((kill) => kill.task !== task));
      expectSamePlan(decideAdhocJob, { ...drawn, tasks }, ms);
      expectSamePlan(decideAdhocJob, { ...drawn, tasks, status }, ms);
    }),
  );
});

test.each<[string, TaskShape, Partial<ServiceJobFacts>]>([
  ['a task of another template', { hash: 'hash-0' }, {}],
  ['a task of another size', { cpus: '2' }, {}],
  ['a task on a node that is drained', {}, { drainingAgents: new Set(['node-1']) }],
  ['a template that is not yet known to work', {}, { status: { numbers: '0-1' } }],
])('a job with %s is decided as a whole', (_what, shape, more) => {
  const facts = factsOf([[READY], [{ ...READY, ...shape }]]);
  expect(decideServiceJob({ ...facts, ...more }).steady).toBeUndefined();
});
