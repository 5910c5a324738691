import { ADMITTED_LABEL, GUEST_SETTING, type GuestGang } from '../../../../common/model/guest.ts';
import { TIERS, type Tier } from '../../../../common/model/job.ts';
import { resembles } from '../../../../common/model/nearestNames.ts';
import { MAX_POOLS } from '../../../../common/model/pools.ts';
import { isEmpty, type Resources } from '../../../../common/model/resources.ts';
import { MAX_GANG_SIZE, MAX_GANG_TIMEOUT_SECONDS } from '../../../../common/schema/crd/gang.ts';
import { MAX_PRIORITY } from '../../../../common/schema/crd/jobFields.ts';
import { JobPools } from '../../../../common/schema/crd/pool.ts';
import { settingOf } from '../../../../common/schema/guestTier.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { mezzoNameOf, parseQuantity, parseResources } from '../../../../common/schema/quantity.ts';
import { REVOCABLE_CPU } from '../../tasks/taskView.ts';

/** The valid settings of a Pod. */
export interface Settings {
  readonly role: string | undefined;
  readonly tier: Tier | undefined;
  readonly priority: number | undefined;
  readonly pools: readonly string[] | undefined;
  readonly gangName: string | undefined;
  readonly gang: GuestGang | undefined;
  /** Describes the first setting that is invalid. */
  readonly error: string | undefined;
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

const REQUESTS: Format<Resources> = {
  parse(text) {
    const pairs = text.split(',').map((pair) => pair.split('=').map((part) => part.trim()));
    const isValid = ([name = '', amount = '', ...rest]: readonly string[]): boolean =>
      /^(cpu|memory|ephemeral-storage|[\w.-]+\/[\w.-]+)$/.test(name) &&
      rest.length === 0 &&
      parseQuantity(mezzoNameOf(name), amount) !== undefined;
    if (!pairs.every(isValid)) return undefined;
    const amounts = parseResources(Object.fromEntries(pairs) as Record<string, string>);
    return isEmpty(amounts) ? undefined : amounts;
  },
  expected: 'requests such as cpu=500m,memory=1Gi',
};

const POOLS: Format<readonly string[]> = {
  parse: (text) => JobPools.safeParse([...new Set(text.match(/[^\s,]+/g))]).data,
  expected: `up to ${MAX_POOLS} names of pools with commas between them, such as reserved,gpu/Tesla-T4`,
};

const LABEL_KEY: Format<string> = {
  parse: (text) => /^([a-z\d.-]{1,253}\/)?[a-zA-Z\d]([\w.-]{0,61}[a-zA-Z\d])?$/.exec(text)?.[0],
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

export function readSettings(pod: Pod): Settings {
  const errors = misspeltKeys(pod);
  function read<T>(key: string, { parse, expected }: Format<T>): T | undefined {
    const text = settingOf(pod, key);
    const value = text === undefined ? undefined : parse(text);
    if (text !== undefined && value === undefined)
      errors.push(`${key} is \`${text.slice(0, MAX_QUOTED)}\`, but must be ${expected}`);
    return value;
  }
  const tier = read(GUEST_SETTING.tier, TIER);
  const priority = read(GUEST_SETTING.priority, wholeNumber(0, MAX_PRIORITY));
  const pools = read(GUEST_SETTING.pools, POOLS);
  const size = read(GUEST_SETTING.gangSize, wholeNumber(1, MAX_GANG_SIZE));
  const children = read(GUEST_SETTING.children, wholeNumber(1, MAX_GANG_SIZE - 1));
  const requests = read(GUEST_SETTING.childRequests, REQUESTS);
  const seconds = read(GUEST_SETTING.gangTimeout, wholeNumber(1, MAX_GANG_TIMEOUT_SECONDS));
  const topologyKey = read(GUEST_SETTING.topologyKey, LABEL_KEY);
  if (size !== undefined && children !== undefined)
    errors.push(`${GUEST_SETTING.gangSize} cannot be combined with ${GUEST_SETTING.children}`);
  if (requests !== undefined && children === undefined)
    errors.push(`${GUEST_SETTING.childRequests} has no effect without ${GUEST_SETTING.children}`);
  const timeout = seconds === undefined ? {} : { timeoutMs: seconds * 1000 };
  const members =
    children === undefined
      ? size && { size }
      : { size: children + 1, childResources: requests ?? podRequests(pod) };
  const named = settingOf(pod, GUEST_SETTING.gang);
  return {
    role: settingOf(pod, GUEST_SETTING.role),
    tier,
    priority,
    pools,
    gangName: named ?? (children === undefined ? undefined : pod.metadata.name),
    gang: members ? { ...members, ...timeout, ...(topologyKey && { topologyKey }) } : undefined,
    error: errors[0],
  };
}
