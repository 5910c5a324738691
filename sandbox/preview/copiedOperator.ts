/** All that the preview knows of the operator. */

import { ruleInKillReason } from '../../common/explain/storedPhrases.ts';
import { keyOf } from '../../common/model/keys.ts';
import { ANNOTATION } from '../../common/model/labels.ts';
import { sumOf } from '../../common/model/resources.ts';
import { pathAndAncestors } from '../../common/model/rolePaths.ts';
import { createSeededRng } from '../../common/model/seededRng.ts';
import type { Clock } from '../../common/ports/clock.ts';
import type { KubeApi, ResourceRef } from '../../common/ports/kubeApi.ts';
import type { Logger } from '../../common/ports/logger.ts';
import type { OperatorSettings, RoleFigures } from '../../common/schema/changePreview.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { formatResources } from '../../common/schema/quantity.ts';
import { ALLOW_ALL } from '../../operator/src/api/auth/allowAll.ts';
import type { RoleView } from '../../operator/src/capacity/roleView.ts';
import { configOf } from '../../operator/src/configOf.ts';
import { parseFlags } from '../../operator/src/flags.ts';
import { POD_GROUPS } from '../../operator/src/guests/gatherReadings.ts';
import { createOperator } from '../../operator/src/manager/operator.ts';
import { leaseOf, type OperatorConfig } from '../../operator/src/manager/operatorConfig.ts';
import type { OwnEviction } from '../../operator/src/runtime/ownEvictions.ts';
import { TRAIN_JOBS } from '../../operator/src/tasks/gangKinds/jobSet.ts';
import { RAY_JOBS } from '../../operator/src/tasks/gangKinds/ray.ts';
import { killCauseOf } from '../../operator/src/tasks/killCause.ts';
import { type OwnerObject, ownerKindOf } from '../../operator/src/tasks/ownerKinds.ts';
import { STOP_CAUSES } from '../../operator/src/tasks/rules/stopCauses.ts';
import { taskViewOf } from '../../operator/src/tasks/taskView.ts';
import { createMetrics } from '../../operator/src/views/metrics.ts';
import { seededIds } from '../seededIds.ts';

export { USAGE_HISTORY_MAP } from '../../operator/src/platform/usageHistory/levelRecords.ts';
export { CHECKED_MAP } from '../../operator/src/runtime/leaderNote.ts';
export { createPartSharing } from '../../operator/src/runtime/shareParts.ts';
export { MAX_SAFE_MS } from '../../operator/src/sharing/contest.ts';
export { isOfTemplate } from '../../operator/src/tasks/containerFacts.ts';
export type { OperatorConfig, OwnerObject };

export const STOP_EVENTS = new Set<string>(Object.values(STOP_CAUSES).map(({ event }) => event));

const NEVER_MS = 3_650 * 86_400_000;

/** Returns the installed operator's settings, changed so that skipped time ends nothing. */
export function configFor({ args = [], variables, shown = {} }: OperatorSettings): OperatorConfig {
  // The copy has no journal, and the journal's address may be in a Secret.
  const own = args.filter(
    (arg, at) => !arg.startsWith('--journal') && !/^--journal[^=]*$/.test(args[at - 1] ?? ''),
  );
  const parsed = parseFlags(own, { ...variables, MEZZO_JOURNAL: undefined });
  if (!parsed.ok)
    throw new Error(
      `the operator has flags that this command does not know; use the command of the operator's version: ${parsed.refusal}`,
    );
  const fields = Object.entries(shown).map(([name, text]) => [
    name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
    /^([[{].*[\]}]|true|false|\d+)$/.test(text) ? (JSON.parse(text) as unknown) : text,
  ]);
  const { workSliceMs: _slice, ...config } = configOf(
    { ...parsed.value, ...Object.fromEntries(fields) },
    'preview',
  );
  return {
    ...config,
    ...leaseOf(NEVER_MS),
    retryPeriodMs: NEVER_MS / 4,
    watchSilentMs: NEVER_MS,
    watchStaleMs: NEVER_MS,
    expectsReports: false,
    isPreview: true,
    // No framework connects to the copy, and none may lose its tasks for that.
    frameworks: { ...config.frameworks, recoveryGraceMs: NEVER_MS },
  };
}

/** Returns the kinds of other programs that describe gangs to an operator with these settings. */
export const gangKindsOf = ({ gangsOf }: OperatorConfig): readonly ResourceRef[] => [
  POD_GROUPS,
  ...gangsOf.flatMap((kind) => ownerKindOf({ kind, name: '' }).gangs?.ref ?? []),
  ...(gangsOf.includes('RayCluster') ? [RAY_JOBS] : []),
  ...(gangsOf.includes('JobSet') ? [TRAIN_JOBS] : []),
];

export type CopiedOperator = ReturnType<typeof createCopiedOperator>;

export function createCopiedOperator(ports: {
  kube: KubeApi;
  clock: Clock;
  log: Logger;
  config: OperatorConfig;
}) {
  const operator = createOperator({
    ...ports,
    rng: createSeededRng('preview'),
    ids: seededIds(createSeededRng('ids')),
    metrics: createMetrics(),
    authorizer: ALLOW_ALL,
  });
  const { world } = operator.parts();
  return {
    start: () => operator.start(),
    isLeading: () => operator.hub() !== undefined,
    roleOf: (pod: Pod): string => taskViewOf(world.pods.get(keyOf(pod)) ?? pod).role,
    stopOf: (pod: Pod) => stopOf(pod, world.evictions.reasonOf(pod.metadata.uid ?? '')),
    roles: () => figuresOf(operator.views.roles()),
  };
}

/**
 * Returns the operator's reason if it has stopped the Pod, and the preview's name for that stop
 * unless it has the name of its event. A guest has no annotations, so only `own` tells of it.
 */
function stopOf(pod: Pod, own: OwnEviction | undefined) {
  const { annotations = {} } = pod.metadata;
  const why = own?.why ?? annotations[ANNOTATION.killReason];
  const intent = annotations[ANNOTATION.intent];
  if (own?.cause === 'move' || killCauseOf(pod) === 'Moved') return { why, rule: 'TaskMoved' };
  if (own?.cause === 'drain' || intent === 'drain') return { why, rule: 'Drain' };
  const isVictim = annotations[ANNOTATION.preemptedBy] !== undefined;
  const rule = own?.rule ?? (isVictim ? ruleInKillReason(why) : undefined);
  return { why, rule: rule ?? (intent === 'preempt' ? 'GangStopped' : undefined) };
}

/** A view's share includes the sub-roles, but its tasks and its allocation do not. */
function figuresOf(views: readonly RoleView[]): ReadonlyMap<string, RoleFigures> {
  const trees = Map.groupBy(
    views.flatMap((view) => pathAndAncestors(view.role).map((root) => ({ root, view }))),
    ({ root }) => root,
  );
  return new Map(
    views.map(({ role, dominantSharePpm, entitlement = {} }) => {
      const tree = (trees.get(role) ?? []).map(({ view }) => view);
      const figures = {
        share: dominantSharePpm / 1e6,
        pods: tree.reduce((sum, { tasks }) => sum + tasks, 0),
        allocated: formatResources(sumOf(tree.map(({ allocated }) => allocated))),
        fairShare: formatResources(entitlement),
      };
      return [role, figures];
    }),
  );
}
