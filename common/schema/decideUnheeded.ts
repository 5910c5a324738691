/**
 * Finds the `mezzo.dev` labels and annotations of a workload that have no effect, and says why. The
 * operator's events, `mezzo job why` and `mezzo doctor` all ask this one function.
 *
 * Does not: explain a Pod that waits at the gate. Such a Pod has its reason from the operator, which
 * also knows the roles and the nodes.
 */

import {
  ADMISSION_GATE,
  GUEST_SETTING,
  isCritical,
  isSystemPod,
  NAMESPACE_ADMIT,
  NAMESPACE_ADMIT_SINCE,
  NAMESPACE_TIER,
} from '../model/guest.ts';
import { TIERS } from '../model/job.ts';
import { ANNOTATION, LABEL } from '../model/labels.ts';
import { resembles } from '../model/nearestNames.ts';
import type { Marked } from '../model/queues.ts';
import { devicesIn } from '../model/resources.ts';
import { namedRoleOf } from './givenRoles.ts';
import { controllerOf, daemonSetOf } from './guestOwner.ts';
import { settingOf } from './guestTier.ts';
import type { Pod } from './kubeObjects.ts';
import { templatesIn } from './kueue/writtenWork.ts';
import { requestsAsked } from './podRequests.ts';
import { recordedTermsOf } from './recordedTerms.ts';

type Metadata = Pod['metadata'];

/** A Deployment, a Job or any other object with Pod templates, or a job of Mezzo. */
export interface TemplateHolder {
  readonly apiVersion?: string | undefined;
  readonly kind: string;
  readonly metadata: Metadata;
  readonly spec?: object | undefined;
}

/** What is known of the namespace of a workload. */
export interface Place {
  /** Undefined if the caller may not read the Namespace. */
  readonly namespace?: Metadata | undefined;
  /** The namespace in which Mezzo runs, if the caller knows it. */
  readonly ownNamespace?: string | undefined;
}

export interface Written extends Place {
  readonly owner?: TemplateHolder | undefined;
  /** Without a Pod, the owner's templates are judged. */
  readonly pod?: Pod | undefined;
}

export interface Unheeded {
  /** `borrowing` if the workload asks for the tier revocable, and `namespace` if only its namespace does. */
  readonly of: 'borrowing' | 'otherSetting' | 'namespace';
  /** The cause, and then what to do. It names no Pod, so all Pods of an owner get the same. */
  readonly message: string;
}

/** The settings, by key. */
type Settings = ReadonlyMap<string, string>;

const KEYS: readonly string[] = Object.values(GUEST_SETTING);
const TIER = GUEST_SETTING.tier;
const MAX_NAMED = 3;
const MAX_QUOTED = 80;

/** Returns each cause, in the order in which the user should remove them. */
export function decideUnheeded(written: Written): readonly Unheeded[] {
  const { owner, pod } = written;
  if (pod && isTask(pod)) return [];
  if (owner?.apiVersion?.startsWith('mezzo.dev/')) return onOwnJob(owner);
  const templates = owner ? templatesOf(owner) : [];
  const misplaced = owner ? misplacedIn(owner, templates) : new Map<string, string>();
  const ofPods = (pod ? [pod] : templates.map((each) => asCreated(each, written))).flatMap(
    (each) => {
      const facts = { ...written, pod: each, exists: pod !== undefined };
      const hasOwnNode =
        each.guest?.hasOwnNode === true || templates.some(({ spec }) => spec.nodeName);
      // The misplaced settings are judged too, so that the user learns of all causes at once.
      const settings = new Map([...settingsOf(each.metadata), ...misplaced]);
      return [
        ...misspeltKeys(each),
        unknownTier(each, settings) ?? [],
        outOfReach({ ...facts, hasOwnNode }, settings) ?? notBorrowing(facts) ?? [],
        tierOfNamespace(written, settings) ?? [],
      ].flat();
    },
  );
  return distinct([owner && misplaced.size > 0 ? onOwner(owner, misplaced) : [], ofPods].flat());
}

export const distinct = (all: readonly Unheeded[]): readonly Unheeded[] => [
  ...new Map(all.map((each) => [each.message, each])).values(),
];

/** The labels of Mezzo's own Pods only repeat the fields of their job or framework. */
const isTask = ({ metadata: { labels, annotations } }: Pod): boolean =>
  labels?.[LABEL.framework] !== undefined && annotations?.[ANNOTATION.rolePath] !== undefined;

