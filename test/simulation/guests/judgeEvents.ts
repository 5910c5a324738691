import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS } from '../../../common/schema/kubeKinds.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import {
  QUOTAS,
  type QuotaObject,
  ROLES,
  type RoleObject,
} from '../../../common/schema/mezzoKinds.ts';
import {
  type Amounts,
  copiesIn,
  fitAll,
  isWithin,
  namesIn,
  RESOURCES,
  type Resource,
  readAmounts,
  readRequests,
  sum,
} from '../model/facts/amounts.ts';
import { lastingRoles } from '../model/facts/deletedRoles.ts';
import { largest, neededMembers, waitersSince } from '../model/facts/demand.ts';
import { isReady } from '../model/facts/facts.ts';
import { borrowedBy, type PodRecord } from '../model/facts/podRecord.ts';
import { poolsNamedBy, type Quota, quotaIn } from '../model/facts/quotaRules.ts';
import { poolsWithin, totalOf } from '../model/facts/reservations.ts';
import type { Finding } from '../model/finding.ts';
import { podKey } from '../podFacts.ts';
import type { Books } from '../safety/check.ts';
import type { StoredEvent } from './guestFacts.ts';
import { mayHaveBeenCounted } from './isOnlyCounted.ts';

// An event about a waiting guest is false if the objects contradict it in every state that the
// operator can have reported. Holds exist only in the operator, so sentences about them are not judged.
// Source: docs/guide/pending.md, and "Why a Pod waits" in docs/concepts/pods.md.

/** A report is refreshed every 10 s, and its event may be written a little later. */
const REPORT_AGE_MS = 12_000;
/** The repetition of an event is written after a pause of at most this time. */
const MAX_WRITE_DELAY_MS = 300_000;

const RULES =
  /(pools|topology-key|required-topology|affinity|hostPort|nodeSelector|SpreadConstraints|Claims?)"/;

interface Subject extends Books {
  readonly guest: PodRecord;
  /** The event reports a state between these two times. */
  readonly sinceMs: number;
  readonly untilMs: number;
}

const sizeOf = ({ status }: Node): Amounts => readAmounts(status?.allocatable);
const isTooSmall = ({ guest }: Subject, node: Node): boolean =>
  copiesIn(sizeOf(node), guest.amounts) === 0;
const gangSizes = ({ facts, guest }: Subject): readonly Amounts[] =>
  neededMembers(facts, guest).map(readRequests);

/** Returns the Pods that had a node in some state that the event can report. */
const alivePods = ({ facts, sinceMs, untilMs }: Subject): readonly PodRecord[] =>
  facts.aliveSince(sinceMs).filter(({ placed }) => (placed?.atMs ?? 0) <= untilMs);

const podsOn = (subject: Subject, { metadata }: Node): readonly PodRecord[] =>
  alivePods(subject).filter(({ node }) => node === metadata.name);

/** Adds the chart's Pods that waited. Each is charged to the node on which room is made for it. */
const chargedTo = (subject: Subject, node: Node): readonly PodRecord[] => [
  ...podsOn(subject, node),
  ...subject.facts.pods.filter(
    (record) =>
      record.pod.metadata.namespace === 'mezzo-system' &&
      record.pod.metadata.labels?.['app.kubernetes.io/component'] !== undefined &&
      record.createdMs <= subject.untilMs &&
      (record.placed?.atMs ?? record.endedMs ?? Infinity) >= subject.sinceMs &&
      !podsOn(subject, node).includes(record),
  ),
];

/** Whether the node lacks a resource for the guest once `taken` is gone. */
const lacks = ({ guest }: Subject, node: Node, name: Resource, taken: number): boolean =>
  taken + (guest.amounts[name] ?? 0) > (sizeOf(node)[name] ?? 0);

const used = (pods: readonly PodRecord[], name: Resource): number =>
  sum(pods, ({ amounts }) => amounts[name]);

/** Returns the most that the holds of waiting work can take. They exist only in the operator. */
const mayBeHeld = ({ facts, sinceMs, guest }: Subject, name: Resource, role?: string): number =>
  sum(waitersSince(facts, sinceMs), (waiter) => {
    const others = waiter.count - (waiter.owner === guest.owner ? 1 : 0);
    const counts = role === undefined || waiter.ranks.some((rank) => isWithin(rank.role, role));
    return counts ? others * (largest(waiter)[name] ?? 0) : 0;
  });

