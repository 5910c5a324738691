import type { Situation } from '../../common/model/update/situation.ts';

const AT = '2026-01-01T00:00:00Z';

/** The parts in which the jobs of `jobIn` differ. */
interface Parts {
  /** `spec.update`. */
  readonly asks?: object;
  /** `status.update`. */
  readonly update?: object;
  /** The revision that new instances get. */
  readonly current?: number;
  readonly reason?: string;
  readonly message?: string;
  readonly isStalled?: boolean;
  readonly deletionTimestamp?: string;
}

const STEPS = { steps: [{ instances: 1, approval: true }] };
const PAUSED = { state: 'ROLL_FORWARD_PAUSED' };
const BACK = { state: 'ROLLED_BACK', finishedAt: AT };
const DONE = { state: 'ROLLED_FORWARD', finishedAt: AT, revision: 2 };
const FAULT = { current: 2, update: DONE, isStalled: true };

const PARTS: Readonly<Record<Situation, Parts>> = {
  idle: { current: 2, update: DONE, reason: 'AllInstancesRunning' },
  rolling: { asks: STEPS },
  paused: { asks: { paused: true }, update: PAUSED },
  awaitsApproval: { asks: STEPS, update: { ...PAUSED, approval: '3/1' } },
  awaitsWebhook: { update: { ...PAUSED, asks: 'https://gate.test' } },
  awaitsPulse: { asks: { pulseSeconds: 60 }, update: PAUSED },
  aborted: {
    asks: { abort: 3 },
    update: { state: 'ABORTED' },
    reason: 'UpdateAborted',
    isStalled: true,
  },
  rolledBack: { ...FAULT, update: { ...BACK, failedAt: AT }, reason: 'RolledBack' },
  rolledBackByHand: { asks: { revision: 2 }, current: 2, update: { ...BACK, revision: 2 } },
  failed: { update: { state: 'FAILED', failedAt: AT }, reason: 'UpdateFailed', isStalled: true },
  refused: { ...FAULT, reason: 'PodInvalid', message: 'new instances get revision 2, since …' },
  blocked: { ...FAULT, reason: 'RoleNotFound', message: 'there is no role shop' },
  deleting: { deletionTimestamp: AT },
};

/** Every situation of a job. */
export const SITUATIONS = Object.keys(PARTS) as readonly Situation[];

/**
 * Returns the ServiceJob `web` in a situation. Its revisions 1 and 2 have worked, and 3 is the one
 * that an update rolls out. `more.asks` and `more.update` add to those of the situation.
 */
export function jobIn(situation: Situation, more: Parts = {}) {
  const base = PARTS[situation];
  const {
    current = 3,
    reason = 'Updating',
    message = '2 of 2 run',
    ...parts
  } = { ...base, ...more };
  const { isStalled, deletionTimestamp } = parts;
  const ready = { type: 'Ready', status: 'False', reason, message };
  const update = { state: 'ROLLING_FORWARD', revision: 3, updatedInstances: 1 };
  return {
    kind: 'ServiceJob',
    metadata: { name: 'web', namespace: 'shop', ...(deletionTimestamp && { deletionTimestamp }) },
    spec: {
      role: 'shop',
      instances: 2,
      template: { image: 'web:3' },
      update: { ...base.asks, ...more.asks },
    },
    status: {
      observedGeneration: 1,
      numbers: '0-1',
      ...(situation === 'refused' && { cause: { code: 'TemplateRefused' } }),
      conditions: isStalled ? [ready, { ...ready, type: 'Stalled', status: 'True' }] : [ready],
      templateHash: `h${current}`,
      revisions: [
        { revision: 3, hash: 'h3', image: 'web:3' },
        { revision: 2, hash: 'h2', image: 'web:2', good: true, worked: true },
        { revision: 1, hash: 'h1', image: 'web:1', worked: true },
      ],
      update: { ...update, ...base.update, ...more.update },
    },
  };
}
