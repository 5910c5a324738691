// Reconciles a Stage. It maintains the namespace, the owner's RoleBinding, the ConfigMap of
// parameters and the aliases, and deletes the Stage when it expires.

import { equalJson } from '../../../../common/model/hash.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { STAGES, type StageObject } from '../../../../common/schema/mezzoKinds.ts';
import { accessChanges } from '../../capacity/namespaceRoles.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import {
  type Controller,
  isSpecChange,
  ownKey,
  type Watch,
  watch,
} from '../../runtime/controller.ts';
import { explainRefusal } from '../../runtime/explainRefusal.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import { REFUSALS } from '../../runtime/refusalCodes.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import { decideAliases } from './decideAliases.ts';
import { decideStatus, type Provision } from './decideStatus.ts';
import { gatherStage } from './gatherStage.ts';
import { isAlias, isOwnedBy, nameOf, type StageFacts } from './rules/facts.ts';
import { expiryMs, MAX_BASES, mergedParameters } from './rules/lineage.ts';
import { baseFault, blockingFault, isStalled, whyNotServing } from './rules/stageChecks.ts';
import type { StageConfig } from './stageConfig.ts';
import { StageWrites } from './stageWrites.ts';

interface Options {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly config: StageConfig;
}

const CONCURRENT_WRITES = 4;
/** Lets a burst of changes in a base be handled together. */
const REST_MS = 200;

export const createStageController = (options: Options): Controller => ({
  name: 'stage',
  watches: watchStages(options.world),
  reconcile: (name) => reconcileStage(options, name),
});

async function reconcileStage(options: Options, name: string): Promise<WorkResult> {
  const { world, kube, clock, recorder } = options;
  const stage = world.stages.get({ name });
  if (stage === undefined || stage.metadata.deletionTimestamp !== undefined)
    return { kind: 'awaitChange' };
  if (world.stages.isUnreadable({ name })) return { kind: 'awaitChange' };
  const facts = gatherStage(world, stage, clock.nowMs());
  if (expiryMs(stage) <= facts.nowMs && facts.dependants.length === 0) {
    // The version makes an extension at the last moment win.
    const { resourceVersion = '' } = stage.metadata;
    await kube.delete(STAGES, { name }, { resourceVersion, propagationPolicy: 'Background' });
    recorder.event(
      stage,
      'Normal',
      'Expired',
      `the stage expired at ${stage.spec.expiresAt}, and was deleted`,
    );
    return { kind: 'awaitChange' };
  }
  const { status, announcement, wakeAtMs } = decideStatus(facts, await provision(options, facts));
  await writeStatus(kube, STAGES, stage, status);
  if (announcement) recorder.event(stage, 'Warning', announcement.reason, announcement.message);
  return { kind: 'requeueAfter', delayMs: Math.max(0, wakeAtMs - clock.nowMs()), restMs: REST_MS };
}

/** Errors: those of the API server, except refusals, which are returned for the status. */
async function provision({ kube, config }: Options, facts: StageFacts): Promise<Provision> {
  if (blockingFault(facts) !== undefined) return { provisioned: false, aliases: 0 };
  const { stage, namespace, bases, services } = facts;
  const writer = new StageWrites(kube, stage);
  const { writes, count } = decideAliases(facts, config.clusterDomain);
  const wasProvisioned = namespace !== undefined && stage.status?.provisioned === true;
  try {
    if (namespace === undefined) await writer.createNamespace(config);
    await tryEach(writes, (write) => writer.writeAlias(write), CONCURRENT_WRITES);
    if (stage.spec.owner !== undefined) await writer.bindOwner(stage.spec.owner, config);
    if (namespace && isOwnedBy(namespace, stage))
      await writer.manageNamespace(namespace, config, facts.nowMs);
    if (baseFault(facts) !== undefined) return { provisioned: wasProvisioned, aliases: count };
    const refusal = await writer.setParameters(mergedParameters(stage, bases));
    return { provisioned: wasProvisioned || refusal === undefined, aliases: count, refusal };
  } catch (error) {
    if (!isKubeError(error, ...REFUSALS)) throw error;
    return {
      provisioned: wasProvisioned,
      aliases: services.filter(isAlias).length,
      refusal: { reason: 'Refused', message: explainRefusal(error) },
    };
  }
}

function watchStages(world: World): readonly Watch[] {
  const { stages } = world;
  const existing = (name = ''): readonly string[] =>
    stages.get({ name }) === undefined ? [] : [name];
  const withDependants = (names: readonly string[], depth: number): readonly string[] => {
    if (names.length === 0 || depth === 0) return names;
    const bases = new Set(names);
    const next = stages.list().filter(({ spec }) => bases.has(spec.base ?? ''));
    return [...names, ...withDependants(next.map(nameOf), depth - 1)];
  };
  const related = (stage: StageObject) => [
    ...withDependants([nameOf(stage)], MAX_BASES),
    ...existing(stage.spec.base),
  ];
  const stageOf = ({ object }: CacheEvent<KubeObject>) => existing(object.metadata.namespace);
  return [
    watch(stages, (event) => {
      if (!changes(event, ({ status }) => status?.provisioned)) return ownKey(event);
      return [
        ...related(event.object),
        ...(event.kind === 'modified' ? related(event.previous) : []),
      ];
    }),
    watch(world.namespaces, ({ object }) => existing(nameOf(object))),
    watch(world.roles, (event) => (isSpecChange(event) ? stages.list().map(nameOf) : [])),
    watch(accessChanges(world), (concerns) =>
      stages
        .list()
        .flatMap((stage) => (concerns(nameOf(stage), stage.spec.role ?? '*') ? nameOf(stage) : [])),
    ),
    watch(world.services, (event) => withDependants(stageOf(event), 1)),
    watch(world.serviceJobs, (event) =>
      stageOf(event).filter(() =>
        changes(event, (job) => [whyNotServing(job) ?? '', isStalled(job)]),
      ),
    ),
    watch(world.adhocJobs, (event) =>
      stageOf(event).filter(() => changes(event, ({ status }) => status?.result)),
    ),
    watch(world.cronJobs, (event) => (isSpecChange(event) ? stageOf(event) : [])),
  ];
}

/** True if the event changes the spec, or the given part of the status. */
const changes = <T extends KubeObject>(
  event: CacheEvent<T>,
  part: (object: T) => unknown,
): boolean =>
  isSpecChange(event) ||
  (event.kind === 'modified' && !equalJson(part(event.previous), part(event.object)));
