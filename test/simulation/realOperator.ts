import type { Metrics } from '../../common/ports/metrics.ts';
import { createOperator } from '../../operator/src/manager/operator.ts';
import { DEFAULT_CONFIG } from '../../operator/src/manager/operatorConfig.ts';
import type { LaunchOperator } from './process.ts';

const nothing = (): void => undefined;

const NO_METRICS: Metrics = {
  allocationCycle: nothing,
  offer: nothing,
  launch: nothing,
  taskAssigned: nothing,
  taskRunning: nothing,
  preemption: nothing,
  reconcile: nothing,
  kubeRequest: nothing,
  watchRestart: nothing,
  poisonObject: nothing,
  ledgerDrift: nothing,
  nodeRefusal: nothing,
  illegalTransition: nothing,
  offerAge: nothing,
  oldestOffer: nothing,
  rescind: nothing,
  backOff: nothing,
};

/** Runs the real operator, without its sockets, on simulated dependencies. */
export const realOperator: LaunchOperator = ({ identity, illegalTransition, ...ports }) =>
  createOperator({
    ...ports,
    metrics: { ...NO_METRICS, illegalTransition },
    // No external frameworks take part, because they would need sockets.
    authorizer: {
      mayOffer: () =>
        Promise.resolve({ kind: 'denied', missing: 'the simulation has no frameworks' }),
      mayCreatePods: () =>
        Promise.resolve({ kind: 'denied', missing: 'the simulation has no frameworks' }),
      mayUse: () =>
        Promise.resolve({ kind: 'denied', missing: 'the simulation has no frameworks' }),
    },
    config: {
      ...DEFAULT_CONFIG,
      identity,
      namespace: 'mezzo-system',
      // A fifth of the default, matching the network's scaled limits (a 6 s deadline instead of 30
      // s, 12 s in flight instead of 60 s), plus 4 s for clock skew.
      retentionMs: DEFAULT_CONFIG.retentionMs / 5 + 4000,
      // Fewer, larger cycles make the same decisions in less time.
      batchMs: 200,
      // Yield at every opportunity in a cycle, so that every possible interleaving can occur.
      sliceMs: 0,
      safetyNetMs: 20_000,
      updateWebhooks: ['https://gate.test'],
      frameworks: {
        defaultNamespace: 'apps',
        forbiddenNamespaces: ['mezzo-system'],
        defaultImage: 'none',
        runAsUser: 65_534,
        impersonate: false,
        advertised: { hostname: identity, ip: '10.0.0.1', port: 5050 },
        heartbeatMs: 5000,
        recoveryGraceMs: 60_000,
        reconcileQuietMs: 30_000,
      },
    },
  });
