import { dominantShare } from '../../../common/model/dominantShare.ts';
import {
  amountOf,
  devicesIn,
  NO_RESOURCES,
  type Resources,
  resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import type { Unread } from '../inventory/unread.ts';
import { hasMezzo, type SurveyedPod, type SurveyFacts } from './facts.ts';
import { decideTeams, type Member, podsOf } from './teams.ts';

/** The sums of a set of Pods. */
export interface Tally {
  /** The Pods that have a node. */
  readonly pods: number;
  readonly requested: Resources;
  /** The number of Pods that `used` covers. */
  readonly measuredPods: number;
  readonly used: Resources;
  readonly waitingPods: number;
  readonly waitingFor: Resources;
  readonly longestWait: { readonly pod: string; readonly since: string } | undefined;
  readonly statefulPods: number;
}

export interface SurveyRow extends Tally {
  readonly name: string;
  readonly namespaces: readonly string[];
  readonly isSystem: boolean;
  readonly aboveEqualShare: Resources | undefined;
}

export interface Survey {
  /** The largest row comes first. */
  readonly rows: readonly SurveyRow[];
  readonly total: Tally;
  /** Undefined if the nodes could not be read. */
  readonly cluster:
    | { readonly nodes: number; readonly closedNodes: number; readonly capacity: Resources }
    | undefined;
  /** Undefined unless all Pods were read. Without `cluster`, it divides what the teams request. */
  readonly equalShare: Resources | undefined;
  readonly podsWithDeviceClaims: number;
  readonly hasMezzo: boolean;
  readonly unread: readonly Unread[];
}

const sharedPart = (all: Resources): Resources =>
  resources({ cpus: all['cpus'], mem: all['mem'], ...devicesIn(all) });
const requestsOf = (pods: readonly SurveyedPod[]): Resources =>
  sharedPart(sumOf(pods.map(({ requests }) => requests)));
const keyOf = ({ namespace, name }: SurveyedPod): string => `${namespace}/${name}`;

const longestOf = (waits: readonly Tally['longestWait'][]): Tally['longestWait'] =>
  waits.reduce(
    (longest, wait) => (wait && (!longest || wait.since < longest.since) ? wait : longest),
    undefined,
  );

function tallyOf(pods: readonly SurveyedPod[], usage: ReadonlyMap<string, Resources>): Tally {
  const placed = pods.filter(({ node }) => node !== undefined);
  const waiting = pods.filter(({ node }) => node === undefined);
  const measured = placed.map((pod) => usage.get(keyOf(pod))).filter((used) => used !== undefined);
  return {
    pods: placed.length,
    requested: requestsOf(placed),
    measuredPods: measured.length,
    used: sumOf(measured),
    waitingPods: waiting.length,
    waitingFor: requestsOf(waiting),
    longestWait: longestOf(
      waiting.flatMap((pod) => (pod.createdAt ? { pod: keyOf(pod), since: pod.createdAt } : [])),
    ),
    statefulPods: pods.filter(({ stateSign }) => stateSign !== undefined).length,
  };
}

export function sumTallies(tallies: readonly Tally[]): Tally {
  const count = (field: 'pods' | 'measuredPods' | 'waitingPods' | 'statefulPods'): number =>
    tallies.reduce((sum, tally) => sum + tally[field], 0);
  return {
    pods: count('pods'),
    requested: sumOf(tallies.map(({ requested }) => requested)),
    measuredPods: count('measuredPods'),
    used: sumOf(tallies.map(({ used }) => used)),
    waitingPods: count('waitingPods'),
    waitingFor: sumOf(tallies.map(({ waitingFor }) => waitingFor)),
    longestWait: longestOf(tallies.map(({ longestWait }) => longestWait)),
    statefulPods: count('statefulPods'),
  };
}

/** A node that takes no new work adds only the room that its Pods hold. */
function clusterOf({ nodes, pods }: SurveyFacts): Survey['cluster'] {
  if (nodes.unread !== undefined) return undefined;
  const open = new Map(
    nodes.items.filter(({ isOpen }) => isOpen).map(({ name, allocatable }) => [name, allocatable]),
  );
  const elsewhere = pods.items.filter(({ node }) => node !== undefined && !open.has(node));
  const capacity = sharedPart(sumOf([...open.values(), requestsOf(elsewhere)]));
  return { nodes: nodes.items.length, closedNodes: nodes.items.length - open.size, capacity };
}

/** Divides each resource among the teams that hold it or wait for it. */
function equalShareOf(available: Resources, teams: readonly Tally[]): Resources {
  const shares = Object.entries(available).map(([name, amount]) => {
    const { length } = teams.filter(
      ({ requested, waitingFor }) => amountOf(requested, name) + amountOf(waitingFor, name) > 0,
    );
    return [name, length === 0 ? 0 : Math.floor(amount / length)] as const;
  });
  return resources(Object.fromEntries(shares));
}

function unreadOf({ pods, nodes, usage }: SurveyFacts): readonly Unread[] {
  const metrics =
    usage.unread?.reason === 'NoSuchApi'
      ? { ...usage.unread, remedy: 'install metrics-server to see what is used' }
      : usage.unread;
  return [pods.unread, nodes.unread, metrics].flatMap((unread) => unread ?? []);
}

/** Sums what each team holds, uses and waits for. Does not: predict what a scheduler would do. */
export function decideSurvey(facts: SurveyFacts): Survey {
  const usage = new Map(facts.usage.items);
  const rowOf = (name: string, members: readonly Member[], isSystem: boolean) => {
    const pods = podsOf(members);
    const namespaces = members.map((member) => member.name);
    return pods.length === 0 ? [] : { name, namespaces, isSystem, ...tallyOf(pods, usage) };
  };
  const divided = decideTeams(facts);
  const teams = divided.teams.flatMap(({ name, members, isLabelled }) =>
    rowOf(isLabelled || facts.groupBy === undefined ? name : `namespace/${name}`, members, false),
  );
  const system = divided.system.flatMap((member) => rowOf(member.name, [member], true));
  const total = sumTallies([...teams, ...system]);
  const cluster = clusterOf(facts);
  const whole = cluster?.capacity ?? total.requested;
  const isComplete = facts.pods.unread === undefined && facts.only === undefined;
  const equalShare = isComplete
    ? equalShareOf(subtract(whole, sumTallies(system).requested), teams)
    : undefined;
  const sizeOf = ({ requested }: Tally): number => dominantShare(requested, whole).share;
  const rows = [...teams, ...system]
    .map((row) => ({
      ...row,
      aboveEqualShare:
        equalShare && (row.isSystem ? NO_RESOURCES : subtract(row.requested, equalShare)),
    }))
    .toSorted(
      (left, right) => sizeOf(right) - sizeOf(left) || right.waitingPods - left.waitingPods,
    );
  const podsWithDeviceClaims = facts.pods.items.filter((pod) => pod.hasDeviceClaims).length;
  return {
    rows,
    total,
    cluster,
    equalShare,
    podsWithDeviceClaims,
    hasMezzo: hasMezzo(facts),
    unread: unreadOf(facts),
  };
}
