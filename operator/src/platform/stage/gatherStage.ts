import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Service } from '../../../../common/schema/kubeObjects.ts';
import type { StageObject } from '../../../../common/schema/mezzoKinds.ts';
import { gatherTenancy } from '../../capacity/namespaceRoles.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import type { World } from '../../runtime/world.ts';
import { isKeptByStage, isOwnedBy, type StageFacts } from './rules/facts.ts';
import { lineageOf } from './rules/lineage.ts';

const NO_SPEC = {};

/** Reduces a Service for the cache: an alias stays whole, others keep their identity and version. */
export function cachedService(raw: KubeObject): Service {
  if (isKeptByStage(raw)) return raw as Service;
  const { name, namespace = '', uid = '', resourceVersion = '0' } = raw.metadata;
  return { metadata: { name, namespace, uid, resourceVersion }, spec: NO_SPEC };
}

const inNamespace = <T extends KubeObject>(
  cache: CacheReader<T>,
  namespace: string | undefined,
): readonly T[] =>
  namespace === undefined
    ? []
    : cache.list().filter(({ metadata }) => metadata.namespace === namespace);

/** Guarantees: reads nothing in a namespace that belongs neither to the stage nor to its base. */
export function gatherStage(world: World, stage: StageObject, nowMs: number): StageFacts {
  const lineage = lineageOf(stage, world.stages.list(), nowMs);
  const own = readableNamespace(world, stage);
  const [base] = lineage.bases;
  return {
    ...lineage,
    stage,
    namespace: world.namespaces.get({ name: stage.metadata.name }),
    tenancy: gatherTenancy(world),
    baseServices: inNamespace(world.services, base && readableNamespace(world, base)),
    services: inNamespace(world.services, own),
    serviceJobs: inNamespace(world.serviceJobs, own),
    adhocJobs: inNamespace(world.adhocJobs, own),
    cronJobs: inNamespace(world.cronJobs, own),
    nowMs,
  };
}

function readableNamespace({ namespaces }: World, stage: StageObject): string | undefined {
  const { name } = stage.metadata;
  const namespace = namespaces.get({ name });
  return namespace && (stage.spec.owner === undefined || isOwnedBy(namespace, stage))
    ? name
    : undefined;
}
