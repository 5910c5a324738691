import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type { GuestOwner } from '../../../../common/model/guest.ts';
import { reportedRoleOf } from '../../../../common/model/reportedRole.ts';
import { decideUnheeded } from '../../../../common/schema/decideUnheeded.ts';
import { HEALTH_PATH, type OperatorHealth } from '../../../../common/schema/http/operatorHealth.ts';
import { DISRUPTION_BUDGETS, NAMESPACES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  FRAMEWORKS,
  POD_SETS,
  POOLS,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
} from '../../../../common/schema/mezzoKinds.ts';
import { programVersion } from '../../../../common/system/programVersion.ts';
import type { Reader } from '../../cluster.ts';
import type { Call } from '../../command.ts';
import { gatherAutoscalers } from '../../inventory/gatherAutoscalers.ts';
import { Inventory } from '../../inventory/inventory.ts';
import { LIVE_PODS } from '../../inventory/podRecord.ts';
import type { AgentObject, KubeObject } from '../../objects.ts';
import { homeOf, OLD_OPERATOR, withOperator } from '../../operator/askOperator.ts';
import type { Basics, Facts, Release, Snapshot, Work } from '../facts.ts';
import { podFactOf, titleOf } from '../podFact.ts';
import { homesOf, placesOf } from '../tenants.ts';
import { readBorrowers } from './gatherBorrowers.ts';
import { gatherCrds } from './gatherCrds.ts';
import { gatherGrants } from './gatherGrants.ts';
import { readQueues } from './gatherQueues.ts';
import {
  gatherGates,
  gatherLeaders,
  gatherParts,
  gatherPolicies,
  gatherSigns,
  listedBy,
  releasesOf,
} from './gatherRelease.ts';
import { readOwners } from './gatherTemplates.ts';
import { kindOf, type List, listerOf } from './lister.ts';

type Reads = { readonly [name in keyof Facts]: Promise<Facts[name]> };

const orNone = <T>(read: Promise<readonly T[]>): Promise<readonly T[]> => read.catch(() => []);

/** Sends one request to the leader of a release. */
export const askLeader = <T>(
  { cluster, options }: Call,
  { namespace }: Release,
  path: string,
  body?: object,
): Promise<T> =>
  withOperator(
    { cluster, options: { ...options, operatorNamespace: namespace } },
    { work: (ask) => ask<T>(path, body), absent: OLD_OPERATOR },
  );

/**
 * Reads all that the checks need, and changes nothing. With `podsOf`, it reads only the Pods of these
 * namespaces. Errors: no API server answers, the login fails, or `--operator-namespace` is wrong.
 */
export const gatherSnapshot = (call: Call, podsOf?: readonly string[]): Promise<Snapshot> =>
  call.cluster.withReader(async (reader) => {
    // Fails once if there is no cluster, and logs in before the concurrent reads. It does not use the
    // proxy, which does not pass on kubectl's account of such a failure.
    const scope = { fieldSelector: 'metadata.name=default' };
    await new Inventory(call.cluster).list(NAMESPACES, () => undefined, scope);
    return await readSnapshot(call, reader, podsOf);
  });

async function readSnapshot(
  call: Call,
  reader: Reader,
  podsOf: readonly string[] | undefined,
): Promise<Snapshot> {
  const inventory = new Inventory(reader);
  const [list, nowMs] = [listerOf(inventory), call.now.getTime()];
  const signs = gatherSigns(list);
  const [releases, leaders] = [signs.then(releasesOf), gatherLeaders(list, nowMs)];
  const release = await chooseRelease(
    call,
    ...(await Promise.all([orNone(releases), orNone(leaders)])),
  );
  // Without the releases, the namespace is a guess unless an operator leads there.
  const located = leaders.then(async (namespaces) => {
    if (!namespaces.includes(release.namespace)) await releases;
    return namespaces;
  });
  const statuses = located.then((namespaces) => {
    if (namespaces.includes(release.namespace)) return 'current' as const;
    throw new Error(`no operator leads in namespace ${release.namespace}`);
  });
  const listed = signs.then((all) => listedBy(release, all));
  const setUp = readSetUp(list, release, podsOf);
  const reads: Reads = {
    releases,
    listed,
    leaders: located,
    statuses,
    health: statuses.then(() => askLeader<OperatorHealth>(call, release, HEALTH_PATH)),
    crds: listed.then(({ contents }) => gatherCrds(reader, contents?.crds)),
    parts: releases.then(() => gatherParts(list, release)),
    gates: listed.then(({ contents }) => gatherGates(list, release, contents)),
    policies: gatherPolicies(list, release),
    grants: releases.then(() => gatherGrants(list)),
    autoscalers: gatherAutoscalers(inventory),
    ...setUp,
    ...readBorrowers(list, setUp.pods, () =>
      statuses.then(() => askLeader(call, release, '/api/tasks')),
    ),
    ...readQueues(list, setUp.namespaces, () =>
      statuses.then(() => askLeader(call, release, '/api/jobs')),
    ),
  };
  return await awaitReads({ nowMs, release, commandVersion: programVersion() }, reads);
}

