import {
  NAMESPACE_ADMIT,
  NAMESPACE_PROTECT_STATEFUL,
  NAMESPACE_ROLE,
} from '../../../../common/model/guest.ts';
import { formatQueues, NAMESPACE_QUEUES, QUEUE_LABEL } from '../../../../common/model/queues.ts';
import { shellWord } from '../../doctor/check.ts';
import { groupBy } from '../../inventory/groupBy.ts';
import { type Input, isName, ofKind, type Source } from './input.ts';
import type { Tenant } from './namespaces.ts';
import { hasRivals } from './quota.ts';
import type { Member } from './tree.ts';

interface Facts {
  readonly input: Input;
  readonly members: readonly Member[];
  readonly tenants: readonly Tenant[];
  readonly isFair: boolean;
}

const command = (...words: readonly string[]): string =>
  `    kubectl ${words.map(shellWord).join(' ')}`;

/**
 * Returns the differences that concern all queues, and the steps after `kubectl apply`. The settings
 * of namespaces are commands, because `kubectl delete -f` would delete a Namespace in the output.
 */
export function stepsOf(facts: Facts): readonly string[] {
  const { input, members, tenants } = facts;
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
    '1. Apply the output, and map the queues. The Roles close role * for their namespaces, until a namespace names it:',
    ...tenants.flatMap(annotationsOf),
    '2. Admit the namespaces. Then Pods without a queue also wait for Mezzo and can be evicted; `mezzo doctor --admit NAMESPACE` shows which:',
    command(
      'label',
      '--overwrite',
      'namespace',
      ...namespaces,
      `${NAMESPACE_PROTECT_STATEFUL}=true`,
      `${NAMESPACE_ADMIT}=true`,
    ),
    "3. Stop Kueue's controller, and delete its webhook configurations.",
    '4. Mezzo resumes no Job: remove `suspend: true` from your manifests, and from the Jobs that waited for Kueue.',
    ...resumptionsOf(input, namespaces),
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

function resumptionsOf(input: Input, namespaces: readonly string[]): readonly string[] {
  const waiting = ofKind(input, 'Job', 'batch').filter(
    ({ name, namespace = '', labels, spec }) =>
      isName(name) &&
      namespaces.includes(namespace) &&
      QUEUE_LABEL in labels &&
      spec.isTrue('suspend'),
  );
  return [...groupBy(waiting, ({ namespace = '' }) => namespace)].map(([namespace, jobs]) =>
    command(
      '-n',
      namespace,
      'patch',
      'job',
      ...jobs.map(({ name }) => name),
      '-p',
      '{"spec":{"suspend":false}}',
    ),
  );
}

const hasOwnMetadata = ({ isConverted, object }: Source): boolean =>
  isConverted && ['labels', 'annotations'].some((field) => object.at('metadata').has(field));

const differencesOf = ({ input, members, isFair }: Facts): readonly string[] => [
  'Kueue admits whole workloads, and Mezzo single Pods: put mezzo.dev/gang-size in the template of Pods that must start together',
  'Mezzo reads the queue label from Pods, Jobs, Deployments and StatefulSets: for other kinds, put it in the Pod templates',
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