const isGated = ({ spec }: Pod): boolean =>
  spec.schedulingGates?.some(({ name }) => name === ADMISSION_GATE) === true;

const hasMetMezzo = (pod: Pod): boolean => isGated(pod) || recordedTermsOf(pod) !== undefined;

const keysOf = ({ labels, annotations }: Marked): readonly string[] =>
  Object.keys({ ...labels, ...annotations }).filter((key) => /^mezzo(\.\w+)?\//i.test(key));

function settingsOf(marked: Marked): Settings {
  const metadata = { ...marked, name: '' };
  return new Map(
    keysOf(marked).flatMap((key) => {
      const value = KEYS.includes(key) ? settingOf({ metadata }, key) : undefined;
      return value === undefined ? [] : [[key, value] as const];
    }),
  );
}

const cut = (text: string): string => text.slice(0, MAX_QUOTED);

function about(settings: Settings, cause: string, remedy: string): Unheeded {
  const named = Array.from(settings, ([key, value]) => `${key}=${cut(value)}`);
  const more = named.length > MAX_NAMED ? ` and ${named.length - MAX_NAMED} more` : '';
  const verb = named.length === 1 ? 'has' : 'have';
  return {
    of: settings.get(TIER) === 'revocable' ? 'borrowing' : 'otherSetting',
    message: `${cause}, so ${named.slice(0, MAX_NAMED).join(', ')}${more} ${verb} no effect; ${remedy}`,
  };
}

/** Returns the Pods that the owner would create, as far as its templates show them. */
function templatesOf({ kind, metadata, spec }: TemplateHolder): readonly Pod[] {
  const { name, namespace = '' } = metadata;
  const ownerReferences = [{ apiVersion: '', kind, name, uid: name }];
  return templatesIn(spec).map(
    (template) =>
      ({
        ...template,
        metadata: { ...template.metadata, name, namespace, ownerReferences },
      }) as Pod,
  );
}

/** A Pod from this template would get the gate in a managed namespace, unless it names its node. */
function asCreated(template: Pod, { namespace }: Place): Pod {
  if (namespace === undefined || !isManaged(namespace) || template.spec.nodeName) return template;
  return { ...template, spec: { ...template.spec, schedulingGates: [{ name: ADMISSION_GATE }] } };
}

/** Returns the settings that an owner has itself, or gives to its Jobs, and that no Pod template has. */
function misplacedIn({ metadata, spec }: TemplateHolder, templates: readonly Pod[]): Settings {
  const { jobTemplate } = (spec ?? {}) as { readonly jobTemplate?: { readonly metadata?: Marked } };
  const own = [...settingsOf(jobTemplate?.metadata ?? {}), ...settingsOf(metadata)];
  const reachesPods = ([key, value]: readonly [string, string]) =>
    templates.some((template) => settingOf(template, key) === value);
  return new Map(templates.length === 0 ? [] : own.filter((setting) => !reachesPods(setting)));
}

const MOVE_IT: Readonly<Record<string, string>> = {
  Job: 'use spec.template.metadata.labels, and create the Job again',
  CronJob: 'use spec.jobTemplate.spec.template.metadata.labels',
  Deployment: 'use spec.template.metadata.labels',
  StatefulSet: 'use spec.template.metadata.labels',
};

const onOwner = ({ kind, metadata }: TemplateHolder, misplaced: Settings): Unheeded =>
  about(
    misplaced,
    `the label is on ${kind} ${metadata.name} and not on its Pod template`,
    MOVE_IT[kind] ?? 'use the metadata of the Pod template',
  );

/** The field that a job of Mezzo has in place of a setting. */
const FIELDS: Readonly<Record<string, string>> = {
  [GUEST_SETTING.role]: 'role',
  [TIER]: 'tier',
  [GUEST_SETTING.priority]: 'priority',
  [GUEST_SETTING.pools]: 'pools',
  [GUEST_SETTING.movable]: 'movable',
  [GUEST_SETTING.gang]: 'gang.minCount',
  [GUEST_SETTING.gangSize]: 'gang.minCount',
  [GUEST_SETTING.gangTimeout]: 'gang.timeoutSeconds',
  [GUEST_SETTING.topologyKey]: 'gang.topologyKey',
};

/** A label has a dot where a path has a slash, and a list may have spaces. */
const asLabel = (value: unknown): string => String(value).replaceAll('/', '.').replaceAll(' ', '');

/** Returns the settings of a ServiceJob, AdhocJob or CronJob that do not merely repeat its fields. */
function onOwnJob(job: TemplateHolder): readonly Unheeded[] {
  // A run has its labels from its CronJob, which gets the message.
  if (controllerOf(job)?.kind === 'CronJob') return [];
  const { jobTemplate } = (job.spec ?? {}) as { readonly jobTemplate?: Marked };
  const settings = new Map([...settingsOf(jobTemplate ?? {}), ...settingsOf(job.metadata)]);
  const cause = `${job.kind} ${job.metadata.name} takes its settings from its spec`;
  return [...settings].flatMap(([key, value]) => {
    const setting = new Map([[key, value]]);
    if (FIELDS[key] === undefined) return about(setting, cause, 'remove the label');
    const path = `spec.${jobTemplate ? 'jobTemplate.spec.' : ''}${FIELDS[key]}`;
    const field = path.split('.').reduce<unknown>((at, name) => Reflect.get(at ?? {}, name), job);
    return asLabel(field) === asLabel(value) ? [] : about(setting, cause, `set ${path} instead`);
  });
}

/** The gate refuses a misspelt key of Mezzo's own domain, so only other Pods need this message. */
function misspeltKeys(pod: Pod): readonly Unheeded[] {
  const keys = keysOf(pod.metadata).filter((key) => !KEYS.includes(key));
  const isChecked = keys.length > 0 && hasMetMezzo(pod) && !isSystemPod(pod);
  return keys
    .filter((key) => !(isChecked && key.startsWith('mezzo.dev/')))
    .flatMap((key): readonly Unheeded[] => {
      const withDomain = key.toLowerCase().replace(/^[^/]*/, 'mezzo.dev');
      const meant = KEYS.find((known) => resembles(withDomain, known));
      if (meant === undefined) return [];
      const isRevocable = meant === TIER && settingOf(pod, key) === 'revocable';
      const message = `${cut(key)} is no setting, but ${meant} is; correct the key in the Pod template, and create the Pods or their Job again`;
      return [{ of: isRevocable ? 'borrowing' : 'otherSetting', message }];
    })
    .slice(0, MAX_NAMED);
}

/** The gate refuses an unknown tier too. */
function unknownTier(pod: Pod, settings: Settings): Unheeded | undefined {
  const tier = settings.get(TIER);
  if (tier === undefined || TIERS.some((known) => known === tier)) return undefined;
  if (isGated(pod) && settingOf(pod, TIER) === tier) return undefined;
  return {
    of: resembles(tier.toLowerCase(), 'revocable') ? 'borrowing' : 'otherSetting',
    message: `${TIER} is \`${cut(tier)}\`, but must be one of ${TIERS.join(', ')}; correct it in the Pod template`,
  };
}

interface PodFacts extends Place {
  readonly pod: Pod;
  /** False if `pod` is only a template. */
  readonly exists: boolean;
}

interface Reach {
  readonly holds: (facts: PodFacts & { readonly hasOwnNode: boolean }) => boolean;
  /** True if the cause concerns only borrowing. Otherwise it concerns every setting but the role. */
  readonly isOfBorrowing?: true;
  readonly says: (pod: Pod) => readonly [cause: string, remedy: string];
}

const isManaged = ({ labels }: Metadata): boolean => labels?.[NAMESPACE_ADMIT] === 'true';

/** What keeps a Pod out of Mezzo's reach. The first entry that holds is reported. */
const OUT_OF_REACH: readonly Reach[] = [
  {
    holds: ({ pod: { metadata }, ownNamespace }) =>
      metadata.namespace?.startsWith('kube-') === true ||
      (ownNamespace !== undefined && metadata.namespace === ownNamespace),
    says: ({ metadata }) => [
      `Mezzo never manages the Pods of namespace ${metadata.namespace}`,
      'use another namespace',
    ],
  },
  {
    holds: ({ pod }) => daemonSetOf(pod) !== undefined,
    says: () => [
      'Mezzo never evicts the Pods of a DaemonSet, and reads only their role',
      'remove the label, or use a Deployment or a Job',
    ],
  },
  {
    holds: ({ pod }) => isCritical(pod),
    says: ({ spec }) => [
      `Mezzo reads only the role of Pods of the PriorityClass ${spec.priorityClassName}`,
      'remove the label, or use another priorityClassName',
    ],
  },
  {
    holds: ({ pod, namespace }) =>
      namespace !== undefined && !isManaged(namespace) && !hasMetMezzo(pod),
    says: ({ metadata: { namespace } }) => [
      `Mezzo does not manage namespace ${namespace}`,
      `run \`kubectl label namespace ${namespace} --overwrite ${NAMESPACE_ADMIT}=true\`, and create the Pods again (\`mezzo doctor --admit ${namespace}\` shows what else that label changes)`,
    ],
  },
  {
    holds: ({ pod, namespace }) =>
      Date.parse(pod.metadata.creationTimestamp ?? '') <=
        Date.parse(namespace?.annotations?.[NAMESPACE_ADMIT_SINCE] ?? '') && !hasMetMezzo(pod),
    says: ({ metadata }) => [
      `the Pod is older than the label ${NAMESPACE_ADMIT} of namespace ${metadata.namespace}`,
      'create the Pod again',
    ],
  },
  {
    holds: ({ pod, hasOwnNode }) => hasOwnNode && !hasMetMezzo(pod) && cannotBorrow(pod),
    isOfBorrowing: true,
    says: () => [
      'the Pod sets spec.nodeName, and thereby bypasses Mezzo',
      'use a nodeSelector instead, and create the Pod again',
    ],
  },
];

function outOfReach(
  facts: Parameters<Reach['holds']>[0],
  settings: Settings,
): Unheeded | undefined {
  const reach = settings.size === 0 ? undefined : OUT_OF_REACH.find(({ holds }) => holds(facts));
  if (reach === undefined) return undefined;
  const { namespace, pod } = facts;
  const isCounted =
    namespace === undefined ||
    isManaged(namespace) ||
    namedRoleOf({ metadata: namespace }) !== undefined ||
    hasMetMezzo(pod);
  const lost = [...settings].filter(([key, value]) => {
    if (reach.isOfBorrowing) return key === TIER && value === 'revocable';
    if (key === GUEST_SETTING.role) return !isCounted;
    // Such a Pod is neither evicted nor moved, which is all that these two settings ask for.
    return ![`${TIER}=production`, `${GUEST_SETTING.movable}=false`].includes(`${key}=${value}`);
  });
  return lost.length === 0 ? undefined : about(new Map(lost), ...reach.says(pod));
}

/** True if the Pod has ordinary CPU or devices. The overhead of a RuntimeClass does not count. */
function cannotBorrow({ spec: { overhead: _overhead, ...spec } }: Pod): boolean {
  const requests = requestsAsked(spec);
  const devices = Object.keys(devicesIn(requests));
  return Boolean(requests['cpus']) || devices.length + (spec.resourceClaims?.length ?? 0) > 0;
}

/** Explains a Pod that is past the gate without borrowing, although a new Pod like it would borrow. */
function notBorrowing(facts: PodFacts): Unheeded | undefined {
  const { pod, namespace, exists } = facts;
  if (!exists || isGated(pod) || settingOf(pod, TIER) !== 'revocable') return undefined;
  const says = (cause: string, remedy: string) =>
    about(new Map([[TIER, 'revocable']]), cause, remedy);
  const tier = recordedTermsOf(pod)?.tier;
  if (tier !== undefined)
    return tier === 'revocable'
      ? undefined
      : says(
          `Mezzo has admitted the Pod in tier ${tier}, which a Pod keeps for life`,
          'create the Pod again, from a template that has the label',
        );
  if (!cannotBorrow(pod)) return undefined;
  const name = pod.metadata.namespace;
  return namespace === undefined
    ? says(
        'the Pod did not pass Mezzo when it was created',
        `check that namespace ${name} has the label ${NAMESPACE_ADMIT}=true and that the Pod sets no spec.nodeName, and create the Pod again`,
      )
    : says(
        `the Pod did not pass Mezzo when it was created (it is older than Mezzo or than the label ${NAMESPACE_ADMIT} of namespace ${name}, or it sets spec.nodeName)`,
        'create the Pod again without spec.nodeName; if the new Pod gets this message too, correct what `mezzo doctor` reports as serious',
      );
}

function tierOfNamespace({ namespace }: Place, settings: Settings): Unheeded | undefined {
  if (!namespace || settings.has(TIER)) return undefined;
  if (settingOf({ metadata: namespace }, NAMESPACE_TIER) !== 'revocable') return undefined;
  const message = `the label is on namespace ${namespace.name} and not on the Pod template, so ${TIER}=revocable has no effect; move it to the Pod template, because a namespace can name only the tier preemptible`;
  return { of: 'namespace', message };
}
