import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import { methodsOf, onRead, type Plant } from '../plants.ts';

/** Bugs that only the oracles of the untidy scenario detect. */
export const UNTIDY_PLANTS = {
  staleTaints: {
    bug: 'a node keeps the taints that it had when it was first seen',
    caughtBy: ['waiting', 'reason'],
    wrap: (kube) => {
      const first = new Map<string, Node>();
      return onRead(kube, NODES.plural, (node: Node) => {
        const { name } = node.metadata;
        if (!first.has(name)) first.set(name, node);
        return { ...node, spec: { ...node.spec, taints: first.get(name)?.spec?.taints ?? [] } };
      });
    },
  },
  blindToTaints: {
    bug: 'victims are chosen on nodes where the preemptor may not run',
    caughtBy: ['preemption'],
    wrap: (kube) =>
      onRead(kube, NODES.plural, (node: Node) => ({ ...node, spec: { ...node.spec, taints: [] } })),
  },
  smallNodes: {
    bug: 'every node is thought to have one CPU less than it has',
    caughtBy: ['waiting', 'preemption', 'reason'],
    wrap: (kube) =>
      onRead(kube, NODES.plural, (node: Node) => {
        const { allocatable = {} } = node.status ?? {};
        const cpu = String(Number(allocatable['cpu']) - 1);
        return { ...node, status: { ...node.status, allocatable: { ...allocatable, cpu } } };
      }),
  },
  blindToBudgets: {
    bug: 'victims are chosen without regard to PodDisruptionBudgets',
    caughtBy: ['waiting', 'preemption', 'reason'],
    wrap: (kube) =>
      onRead(
        kube,
        DISRUPTION_BUDGETS.plural,
        (budget) =>
          ({ ...budget, spec: { selector: { matchLabels: { app: 'none' } } } }) as KubeObject,
      ),
  },
  slowLaunches: {
    bug: 'the first five attempts to create a Pod are lost',
    caughtBy: ['preemption'],
    wrap: (kube) => {
      const attempts = new Map<string, number>();
      return {
        ...methodsOf(kube),
        create: (ref, object, options) => {
          if (ref !== PODS || options?.dryRun) return kube.create(ref, object, options);
          const { name } = object.metadata;
          attempts.set(name, (attempts.get(name) ?? 0) + 1);
          return (attempts.get(name) ?? 0) > 5
            ? kube.create(ref, object, options)
            : Promise.reject(kubeError('unavailable', 'the request is lost'));
        },
      };
    },
  },
} as const satisfies Record<string, Plant>;