async function awaitReads(basics: Basics, reads: Reads): Promise<Snapshot> {
  const facts = { ...basics };
  const unread = {};
  await Promise.all(
    Object.entries<Promise<unknown>>(reads).map(([name, read]) =>
      read.then(
        (value) => Object.assign(facts, { [name]: value }),
        (error: unknown) =>
          Object.assign(unread, { [name]: errorMessage(error).replaceAll('\n', '; ') }),
      ),
    ),
  );
  return { facts, unread };
}

/** Prefers the release that the user names, and then the one that leads. */
async function chooseRelease(
  call: Call,
  releases: readonly Release[],
  leaders: readonly string[],
): Promise<Release> {
  const named = call.options['operatorNamespace'];
  const candidates = releases.filter(({ namespace }) => named === undefined || namespace === named);
  const found = candidates.find(({ namespace }) => leaders.includes(namespace)) ?? candidates[0];
  if (found === undefined && releases[0] !== undefined && !leaders.includes(String(named)))
    throw new Error(
      `Mezzo is installed in namespace ${releases[0].namespace}, not in ${String(named)}; leave out --operator-namespace`,
    );
  return found ?? { namespace: await homeOf(call).namespace() };
}

function readSetUp(list: List, release: Release, podsOf: readonly string[] | undefined) {
  const namespaces = list(NAMESPACES, {}, ({ metadata }: KubeObject) =>
    metadata.deletionTimestamp ? undefined : metadata,
  );
  const roles = list<Facts['roles'][number]>(ROLES);
  const places = orNone(namespaces).then((all) => placesOf(all, release));
  const pods = namespaces.then(async (all) => {
    const homes = homesOf({ release, namespaces: all, roles: await orNone(roles) });
    const placeOf = await places;
    const factOf = (pod: Pod) => podFactOf(pod, homes.get(pod.metadata.namespace), placeOf(pod));
    const lists: Facts['pods'][] = [];
    for (const scope of podsOf?.map((namespace) => ({ namespace })) ?? [{}])
      lists.push(await list(PODS, { ...LIVE_PODS, ...scope }, factOf));
    return lists.flat();
  });
  return {
    namespaces,
    pods,
    ...readOwners(list, places),
    abandoned: list(
      kindOf('', 'events'),
      { fieldSelector: 'reason=DeletedWhileGated' },
      ({ metadata: { namespace = '' }, involvedObject: { name } }: PodEvent) => ({
        namespace,
        name,
      }),
    ),
    budgets: list<Facts['budgets'][number]>(DISRUPTION_BUDGETS),
    roles,
    quotas: list<Facts['quotas'][number]>(QUOTAS),
    pools: list<Facts['pools'][number]>(POOLS),
    work: Promise.all(WORK_KINDS.map((kind) => list(kind, {}, workOf))).then((lists) =>
      lists.flat(),
    ),
    agents: list(AGENTS, {}, ({ metadata: { name }, status }: AgentObject) =>
      status?.conditions
        ?.filter(
          (each) =>
            ['Ready', 'DevicesReady', 'Lending'].includes(each.type) && each.status === 'False',
        )
        .map((ready) => ({ name, ready })),
    ).then((lists) => lists.flat()),
  };
}

interface PodEvent extends KubeObject {
  readonly involvedObject: { readonly name: string };
}

const JOB_KINDS = [SERVICE_JOBS, ADHOC_JOBS, CRON_JOBS];
export const WORK_KINDS = [...JOB_KINDS, POD_SETS, FRAMEWORKS];

interface WorkObject extends KubeObject {
  readonly spec?: {
    readonly owner?: GuestOwner;
    readonly role?: string;
    readonly roles?: readonly string[];
    readonly tier?: string;
    readonly jobTemplate?: { readonly spec?: { readonly role?: string } };
  };
  readonly status?: Partial<Pick<Work, 'conditions' | 'pending'>> & {
    readonly role?: string;
    readonly allowance?: { readonly tasks: number; readonly role?: string };
    readonly result?: string;
    readonly completed?: unknown;
    readonly update?: { readonly startedAt?: string };
  };
}

export function workOf(object: WorkObject): Work {
  const { kind, metadata, spec = {}, status } = object;
  const { name, namespace = '' } = metadata;
  const hasEnded = status?.result !== undefined || status?.completed === true;
  const isJob = JOB_KINDS.some((each) => each.kind === kind);
  return {
    title: titleOf(namespace, (kind === 'PodSet' && spec.owner) || { kind, name }),
    kind,
    namespace,
    roles: (spec.roles ?? [spec.role ?? spec.jobTemplate?.spec?.role ?? '*']).map((role) =>
      reportedRoleOf({ spec: { role }, status }),
    ),
    tier: spec.tier,
    conditions: status?.conditions ?? [],
    pending: status?.pending,
    hasEnded,
    allowedTasks: status?.allowance?.role === undefined ? status?.allowance?.tasks : undefined,
    updateStartedAt: status?.update?.startedAt,
    unheeded: isJob && !hasEnded ? decideUnheeded({ owner: object }) : [],
  };
}