const poolsOn = ({ reservations, sinceMs }: Subject, { metadata }: Node) =>
  reservations.possibleOn(metadata.name, sinceMs);

/** Returns a Quota for the cluster, and for each pool that it names. */
const withItsPools = (quota: Quota): readonly Quota[] => [
  quota,
  ...poolsNamedBy([quota]).map((pool) => quotaIn(quota, pool)),
];

const quotasAbove = ({ quotas, sinceMs, guest }: Subject): readonly Quota[] =>
  quotas.possible(sinceMs).filter(({ role }) => isWithin(guest.role, role));

function isAtLimit(
  subject: Subject,
  role: string,
  limitsOf: (quota: Quota) => Amounts | undefined,
  isOfTier = false,
): boolean {
  const { facts, guest } = subject;
  const pods = alivePods(subject).filter((record) => isWithin(record.role, role));
  // Lent CPU counts only in the limit of its tier.
  const lent = isOfTier && guest.tier === 'revocable' ? sum([...pods, guest], borrowedBy) : 0;
  const names = lent > 0 ? [...namesIn(guest.amounts), 'cpus' as const] : namesIn(guest.amounts);
  const most = (name: Resource): number =>
    (name === 'cpus' ? lent : 0) +
    used([...pods, guest], name) +
    mayBeHeld(subject, name, role) +
    sum(facts.nodes, (node) => totalOf(poolsWithin(poolsOn(subject, node), role), name));
  return quotasAbove(subject).some(
    (quota) =>
      quota.role === role &&
      names.some((name) => most(name) > (limitsOf(quota)?.[name] ?? Infinity)),
  );
}

type AgentTest = (subject: Subject, node: Node, detail: string) => boolean;

/** The sentences that count agents. At least so many nodes must pass the test. */
const ABOUT_AGENTS: readonly (readonly [RegExp, AgentTest])[] = [
  [/^cordoned/, (_subject, { spec }) => spec?.unschedulable === true],
  [/^not ready/, (_subject, node) => !isReady(node)],
  [
    /^the taint ([^=:]+)/,
    (_subject, { spec }, taint) => (spec?.taints ?? []).some(({ key }) => key === taint),
  ],
  [/^too small/, isTooSmall],
  [
    /^too little (cpus|mem|gpus) free/,
    (subject, node, detail) => {
      const name = detail as Resource;
      const kept = totalOf(poolsOn(subject, node), name) + mayBeHeld(subject, name);
      return lacks(subject, node, name, used(chargedTo(subject, node), name) + kept);
    },
  ],
  [
    /^filled by Pods that Mezzo does not manage/,
    (subject, node) => {
      const foreign = chargedTo(subject, node).filter(({ kind }) => kind !== 'task');
      return namesIn(subject.guest.amounts).some((name) =>
        lacks(subject, node, name, used(foreign, name)),
      );
    },
  ],
  [
    /^capacity that is reserved for role (\S+)/,
    (subject, node, role) =>
      !isWithin(subject.guest.role, role) &&
      poolsOn(subject, node).some((pool) => pool.role === role),
  ],
  [
    /^capacity that is occupied by Pods stuck/,
    (subject, node) => podsOn(subject, node).some(({ stopped }) => stopped !== undefined),
  ],
  [
    /^free capacity that is guaranteed to role (\S+)/,
    ({ quotas, sinceMs }, _node, role) =>
      quotas
        .possible(sinceMs)
        .flatMap(withItsPools)
        .some((quota) => isWithin(quota.role, role) && namesIn(quota.guarantees).length > 0),
  ],
  [
    /^capacity$/,
    (subject, node) => {
      const staying = podsOn(subject, node).filter(
        ({ placed, endedMs = Infinity }) =>
          endedMs > subject.untilMs && (placed?.atMs ?? 0) < subject.sinceMs,
      );
      return !namesIn(subject.guest.amounts).some((name) =>
        lacks(subject, node, name, used(staying, name)),
      );
    },
  ],
];

