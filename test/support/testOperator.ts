import { createSeededRng } from '../../common/model/seededRng.ts';
import {
  createOperator,
  type Operator,
  type OperatorOptions,
} from '../../operator/src/manager/operator.ts';
import { DEFAULT_CONFIG, type OperatorConfig } from '../../operator/src/manager/operatorConfig.ts';
import { seededIds } from '../../sandbox/seededIds.ts';
import { judgedLog } from './failures/judgedLog.ts';
import { judgedPort } from './failures/judgedPort.ts';
import { isForeseen, isProgrammingError } from './failures/judgeLogEntry.ts';
import { directClient } from './fakeApi/directTransport.ts';
import type { FakeApiServer } from './fakeApiServer.ts';
import { FakeClock, ProcessClock } from './fakeClock.ts';
import { NO_METRICS } from './operatorWorld.ts';
import { recountsOf } from './recount/recounts.ts';

export const WHOLE_CONFIG: OperatorConfig = {
  ...DEFAULT_CONFIG,
  identity: 'whole',
  namespace: 'mezzo-system',
  frameworks: {
    defaultNamespace: 'tenants',
    forbiddenNamespaces: ['mezzo-system'],
    defaultImage: 'busybox:1',
    runAsUser: 65_534,
    impersonate: false,
    advertised: { hostname: '127.0.0.1', ip: '127.0.0.1', port: 5050 },
    heartbeatMs: 5_000,
    recoveryGraceMs: 60_000,
    reconcileQuietMs: 10_000,
  },
};

/** Settings that differ from `WHOLE_CONFIG`. */
export interface ConfigChanges extends Partial<Omit<OperatorConfig, 'frameworks'>> {
  readonly frameworks?: Partial<OperatorConfig['frameworks']>;
}

export interface TestOperatorOptions extends Partial<Omit<OperatorOptions, 'config'>> {
  readonly config?: ConfigChanges;
  /** Set it to false to count the operator's work without that of the recounts. */
  readonly recounts?: boolean;
}

/**
 * Composes the whole operator for tests, simulations and benchmarks. By default its randomness is
 * seeded, it records no logs or metrics, and frameworks may do everything that needs no privilege.
 * On a simulated clock, its running sums are recounted after each step. An unexpected error in its
 * log fails the run.
 */
export function createTestOperator({
  config,
  recounts = true,
  ...ports
}: TestOperatorOptions & Pick<OperatorOptions, 'kube' | 'clock'>): Operator {
  const { clock, kube, log, webhook } = ports;
  const name = config?.identity ?? 'operator';
  const operator = createOperator({
    rng: createSeededRng(name),
    ids: seededIds(createSeededRng(`ids of ${name}`)),
    metrics: NO_METRICS,
    authorizer: {
      mayOffer: () => Promise.resolve({ kind: 'allowed' }),
      mayCreatePods: () => Promise.resolve({ kind: 'allowed' }),
      mayUse: () => Promise.resolve({ kind: 'denied', missing: 'no task needs a privilege' }),
    },
    config: {
      ...WHOLE_CONFIG,
      ...config,
      frameworks: { ...WHOLE_CONFIG.frameworks, ...config?.frameworks },
    },
    ...ports,
    log: judgedLog(clock, log),
    kube: judgedPort(clock, kube, isForeseen),
    ...(webhook && { webhook: judgedPort(clock, webhook, (error) => !isProgrammingError(error)) }),
  });
  if (recounts && (clock instanceof FakeClock || clock instanceof ProcessClock))
    clock.afterEachStep(recountsOf(operator, clock, name));
  return operator;
}

const LEADS_WITHIN_MS = 60_000;

/**
 * Starts an operator on an in-memory API server, and advances the clock until the operator is the
 * leader.
 */
export async function startOperatorIn(
  api: FakeApiServer,
  clock: FakeClock,
  options: TestOperatorOptions = {},
): Promise<Operator> {
  const operator = createTestOperator({ kube: directClient(api, 'operator'), clock, ...options });
  await operator.start();
  if (!(await clock.runUntil(() => operator.hub() !== undefined, LEADS_WITHIN_MS)))
    throw new Error('the operator does not lead though no other one is there');
  return operator;
}

export { seededIds };
