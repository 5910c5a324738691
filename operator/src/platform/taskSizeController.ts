import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import { parseKey } from '../../../common/model/keys.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { FRAMEWORKS, type FrameworkObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { nodeCapacity } from '../capacity/agents.ts';
import { largerThanAll } from '../placement/tooLarge.ts';
import { type Controller, watch } from '../runtime/controller.ts';
import { withCondition } from '../runtime/rules/conditions.ts';
import { writeStatus } from '../runtime/statusWriter.ts';
import type { World } from '../runtime/world.ts';

/** A Framework has this condition only while its `spec.taskSize` fits no node. It is then False. */
const TASK_SIZE_FITS = 'TaskSizeFits';
/** Nodes are not watched, because they change far more often than their sizes. */
const REFRESH_MS = 15_000;

interface Options {
  readonly world: Pick<World, 'frameworks' | 'nodes'>;
  readonly kube: KubeApi;
  readonly clock: Clock;
}

const hasCondition = ({ status }: FrameworkObject): boolean =>
  status?.conditions?.some(({ type }) => type === TASK_SIZE_FITS) === true;

/** Reports on a Framework that its `spec.taskSize` is larger than every node. */
export function createTaskSizeController({ world, kube, clock }: Options): Controller {
  const { frameworks, nodes } = world;
  const conditionsOf = ({ metadata, spec, status }: FrameworkObject) => {
    const why =
      spec.taskSize && largerThanAll(nodes.list().map(nodeCapacity), parseResources(spec.taskSize));
    if (why === undefined) return status?.conditions?.filter(({ type }) => type !== TASK_SIZE_FITS);
    const message = `spec.taskSize: ${describeWait([why])}`;
    return withCondition(
      status?.conditions,
      { type: TASK_SIZE_FITS, status: 'False', reason: 'TaskSizeTooLarge', message },
      metadata.generation ?? 0,
      isoTime(clock.nowMs()),
    );
  };
  return {
    name: 'taskSize',
    watches: [
      watch(frameworks, ({ object }) =>
        object.spec.taskSize || hasCondition(object)
          ? [`${object.metadata.namespace}/${object.metadata.name}`]
          : [],
      ),
    ],
    async reconcile(key) {
      const object = frameworks.get(parseKey(key));
      if (object === undefined || frameworks.isUnreadable(parseKey(key)))
        return { kind: 'awaitChange' };
      const conditions = conditionsOf(object);
      if (conditions !== undefined)
        await writeStatus(kube, FRAMEWORKS, object, { ...object.status, conditions });
      return object.spec.taskSize
        ? { kind: 'requeueAfter', delayMs: REFRESH_MS }
        : { kind: 'awaitChange' };
    },
  };
}