function isTrueOfAgents(subject: Subject, count: string, predicate: string): boolean {
  const { facts, sinceMs } = subject;
  return ABOUT_AGENTS.every(([pattern, test]) => {
    const [isMatch, detail = ''] = pattern.exec(predicate) ?? [];
    if (isMatch === undefined) return true;
    const nodes = facts.nodeNames.filter((name) =>
      facts.nodeVersions(name, sinceMs).some((node) => test(subject, node, detail)),
    );
    return nodes.length >= Number(count);
  });
}

/** The sentences of the reason `Pending`. */
const SENTENCES: readonly (readonly [
  RegExp,
  (subject: Subject, ...details: string[]) => boolean,
])[] = [
  [/^(\d+)(?: of \d+)? nodes? (?:has|have|is|are) (.*)/, isTrueOfAgents],
  [
    /^on (\S+), (\d+) counted Pods? /,
    (subject, name, count) =>
      alivePods(subject).filter(
        ({ node, pod }) => node === name && mayHaveBeenCounted(subject.facts.api, pod),
      ).length >= Number(count),
  ],
  [
    /^no node has .* even when empty/,
    (subject) =>
      subject.facts.nodes.every(
        (node) => isTooSmall(subject, node) || subject.facts.hasEdit(node, subject.sinceMs),
      ),
  ],
  [
    /^role (\S+) is at its limit(?:.*? pool ([\w./-]*\w))?/,
    (subject, role, pool) =>
      isAtLimit(subject, role, (quota) => (pool ? quotaIn(quota, pool) : quota).limits),
  ],
  [
    /limits tier (\S+) of role (\S+)/,
    (subject, tier, role) =>
      tier === subject.guest.tier &&
      isAtLimit(subject, role, ({ tierLimits }) => tierLimits[tier], true),
  ],
  [
    /^preemption is blocked by PodDisruptionBudget ([^/]+)\/([\w-]+)/,
    ({ facts, sinceMs }, namespace, name) =>
      facts.api.peek(DISRUPTION_BUDGETS, { namespace, name }) !== undefined ||
      facts.hasEdit({ metadata: { name } }, sinceMs),
  ],
];

/** Whether the guest's Role may have had a property, or may have been missing. */
function mayRoleBe(
  { facts, guest, sinceMs }: Subject,
  test: (spec: RoleObject['spec'] | undefined) => boolean,
): boolean {
  const role = ([...facts.api.all(ROLES)] as RoleObject[]).find(
    ({ spec }) => spec.path === guest.role,
  );
  const spec = role?.spec ?? lastingRoles(facts.api).find(({ path }) => path === guest.role);
  return test(spec) || (role !== undefined && facts.hasEdit(role, sinceMs));
}

/** A gang of guests backs off only after a member that showed an error has been stopped. */
const hadStuckMember = ({ facts, guest }: Subject): boolean =>
  facts
    .podsOf(guest.owner ?? '')
    .some(({ firstErrorMs, stopped }) => firstErrorMs !== undefined && stopped);

/** Whether a Quota over the guest's role had limits that cannot be read. */
function wasUnreadable({ facts, guest, sinceMs }: Subject, name: string): boolean {
  const edits = facts.edits.filter(
    ({ plural, object }) => plural === QUOTAS.plural && object.metadata.name === name,
  );
  return edits.some(({ type, object }, at) => {
    const { role, limits = {} } = (object as QuotaObject).spec;
    const isRecent = type !== 'deleted' && (edits[at + 1]?.atMs ?? Infinity) >= sinceMs;
    return isRecent && typeof limits !== 'object' && isWithin(guest.role, role);
  });
}

