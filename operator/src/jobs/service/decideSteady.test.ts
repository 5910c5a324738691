import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { NOW_MS, serviceFactsOf } from '../../../../test/support/jobFacts.ts';
import {
  ended,
  PULL_FAILS,
  RUNNING,
  type TaskShape,
} from '../../../../test/support/operatorWorld.ts';
import { Cache } from '../../runtime/cache.ts';
import { OpenSlots } from '../shared/openSlots.ts';
import { decideServiceJob } from './decideServiceJob.ts';
import type { ServiceJobFacts, ServiceJobPlan } from './types.ts';

const ago = (seconds: number): string => isoTime(NOW_MS - seconds * 1000);
const READY = { status: RUNNING };
const DELETED = { metadata: { deletionTimestamp: ago(1) } };
const PODS: readonly TaskShape[] = [
  READY,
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
    slots.flatMap((pods, instance) =>
      pods.map((pod, generation) => ({ ...pod, instance, generation })),
    ),
  );

const effectsOf = ({ steady: _steady, wakeAtMs: _wakeAtMs, ...effects }: ServiceJobPlan) => effects;

test('the open slots of a steady job give the plan of the whole job, now and later', () => {
  const anySlot = fc.array(fc.constantFrom(...PODS), { maxLength: 2 });
  const anySlots = fc.array(
    fc.oneof(
      anySlot,
      anySlot.map((pods) => [...pods, READY]),
    ),
  );
  fc.assert(
    fc.property(anySlots, fc.constantFrom(0, 61_000, 700_000), (others, laterMs) => {
      const facts = factsOf([[READY], [READY], ...others]);
      const { steady } = decideServiceJob(facts);
      const slots = new OpenSlots(facts);
      if (steady !== undefined) slots.record(facts, steady);
      const cache = new Cache<Pod>({ log: silentLog });
      for (const { pod } of facts.tasks) cache.applyWatch({ kind: 'added', object: pod });
      const { name, uid, generation, spec } = facts;
      const job = { metadata: { name, uid, generation }, spec };
      const later = { ...facts, nowMs: NOW_MS + laterMs };
      const part = slots.partOf(job, cache, later.nowMs);
      expect(part?.others).toBeGreaterThan(0);
      const plan = decideServiceJob({ ...later, part, tasks: part?.tasks ?? [] });
      expect(effectsOf(plan)).toEqual(effectsOf(decideServiceJob(later)));
    }),
  );
});

test.each<[string, TaskShape, Partial<ServiceJobFacts>]>([
  ['a task of another template', { hash: 'hash-0' }, {}],
  ['a task of another size', { cpus: '2' }, {}],
  ['a task on an agent that is drained', {}, { drainingAgents: new Set(['node-1']) }],
  ['a template that is not yet known to work', {}, { status: { numbers: '0-1' } }],
])('a job with %s is decided as a whole', (_what, shape, more) => {
  const facts = factsOf([[READY], [{ ...READY, ...shape }]]);
  expect(decideServiceJob({ ...facts, ...more }).steady).toBeUndefined();
});
