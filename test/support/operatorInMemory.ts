import { createSeededRng } from '../../common/model/seededRng.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import {
  createOperator,
  type Operator,
  type OperatorOptions,
} from '../../operator/src/manager/operator.ts';
import type { OperatorConfig } from '../../operator/src/manager/operatorConfig.ts';
import { seededIds } from '../simulation/process.ts';
import { directClient } from './fakeApi/directTransport.ts';
import type { FakeApiServer } from './fakeApiServer.ts';
import type { FakeClock } from './fakeClock.ts';
import { silentLog } from './frameworkHarness.ts';
import { NO_METRICS } from './operatorWorld.ts';
import { WHOLE_CONFIG } from './wholeOperator.ts';

export interface OperatorInMemoryOptions
  extends Partial<Pick<OperatorOptions, 'metrics' | 'log' | 'journal'>> {
  readonly kube?: KubeApi;
  readonly config?: Partial<OperatorConfig>;
}

/** The whole operator, without sockets, over an API server in memory and in simulated time. */
export function operatorInMemory(
  api: FakeApiServer,
  clock: FakeClock,
  { config, kube = directClient(api, 'operator'), ...others }: OperatorInMemoryOptions = {},
): Operator {
  const name = config?.identity ?? 'operator';
  return createOperator({
    kube,
    clock,
    rng: createSeededRng(name),
    ids: seededIds(createSeededRng(`ids of ${name}`)),
    log: silentLog,
    metrics: NO_METRICS,
    authorizer: {
      mayOffer: () => Promise.resolve({ kind: 'allowed' }),
      mayCreatePods: () => Promise.resolve({ kind: 'allowed' }),
      mayUse: () => Promise.resolve({ kind: 'denied', missing: 'no task needs a privilege' }),
    },
    config: {
      ...WHOLE_CONFIG,
      frameworks: { ...WHOLE_CONFIG.frameworks, recoveryGraceMs: 60_000, reconcileQuietMs: 10_000 },
      ...config,
    },
    ...others,
  });
}

const LEADS_WITHIN_MS = 60_000;

/** Like `operatorInMemory`, but starts the operator and resolves once it is the leader. */
export async function startOperatorIn(
  api: FakeApiServer,
  clock: FakeClock,
  options: OperatorInMemoryOptions = {},
): Promise<Operator> {
  const operator = operatorInMemory(api, clock, options);
  await operator.start();
  if (!(await clock.runUntil(() => operator.hub() !== undefined, LEADS_WITHIN_MS)))
    throw new Error('the operator does not lead though no other one is there');
  return operator;
}
