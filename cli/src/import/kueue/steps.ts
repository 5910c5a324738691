import { groupBy } from '../../../../common/model/groupBy.ts';
import {
  NAMESPACE_ADMIT,
  NAMESPACE_PROTECT_STATEFUL,
  NAMESPACE_ROLE,
} from '../../../../common/model/guest.ts';
import {
  formatQueues,
  NAMESPACE_PRIORITIES,
  NAMESPACE_QUEUES,
  QUEUE_LABEL,
} from '../../../../common/model/queues.ts';
import { GANG_OWNER_KINDS } from '../../../../common/schema/gangOwner.ts';
import {
  needsResuming,
  QUEUED_KINDS,
  type QueuedObject,
} from '../../../../common/schema/queuedKinds.ts';
import { shellWord } from '../../doctor/check.ts';
import { resumeCommand } from '../../doctor/checks/queues.ts';
import { type Input, isName, ofKind, type Source } from './input.ts';
import type { Tenant } from './namespaces.ts';
import { hasRivals } from './quota.ts';
import type { Member } from './tree.ts';

interface Facts {
  readonly input: Input;
  readonly members: readonly Member[];
  readonly tenants: readonly Tenant[];
  readonly priorities: ReadonlyMap<string, string>;
  readonly isFair: boolean;
}

const command = (...words: readonly string[]): string =>
  `    kubectl ${words.map(shellWord).join(' ')}`;

/**
 * Returns the differences that concern all queues, and the steps after `kubectl apply`. The settings
 * of namespaces are commands, because `kubectl delete -f` would delete a Namespace in the output.
 */
export function stepsOf(facts: Facts): readonly string[] {
  const { input, members, tenants, priorities } = facts;
  if (members.length === 0) return [];
  const differences = [
    '',
    'Before you apply the output:',
    ...differencesOf(facts).map((text) => `  - ${text}`),
  ];
  if (tenants.length === 0) return differences;
  const namespaces = tenants.map(({ namespace }) => namespace);
  return [
    ...differences,
    '',
    '1. Let Mezzo read the kinds that you queue, or their Pods start one by one and outside their queue. JobSet covers TrainJob, and RayCluster covers RayJob. Adjust the release and its namespace:',
    `    helm upgrade mezzo charts/mezzo -n mezzo-system --reset-then-reuse-values --wait --set 'guests.gangsOf={${GANG_OWNER_KINDS.join()}}'`,
    '2. Apply the output, and map the queues. The Roles close role * for their namespaces, until a namespace names it:',
    ...tenants.flatMap(annotationsOf),
    ...(priorities.size === 0
      ? []
      : [
          command(
            'annotate',
            '--overwrite',
            'namespace',
            ...namespaces,
            `${NAMESPACE_PRIORITIES}=${formatQueues(priorities)}`,
          ),
        ]),
    '3. Admit the namespaces. Then Pods without a queue also wait for Mezzo and can be evicted; `mezzo doctor --admit NAMESPACE` shows which:',
    command(
      'label',
      '--overwrite',
      'namespace',
      ...namespaces,
      `${NAMESPACE_PROTECT_STATEFUL}=true`,
      `${NAMESPACE_ADMIT}=true`,
    ),
    "4. Stop Kueue's controller, and delete its webhook configurations.",
    "5. Resume what waited for Kueue, and remove Kueue's gate and finalizer from the Pods that it managed. Mezzo resumes new objects itself.",
    ...resumptionsOf(input, namespaces),
    '6. Run `mezzo doctor`. It names what is still suspended, and what runs in role *.',
  ];
}

/** A role that the namespace has, unknown to the import, is not overwritten. */
const annotationsOf = ({ namespace, queues, role }: Tenant): readonly string[] => [
  command(
    'annotate',
    '--overwrite',
    'namespace',
    namespace,
    `${NAMESPACE_QUEUES}=${formatQueues(queues)}`,
  ),
  ...(role === undefined
    ? []
    : [command('annotate', 'namespace', namespace, `${NAMESPACE_ROLE}=${role}`)]),
];

const resumptionsOf = (input: Input, namespaces: readonly string[]): readonly string[] =>
  QUEUED_KINDS.flatMap((ref) => {
    const waiting = ofKind(input, ref.kind, ref.group).filter(
      ({ name, namespace = '', labels, object }) =>
        isName(name) &&
        namespaces.includes(namespace) &&
        QUEUE_LABEL in labels &&
        needsResuming({
          metadata: object.peek('metadata'),
          spec: object.peek('spec'),
        } as QueuedObject),
    );
    return [...groupBy(waiting, ({ namespace = '' }) => namespace)].map(([namespace, objects]) => {
      const names = objects.map(({ name }) => name);
      return `    ${resumeCommand(ref, namespace, names)}`;
    });
  });

const hasOwnMetadata = ({ isConverted, object }: Source): boolean =>
  isConverted && ['labels', 'annotations'].some((field) => object.at('metadata').has(field));

const differencesOf = ({ input, members, isFair }: Facts): readonly string[] => [
  'Kueue admits whole workloads, and Mezzo only Pod groups and the kinds in guests.gangsOf: elsewhere, put mezzo.dev/gang-size in the template of Pods that must start together',
  'Mezzo reads the queue label from Pods, Jobs, Deployments, StatefulSets and the kinds in guests.gangsOf: for other kinds, put it in the Pod templates, and remove `suspend: true`',
  "of Kueue's Configuration only fair sharing is converted: check it for resource transformations and waitForPodsReady",
  ...(input.some(hasOwnMetadata)
    ? ["the labels and annotations of Kueue's objects are not copied: add those that you need"]
    : []),
  ...(members.some(hasRivals)
    ? [
        "unused guarantees are kept free from all of Mezzo's work outside their cohort, also from admitted Pods without a queue: to lend them, set the chart value operator.sharing.reclaim to Guarantee",
        'a Pod without a controller borrows no guarantee, unless it has the label mezzo.dev/tier=preemptible',
      ]
    : []),
  ...(isFair
    ? [
        'weights divide the whole quota of a cohort, and in Kueue only the borrowed part: check the shares with `mezzo role tree`',
      ]
    : []),
];
