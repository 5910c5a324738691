import { refusesBorrowers } from '../../guest/limitRangeAdvice.ts';
import type { KubeObject } from '../../objects.ts';
import type { Facts, PodFact } from '../facts.ts';
import { titleOf } from '../podFact.ts';
import { kindOf, type List } from './lister.ts';

interface Target {
  readonly name: string;
  readonly target: { readonly type: string };
}

interface PodAutoscaler extends KubeObject {
  readonly spec: {
    readonly scaleTargetRef: { readonly kind: string; readonly name: string };
    readonly metrics?: readonly {
      readonly resource?: Target;
      readonly containerResource?: Target;
    }[];
  };
}

interface OwnerEvent extends KubeObject {
  readonly involvedObject: { readonly kind: string; readonly name: string };
  readonly message?: string;
}

function cpuScalerOf({ metadata: { name, namespace = '' }, spec }: PodAutoscaler) {
  const dividesByRequest = spec.metrics
    ?.map(({ resource, containerResource }) => resource ?? containerResource)
    .some((metric) => metric?.name === 'cpu' && metric.target.type === 'Utilization');
  return dividesByRequest ? { name, title: titleOf(namespace, spec.scaleTargetRef) } : undefined;
}

const refusalOf = ({ metadata: { namespace = '' }, involvedObject, message = '' }: OwnerEvent) =>
  refusesBorrowers(message) ? { title: titleOf(namespace, involvedObject), message } : undefined;

/** Reads the facts about Pods of tier revocable. What no such Pod needs is not read. */
export function readBorrowers(
  list: List,
  pods: Promise<Facts['pods']>,
  askTasks: () => Promise<{ readonly tasks: Facts['taskUse'] }>,
) {
  const ifAny = async <T>(test: (pod: PodFact) => unknown, read: () => Promise<readonly T[]>) =>
    (await pods).some(test) ? await read() : [];
  return {
    taskUse: ifAny(
      ({ borrower }) => borrower === 'withoutMemoryLimit',
      async () => (await askTasks()).tasks,
    ),
    cpuScalers: ifAny(
      ({ borrower }) => borrower,
      () => list(kindOf('autoscaling', 'horizontalpodautoscalers', 'v2'), {}, cpuScalerOf),
    ),
    refusedBorrowers: list(
      kindOf('', 'events'),
      { fieldSelector: 'reason=FailedCreate' },
      refusalOf,
    ),
  };
}
