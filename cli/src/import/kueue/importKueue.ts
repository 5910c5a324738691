import { forAll, noteRest, type UnsupportedFields } from '../advice.ts';
import { checkFlavors, decideFlavors } from './flavors.ts';
import {
  type Input,
  KUEUE_GROUP,
  type Manifest,
  ofKind,
  readInput,
  type Source,
  VERSIONS,
} from './input.ts';
import { decideTenants } from './namespaces.ts';
import { writePools } from './pools.ts';
import { decidePriorities } from './priorities.ts';
import { writeQuotas } from './quota.ts';
import { hasFairSharing, writeRole } from './role.ts';
import { stepsOf } from './steps.ts';
import { readTree, withImplicitCohorts } from './tree.ts';

export interface KueueImport {
  readonly objects: readonly Manifest[];
  /** The lines for the user: what became of each object, and the remaining steps. */
  readonly report: readonly string[];
  readonly failed: boolean;
}

const NOTHING_WRITTEN =
  'nothing is written, because quotas depend on each other; correct the objects above, or import files without them';

const CHECKS =
  'Mezzo runs no admission checks, so Pods start without them; the chart value placeholders.enabled asks an autoscaler for nodes';
const TOPOLOGY =
  'Mezzo does not read it; list its levels in the chart value operator.topologyLevels';
const CLUSTERS = 'Mezzo schedules one cluster; submit the workloads to each cluster directly';

const KNOWN: UnsupportedFields = {
  advice: {
    ...forAll('admissionChecks admissionChecksStrategy', CHECKS),
    ...forAll(
      'admissionScope fairSharing',
      'the LocalQueues of a ClusterQueue share one role; give each a sub-role with a weight, or set jobOrder: fair in the Role',
    ),
    ...forAll(
      'whenCanBorrow whenCanPreempt preference',
      'Mezzo takes the first pool with free capacity, borrows there, and preempts only if no pool has free capacity; lower a limit to move on earlier',
    ),
    ...forAll(
      'policy maxPriorityThreshold',
      "priorities count only within a role; with sharing.reclaim: FairShare in the cohort's Role, borrowers preempt by weight",
    ),
    queueingStrategy:
      'later Pods that fit overtake one that does not; use mezzo.dev/priority for work that must go first',
    concurrentAdmissionPolicy:
      'Mezzo moves no running Pod to an earlier pool; fallbackSeconds of a Pool makes Pods wait for it',
    topologyName: TOPOLOGY,
  },
  quiet: 'namespaceSelector',
  defaults: {
    queueingStrategy: ['BestEffortFIFO'],
    whenCanBorrow: ['Borrow', 'MayStopSearch'],
    whenCanPreempt: ['TryNextFlavor'],
    preference: ['BorrowingOverPreemption'],
    policy: ['Never'],
    admissionScope: [{ admissionMode: 'NoAdmissionFairSharing' }],
    fairSharing: [{ weight: 1 }, { weight: '1' }],
  },
};

/** Advice for Kueue's other kinds. */
const OTHER_KINDS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ...forAll('AdmissionCheck ProvisioningRequestConfig', CHECKS),
    ...forAll('MultiKueueCluster MultiKueueConfig', CLUSTERS),
    Topology: TOPOLOGY,
  }),
);

/** Converts Kueue's objects. Namespaces, Nodes, Jobs and Mezzo's objects among them refine the result. */
export function importKueue(documents: readonly unknown[], namespace?: string): KueueImport {
  const input = withImplicitCohorts(readInput(documents, namespace));
  const converted = Object.keys(VERSIONS).flatMap((kind) => ofKind(input, kind));
  if (converted.length === 0)
    throw new Error(
      `there is no ResourceFlavor, Cohort, ClusterQueue or LocalQueue of ${KUEUE_GROUP} in the input`,
    );
  if (converted.every(({ kind }) => kind === 'LocalQueue'))
    throw new Error('the input has only LocalQueues; add their ClusterQueues and ResourceFlavors');
  checkFlavors(input);
  const members = readTree(input);
  const flavors = decideFlavors(input, members);
  const tenants = decideTenants(input, members);
  const isFair = hasFairSharing(input);
  const priorities = decidePriorities(input);
  writePools(input, members, flavors);
  for (const member of members) {
    const users = tenants.filter(({ queues }) => [...queues.values()].includes(member.path));
    writeRole(member, users.map((tenant) => tenant.namespace).sort(), isFair);
  }
  writeQuotas(members, flavors);
  const invalid = converted.filter(({ isValid }) => !isValid);
  if (invalid.length > 0)
    return { objects: [], failed: true, report: [...invalid.flatMap(describe), NOTHING_WRITTEN] };
  for (const source of converted) noteUnread(source);
  return {
    objects: converted.flatMap(({ written }) => written),
    failed: false,
    report: [
      ...converted.flatMap(describe),
      ...Array.from(
        priorities,
        ([name, value]) => `WorkloadPriorityClass ${name}: priority ${value}`,
      ),
      ...describeOthers(input),
      ...stepsOf({ input, members, tenants, priorities, isFair }),
    ],
  };
}

function noteUnread(source: Source): void {
  const { object, spec } = source;
  for (const part of ['metadata', 'status']) object.at(part).skip();
  // The fields of these two objects are judged one by one.
  spec.at('flavorFungibility');
  spec.at('preemption').at('borrowWithinCohort');
  noteRest([object], KNOWN, source);
}

const describe = ({ title, isValid, outcome, notes, problems }: Source): readonly string[] => [
  `${title}: ${isValid ? outcome : 'NOT WRITTEN'}`,
  ...(isValid ? notes : problems).map((text) => `  - ${text}`),
];

function describeOthers(input: Input): readonly string[] {
  const others = input.filter(
    ({ isConverted, kind }) => !isConverted && kind !== 'WorkloadPriorityClass',
  );
  const isAdvised = ({ group, kind }: Source): boolean =>
    group === KUEUE_GROUP && OTHER_KINDS.has(kind);
  const kinds = new Set(
    others
      .filter((source) => !isAdvised(source))
      .map(({ kind }) => kind || 'objects without a kind'),
  );
  return [
    ...others
      .filter(isAdvised)
      .flatMap(({ title, kind }) => [`${title}: no match`, `  - ${OTHER_KINDS.get(kind)}`]),
    ...(kinds.size === 0 ? [] : [`not converted: ${[...kinds].join(', ')}`]),
  ];
}
