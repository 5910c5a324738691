// Parses the labels and annotations by which a guest asks for a role, tier, priority, pools or
// gang. An invalid value counts as unset, and `Settings.error` describes the first one. `reading`
// is what Mezzo has read of the Pod's owner and PodGroup, which can also define a gang.

import {
  ADMITTED_LABEL,
  type GroupReading,
  GUEST_SETTING,
  type GuestGang,
  isSystemPod,
  type Membership,
  type OwnerReading,
} from '../../../../common/model/guest.ts';
import { MAX_PRIORITY, TIERS, type Tier } from '../../../../common/model/job.ts';
import { resembles } from '../../../../common/model/nearestNames.ts';
import { MAX_POOLS } from '../../../../common/model/pools.ts';
import { KUEUE_MIN_PARALLELISM, KUEUE_SETTING } from '../../../../common/model/queues.ts';
import { isEmpty, type Resources } from '../../../../common/model/resources.ts';
import { LABEL_KEY } from '../../../../common/schema/crd/fields.ts';
import { MAX_GANG_SIZE, MAX_GANG_TIMEOUT_SECONDS } from '../../../../common/schema/crd/gang.ts';
import { JobPools } from '../../../../common/schema/crd/pool.ts';
import { settingOf } from '../../../../common/schema/guestTier.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { mezzoNameOf, parseQuantity, parseResources } from '../../../../common/schema/quantity.ts';
import { admittedAsOf } from '../../tasks/admittedAs.ts';
import { REVOCABLE_CPU } from '../../tasks/taskView.ts';
import { podGroupOf } from './podGroups.ts';

export interface Settings {
  readonly role: string | undefined;
  readonly tier?: Tier | undefined;
  readonly priority?: number | undefined;
  /** Set if `priority` comes from Kueue's priority class. */
  readonly classPriority?: number;
  readonly pools?: readonly string[] | undefined;
  readonly movable?: boolean | undefined;
  readonly gangName?: string | undefined;
  readonly gang?: GuestGang | undefined;
  /** The setting or object that gives the gang its size, for messages. Unset if the Pod's owner does. */
  readonly sizedBy?: string | undefined;
  readonly error?: string | undefined;
}

interface Format<T> {
  readonly parse: (text: string) => T | undefined;
  readonly expected: string;
}

const wholeNumber = (min: number, max: number): Format<number> => ({
  parse: (text) => (/^\d+$/.test(text) && +text >= min && +text <= max ? +text : undefined),
  expected: `a whole number from ${min} to ${max}`,
});

const TIER: Format<Tier> = {
  parse: (text) => TIERS.find((tier) => tier === text),
  expected: `one of ${TIERS.join(', ')}`,
};

const BOOLEAN: Format<boolean> = {
  parse: (text) => [true, false].find((value) => String(value) === text),
  expected: 'true or false',
};

/** Mezzo reports amounts with at most this many names in a status. */
const MAX_REQUESTS = 32;

const REQUESTS: Format<Resources> = {
  parse(text) {
    const pairs = text.split(',').map((pair) => pair.split('=').map((part) => part.trim()));
    const isValid = ([name = '', amount = '', ...rest]: readonly string[]): boolean =>
      /^(cpu|memory|ephemeral-storage|[\w.-]+\/[\w.-]+)$/.test(name) &&
      rest.length === 0 &&
      parseQuantity(mezzoNameOf(name), amount) !== undefined;
    if (pairs.length > MAX_REQUESTS || !pairs.every(isValid)) return undefined;
    const amounts = parseResources(Object.fromEntries(pairs) as Record<string, string>);
    return isEmpty(amounts) ? undefined : amounts;
  },
  expected: `requests such as cpu=500m,memory=1Gi, for at most ${MAX_REQUESTS} resources`,
};

const POOLS: Format<readonly string[]> = {
  parse: (text) => JobPools.safeParse([...new Set(text.match(/[^\s,]+/g))]).data,
  expected: `up to ${MAX_POOLS} names of pools with commas between them, such as reserved,gpu/Tesla-T4`,
};

const NODE_LABEL: Format<string> = {
  parse: (text) => (text.length <= 317 && new RegExp(LABEL_KEY).test(text) ? text : undefined),
  expected: 'the key of a node label, such as topology.kubernetes.io/zone',
};

const MAX_QUOTED = 80;

const KEYS: readonly string[] = Object.values(GUEST_SETTING);

/** A misspelt setting would otherwise be ignored, and a gang would start in parts. */
function misspeltKeys({ metadata: { labels, annotations } }: Pod): string[] {
  if (labels?.[ADMITTED_LABEL] !== undefined) return [];
  return Object.keys({ ...labels, ...annotations }).flatMap((key) => {
    if (!key.startsWith('mezzo.dev/') || KEYS.includes(key)) return [];
    if (key === REVOCABLE_CPU)
      return `${key} is a resource, and belongs in the limits of a container`;
    const meant = KEYS.find((known) => resembles(key, known));
    return meant === undefined ? [] : `${key} is no setting, but ${meant} is`;
  });
}

interface Reader {
  readonly read: <T>(key: string, format: Format<T>) => T | undefined;
  readonly errors: string[];
}

/** Returns the settings of a Pod. For a system Pod, only the role counts. */
export const readSettings = (pod: Pod, reading = pod.guest?.reading): Settings =>
  isSystemPod(pod) ? { role: settingOf(pod, GUEST_SETTING.role) } : readAllSettings(pod, reading);

