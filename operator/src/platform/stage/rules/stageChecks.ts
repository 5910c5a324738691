import { shortList } from '../../../../../common/explain/phrases.ts';
import { rolePath } from '../../../../../common/model/ids.ts';
import { STALLED } from '../../../../../common/model/progress.ts';
import type { Reason } from '../../../../../common/model/reason.ts';
import { PARAMETERS_NAME } from '../../../../../common/model/stages/names.ts';
import { referencesIn } from '../../../../../common/model/stages/references.ts';
import type { ServiceJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { namespaceFault } from '../../../capacity/rolePermissions.ts';
import { isAlias, isOwnedBy, nameOf, type StageFacts } from './facts.ts';
import { expiryMs, MAX_BASES, mergedParameters } from './lineage.ts';

export interface StageFault {
  readonly reason: Reason;
  readonly message: string;
}

type Check = (facts: StageFacts) => StageFault | undefined;

const MAX_ALIASES = 2000;

const firstOf =
  (...checks: readonly Check[]): Check =>
  (facts) =>
    checks.reduce<StageFault | undefined>((found, check) => found ?? check(facts), undefined);

/** While the base has one of these faults, existing aliases and parameters stay as they are. */
export const baseFault = firstOf(brokenChain, baseNotProvisioned, tooManyServices);

const roleFault = firstOf(roleNotUsable, nameReserved);

/** True while the namespace, or the owner's first access to it, is still to come. */
const isBeingSetUp = ({ stage, namespace }: StageFacts): boolean =>
  namespace === undefined || (stage.spec.owner !== undefined && stage.status?.provisioned !== true);

/** Why Mezzo writes nothing for the stage. Only a valid stage gets a namespace and a binding. */
export const blockingFault = firstOf(namespaceNotUsable, (facts) =>
  isBeingSetUp(facts) ? firstOf(baseFault, baseExpired, roleFault)(facts) : undefined,
);

/** Why a stage is not ready, in the order in which the reasons are reported. */
export const stageFault = firstOf(
  blockingFault,
  baseFault,
  baseExpired,
  roleNotUsable,
  missingParameter,
  overrideMissing,
  jobsNotReady,
);

function namespaceNotUsable({ stage, namespace }: StageFacts): StageFault | undefined {
  const name = nameOf(stage);
  const creates = stage.spec.owner !== undefined;
  if (namespace === undefined)
    return creates
      ? undefined
      : {
          reason: 'NamespaceNotFound',
          message: `namespace ${name} does not exist; create it, because Mezzo creates one only for a stage with spec.owner`,
        };
  const isLeftOver =
    !isOwnedBy(namespace, stage) &&
    namespace.metadata.ownerReferences?.some(
      (owner) => owner.kind === 'Stage' && owner.name === name,
    );
  if (namespace.metadata.deletionTimestamp !== undefined || isLeftOver)
    return { reason: 'NamespaceTerminating', message: `namespace ${name} is still being deleted` };
  if (!creates || isOwnedBy(namespace, stage)) return undefined;
  return {
    reason: 'NamespaceTaken',
    message: `namespace ${name} exists and was not created for this stage; delete the stage, which leaves the namespace alone, and choose another name`,
  };
}

function brokenChain({ stage, bases, broken }: StageFacts): StageFault | undefined {
  if (broken === undefined) return undefined;
  const chain = [...[stage, ...bases].map(nameOf), broken.name].join(' → ');
  const faults = {
    missing: {
      reason: 'BaseNotFound',
      message: `the base ${broken.name} does not exist; create that Stage, or correct spec.base of ${nameOf(bases.at(-1) ?? stage)}`,
    },
    cycle: {
      reason: 'BaseCycle',
      message: `the bases form a cycle: ${chain}; correct spec.base of one of these stages`,
    },
    tooLong: {
      reason: 'TooManyBases',
      message: `a stage may have at most ${MAX_BASES} bases: ${chain}; choose a later one as spec.base`,
    },
  } as const;
  return faults[broken.kind];
}

/** The namespace of such a base may belong to a user who never shared it. */
function baseNotProvisioned({ bases }: StageFacts): StageFault | undefined {
  const base = bases.find(({ status }) => status?.provisioned !== true);
  return (
    base && {
      reason: 'BaseNotProvisioned',
      message: `the namespace of the base ${nameOf(base)} is not set up; \`kubectl describe stages.mezzo.dev ${nameOf(base)}\` shows why`,
    }
  );
}

function tooManyServices({ stage, baseServices: { length } }: StageFacts): StageFault | undefined {
  if (length <= MAX_ALIASES) return undefined;
  return {
    reason: 'TooManyServices',
    message: `the base ${stage.spec.base} has ${length} Services, and a stage can use at most ${MAX_ALIASES}; choose a smaller base`,
  };
}

function baseExpired({ bases, nowMs }: StageFacts): StageFault | undefined {
  const base = bases.find((candidate) => expiryMs(candidate) <= nowMs);
  return (
    base && {
      reason: 'BaseExpired',
      message: `the base ${nameOf(base)} expired at ${base.spec.expiresAt}, and is kept only for its dependants; extend it, or change spec.base`,
    }
  );
}

function roleNotUsable({ stage, tenancy }: StageFacts): StageFault | undefined {
  const { role } = stage.spec;
  if (role === undefined) return undefined;
  if (role !== '*' && !tenancy.roles.has(rolePath(role)))
    return {
      reason: 'RoleNotFound',
      message: `role \`${role}\` does not exist; correct spec.role, or create the Role`,
    };
  const fault = namespaceFault(tenancy, nameOf(stage), role);
  // The original message lists the role's namespaces, which the readers of stages may not know.
  return (
    fault && {
      reason: fault.reason,
      message: `role \`${role}\` may not be used from namespace ${nameOf(stage)}; choose another role, or have the namespace added to spec.namespaces of the Role`,
    }
  );
}

/** The owner could run jobs in every role that lists the namespace, but was checked only for one. */
function nameReserved({ stage, tenancy: { roles } }: StageFacts): StageFault | undefined {
  const name = nameOf(stage);
  const isReserved = [...roles.values()].some(
    ({ spec }) => spec.path !== stage.spec.role && spec.namespaces?.includes(name),
  );
  if (!isReserved) return undefined;
  return {
    reason: 'NameReserved',
    message: `a Role other than \`${stage.spec.role}\` lists ${name} in its spec.namespaces; set spec.role to that role, or choose another name`,
  };
}

function missingParameter({
  stage,
  bases,
  serviceJobs,
  adhocJobs,
  cronJobs,
}: StageFacts): StageFault | undefined {
  const parameters = mergedParameters(stage, bases);
  const unfinished = adhocJobs.filter(({ status }) => status?.result === undefined);
  const runs = cronJobs.map(({ metadata, spec }) => ({ metadata, spec: spec.jobTemplate.spec }));
  const missing = [...serviceJobs, ...unfinished, ...runs].flatMap((job) =>
    referencesIn(job.spec)
      .filter(
        ({ kind, name, isOptional }) =>
          kind === 'ConfigMap' && name === PARAMETERS_NAME && !isOptional,
      )
      .flatMap(({ keys }) => keys.filter((key) => !Object.hasOwn(parameters, key)))
      .map((key) => `${key.slice(0, 253)} (job ${nameOf(job)})`),
  );
  if (missing.length === 0) return undefined;
  return {
    reason: 'MissingParameter',
    message: `no value is set for ${shortList([...new Set(missing)].toSorted())}; add it to spec.parameters`,
  };
}

function overrideMissing({ stage, services, serviceJobs }: StageFacts): StageFault | undefined {
  const own = new Set(
    [...services.filter((service) => !isAlias(service)), ...serviceJobs].map(nameOf),
  );
  const missing = (stage.spec.overrides ?? []).filter((name) => !own.has(name));
  if (missing.length === 0) return undefined;
  return {
    reason: 'OverrideMissing',
    message: `the namespace has no Service or ServiceJob named ${shortList(missing)}; create it, repeat an interrupted \`mezzo stage create\`, or remove the name from spec.overrides`,
  };
}

/** Returns the reason why the job does not serve its current spec under its name. */
export function whyNotServing({ metadata, status }: ServiceJobObject): string | undefined {
  const [ready, discoverable] = ['Ready', 'Discoverable'].map((wanted) =>
    status?.conditions?.find(({ type }) => type === wanted),
  );
  if (ready === undefined || status?.observedGeneration !== metadata.generation) return 'Starting';
  return [ready, discoverable].find((condition) => condition && condition.status !== 'True')
    ?.reason;
}

export const isStalled = ({ metadata, status }: ServiceJobObject): boolean =>
  status?.observedGeneration === metadata.generation &&
  status?.conditions?.some(({ type }) => type === STALLED) === true;

/** Gives only reasons: a job's message may quote its log, which the readers of stages may not see. */
function jobsNotReady({ stage, serviceJobs }: StageFacts): StageFault | undefined {
  const unready = serviceJobs
    .filter((job) => whyNotServing(job) !== undefined)
    .toSorted((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
  const first = unready.find(isStalled) ?? unready[0];
  return (
    first && {
      reason: isStalled(first) ? 'JobStalled' : 'JobsNotReady',
      message: `waiting for ${shortList(unready.map((job) => `${nameOf(job)} (${whyNotServing(job)})`))}; see \`mezzo job why ${nameOf(first)} -n ${nameOf(stage)}\``,
    }
  );
}
