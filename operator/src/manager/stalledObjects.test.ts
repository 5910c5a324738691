import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import {
  ADHOC_JOBS,
  CRON_JOBS,
  MAINTENANCE_WINDOWS,
  QUOTAS,
  RESERVATIONS,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../test/support/controllers.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { NO_METRICS, OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { ALL_RESERVATIONS } from '../reservations/reservationController.ts';
import { atOnce } from '../runtime/inSlices.ts';
import { ControllerQueues } from './controllerQueues.ts';

const JOB = { role: 'absent', template: { image: 'app:1', resources: { cpus: '1' } } };
const WINDOW = { mode: 'Freeze', start: '2026-06-01T00:00:00Z', durationSeconds: 60 };

test.each<[controller: string, key: string, ref: ResourceRef, spec: object]>([
  ['serviceJob', 'apps/a', SERVICE_JOBS, JOB],
  ['adhocJob', 'apps/a', ADHOC_JOBS, JOB],
  ['cronJob', 'apps/a', CRON_JOBS, { schedule: '0 12 * * *', jobTemplate: { spec: JOB } }],
  ['quota', 'a', QUOTAS, { role: 'absent', limits: { cpus: '1' } }],
  ['reservation', 'a', RESERVATIONS, { role: 'absent', agent: 'node-1', resources: { cpus: '1' } }],
  ['maintenance', 'a', MAINTENANCE_WINDOWS, { ...WINDOW, agents: ['absent'] }],
])(
  'the controller %s reports Stalled 30 s after a reference was found missing, although nothing changes',
  async (controller, key, ref, spec) => {
    const clock = new FakeClock();
    const all = new OperatorWorld(clock);
    const operator = new ControllersByHand(all, clock);
    all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
    all.make(ref, 'a', spec);
    const lastType = (): string | undefined =>
      ([...all.api.all(ref)][0] as ServiceJobObject).status?.conditions?.at(-1)?.type;
    const startMs = clock.nowMs();
    const ports = { clock, rng: createSeededRng('stalls'), log: silentLog, metrics: NO_METRICS };
    const queues = new ControllerQueues(
      operator.set.controllers.filter(
        ({ name }) => name.startsWith(controller) || name === 'jobInstances',
      ),
      ports,
    );
    if (ref === RESERVATIONS) await operator.reconcile(controller, ALL_RESERVATIONS);
    await operator.reconcile(controller, key);
    atOnce(queues.fill());
    queues.start();
    while (lastType() === 'Reconciling' && clock.nowMs() < startMs + 60_000)
      await clock.advance(100);
    expect([lastType(), clock.nowMs() - startMs]).toEqual(['Stalled', 30_000]);
  },
);