function readAllSettings(pod: Pod, reading: OwnerReading | undefined): Settings {
  const member = reading?.member;
  const errors = misspeltKeys(pod);
  const textOf = (key: string) => settingOf(pod, key) ?? member?.settings[key];
  function read<T>(key: string, { parse, expected }: Format<T>): T | undefined {
    const text = textOf(key);
    const value = text === undefined ? undefined : parse(text);
    if (text !== undefined && value === undefined)
      errors.push(`${key} is \`${text.slice(0, MAX_QUOTED)}\`, but must be ${expected}`);
    return value;
  }
  const tier = read(GUEST_SETTING.tier, TIER);
  const priority = read(GUEST_SETTING.priority, wholeNumber(0, MAX_PRIORITY));
  const pools = read(GUEST_SETTING.pools, POOLS);
  // `member` is set if the Pod's owner, such as a training job, describes the gang itself.
  const own = member ? gangOfOwner(member, errors) : gangOfSettings(pod, { read, errors }, reading);
  const { gangName, gang, sizedBy } =
    tier === 'revocable' ? own : withPodGroup(pod, own, reading?.group);
  const seconds = read(GUEST_SETTING.gangTimeout, wholeNumber(1, MAX_GANG_TIMEOUT_SECONDS));
  const topologyKey =
    read(GUEST_SETTING.topologyKey, NODE_LABEL) ??
    (gang && read(KUEUE_SETTING.requiredTopology, NODE_LABEL));
  const preferredTopologyKey = gang && read(KUEUE_SETTING.preferredTopology, NODE_LABEL);
  return {
    role: textOf(GUEST_SETTING.role),
    tier,
    priority,
    pools,
    movable: read(GUEST_SETTING.movable, BOOLEAN),
    gangName,
    sizedBy,
    gang: gang && {
      ...gang,
      ...(seconds !== undefined && { timeoutMs: seconds * 1000 }),
      ...(topologyKey && { topologyKey }),
      ...(preferredTopologyKey && { preferredTopologyKey }),
    },
    error: errors[0],
  };
}

type NamedGang = Pick<Settings, 'gangName' | 'gang' | 'sizedBy'>;

/**
 * Returns the Pod's PodGroup as its gang, unless its `own` gang is at least as large. Kubernetes
 * enforces the minimum of a PodGroup, so a smaller gang could not start.
 */
function withPodGroup(pod: Pod, own: NamedGang, group: GroupReading | undefined): NamedGang {
  if (group?.kind !== 'read' || group.size <= (own.gang?.size ?? 1)) return own;
  const gangName = settingOf(pod, GUEST_SETTING.gang) ?? `PodGroup/${podGroupOf(pod)}`;
  return { gangName, gang: { size: group.size }, sizedBy: `PodGroup ${podGroupOf(pod)}` };
}

/** Returns the gang that an owner such as a training job describes. */
function gangOfOwner({ owner, name, parts, part }: Membership, errors: string[]): NamedGang {
  const size = parts.reduce((sum, { minCount }) => sum + minCount, 0);
  if (size <= MAX_GANG_SIZE) return { gangName: name, gang: { size, parts, part } };
  errors.push(
    `${owner.kind} ${owner.name} needs ${size} Pods together, but a gang has at most ${MAX_GANG_SIZE}, so it must set ${GUEST_SETTING.gangSize}`,
  );
  return { gangName: name };
}

/** Returns the size of the gang that the Pod's Job asks for. The admission records it. */
export const jobGangSizeOf = (pod: Pod, reading = pod.guest?.reading): number | undefined =>
  (admittedAsOf(pod) ?? reading)?.gangSize;

/**
 * Returns the gang that the settings ask for. The first of these gives its size: the number of
 * children that the Pod will create, Mezzo's gang size, the size of Kueue's group, or the Pod's
 * Job.
 */
function gangOfSettings(
  pod: Pod,
  { read, errors }: Reader,
  reading: OwnerReading | undefined,
): NamedGang {
  const group = settingOf(pod, KUEUE_SETTING.group);
  const sizes = wholeNumber(1, MAX_GANG_SIZE);
  const own = read(GUEST_SETTING.gangSize, sizes);
  const children = read(GUEST_SETTING.children, wholeNumber(1, MAX_GANG_SIZE - 1));
  const requests = read(GUEST_SETTING.childRequests, REQUESTS);
  if (own !== undefined && children !== undefined)
    errors.push(`${GUEST_SETTING.gangSize} cannot be combined with ${GUEST_SETTING.children}`);
  if (requests !== undefined && children === undefined)
    errors.push(`${GUEST_SETTING.childRequests} has no effect without ${GUEST_SETTING.children}`);
  const named = settingOf(pod, GUEST_SETTING.gang);
  if (children !== undefined) {
    const gang = { size: children + 1, childResources: requests ?? podRequests(pod) };
    return { gangName: named ?? pod.metadata.name, gang, sizedBy: GUEST_SETTING.children };
  }
  const ofJob = jobGangSizeOf(pod, reading);
  if (ofJob !== undefined && ofJob > MAX_GANG_SIZE)
    errors.push(
      `its Job needs ${ofJob} Pods together, but a gang has at most ${MAX_GANG_SIZE}, so it must set ${KUEUE_MIN_PARALLELISM} to at most that`,
    );
  const sized = (size: number | undefined, sizedBy?: string): NamedGang => ({
    gangName: named ?? group,
    ...(size !== undefined && { gang: { size }, sizedBy }),
  });
  if (own !== undefined) return sized(own, GUEST_SETTING.gangSize);
  if (group === undefined) return sized(ofJob);
  return sized(read(KUEUE_SETTING.groupSize, sizes), KUEUE_SETTING.groupSize);
}