/** The reasons for which a guest waits. The objects do not show whether those without a test are true. */
const REASONS: { readonly [reason: string]: ((subject: Subject) => boolean) | undefined } = {
  Pending: undefined,
  RoleNotFound: (subject) => mayRoleBe(subject, (spec) => spec === undefined),
  TierNotAllowed: (subject) => mayRoleBe(subject, (spec) => spec?.tiers !== undefined),
  QuotaExceeded: (subject) =>
    quotasAbove(subject)
      .flatMap(withItsPools)
      .flatMap(({ limits, tierLimits }) => [limits, tierLimits[subject.guest.tier] ?? {}])
      .some((limit) =>
        RESOURCES.some(
          (name) => sum(gangSizes(subject), (size) => size[name]) > (limit[name] ?? Infinity),
        ),
      ),
  GangTooLarge: (subject) => {
    const { facts, guest, sinceMs } = subject;
    const tolerated = guest.pod.spec.tolerations?.map(({ key }) => key) ?? [];
    const nodes = facts.nodes
      .filter((node) => !facts.hasEdit(node, sinceMs))
      .filter(({ spec }) => (spec?.taints ?? []).every(({ key }) => tolerated.includes(key)));
    const hasRules = RULES.test(JSON.stringify([guest.pod, neededMembers(facts, guest)]));
    const pools = Map.groupBy(nodes, ({ metadata }) => facts.certainPoolOf(metadata.name, sinceMs));
    const limited = poolsNamedBy(quotasAbove(subject));
    const isLargeEnough = ([pool, inPool]: [string | undefined, Node[]]): boolean =>
      pool !== undefined &&
      !limited.includes(pool) &&
      fitAll(inPool.map(sizeOf), gangSizes(subject));
    return hasRules || ![...pools].some(isLargeEnough);
  },
  TopologyKeyNotFound: ({ facts, guest, sinceMs }) => {
    const { annotations = {} } = guest.pod.metadata;
    const key =
      annotations['mezzo.dev/topology-key'] ??
      annotations['kueue.x-k8s.io/podset-required-topology'];
    const hasKey = (node: Node) => key === undefined || node.metadata.labels?.[key] !== undefined;
    return facts.nodes.every((node) => facts.hasEdit(node, sinceMs) || !hasKey(node));
  },
  GangBackOff: hadStuckMember,
  NamespaceNotAllowed: undefined,
  InvalidSetting: undefined,
  QueueNotFound: undefined,
  RevocableHasRequests: undefined,
  RevocableHasDevices: undefined,
  PodForbidden: undefined,
  PodInvalid: undefined,
  PodUnavailable: undefined,
  PodSetRefused: undefined,
};

export const explainsWaiting = ({ reason }: StoredEvent): boolean => reason in REASONS;

/**
 * Returns when the operator last observed what the event says. The write may come later.
 * The times in an event are readings of that operator's clock.
 */
function observedMs({ facts }: Books, { eventTime, series }: StoredEvent, by: string): number {
  const readingMs = Date.parse(series?.lastObservedTime ?? eventTime);
  const clock = facts.operatorClocks.get(by);
  const delayMs = clock?.ageOf(readingMs) ?? facts.api.clock.nowMs() - readingMs;
  return facts.nowMs - Math.min(Math.max(0, delayMs), MAX_WRITE_DELAY_MS);
}

/** Judges an event that an operator has written, at the time that the event shows to its reader. */
export function judgeEvent(books: Books, object: KubeObject, by: string): readonly Finding[] {
  const { facts } = books;
  const { regarding, reason, note } = object as StoredEvent;
  const guest = facts.recordOf({ metadata: { name: '', ...regarding } });
  if (guest?.kind !== 'guest' || guest.node !== '') return [];
  const atMs = observedMs(books, object as StoredEvent, by);
  const [sinceMs, untilMs] = [atMs - facts.lagMs - REPORT_AGE_MS, atMs + facts.lagMs];
  const subject = { ...books, guest, sinceMs, untilMs };
  // The members of a gang share one report, which may be about any of its parts.
  const parts = [guest.amounts, ...gangSizes(subject)].map((amounts) => ({
    ...subject,
    guest: { ...guest, amounts },
  }));
  const isFalse = (sentence: string): boolean =>
    SENTENCES.some(([pattern, test]) => {
      const [isMatch, ...details] = pattern.exec(sentence) ?? [];
      return isMatch !== undefined && !parts.some((part) => test(part, ...details));
    });
  const [, unreadable] = /^Quota `(\S+)` cannot be read/.exec(note) ?? [];
  const isTrue = unreadable ? wasUnreadable(subject, unreadable) : REASONS[reason]?.(subject);
  const wrong = isTrue === false ? [`${reason}: ${note}`] : [];
  return [...wrong, ...(reason === 'Pending' ? note.split('; ').filter(isFalse) : [])].map(
    (text) => ({
      oracle: 'explained',
      kind: 'the event of a waiting Pod is false',
      message: `an event of ${podKey(guest.pod)} at ${atMs / 1000} s is false: ${text}`,
    }),
  );
}
