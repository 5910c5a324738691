// Decides to which role each LocalQueue leads, and which role pays for Pods without a queue.

import { groupBy } from '../../../../common/model/groupBy.ts';
import { NAMESPACE_ROLE } from '../../../../common/model/guest.ts';
import { selects } from '../../../../common/model/labelSelector.ts';
import type { LabelRequirement } from '../../../../common/model/podPlacement.ts';
import { DEFAULT_QUEUE } from '../../../../common/model/queues.ts';
import { allowsNamespace } from '../../../../common/model/stages/names.ts';
import { namedRoleOf } from '../../../../common/schema/givenRoles.ts';
import { isObject } from '../fields.ts';
import { existing, type Input, labelsIn, ofKind, type Source } from './input.ts';
import { isStopped, type Member } from './tree.ts';

/** The settings of a namespace that has LocalQueues. */
export interface Tenant {
  readonly namespace: string;
  /** The role of each working LocalQueue. */
  readonly queues: ReadonlyMap<string, string>;
  /** The role of Pods without a queue; undefined if the namespace already names one. */
  readonly role: string | undefined;
}

const NAME_LABEL = 'kubernetes.io/metadata.name';

export function decideTenants(input: Input, members: readonly Member[]): readonly Tenant[] {
  const queues = new Map(
    members.filter(({ isQueue }) => isQueue).map((queue) => [queue.name, queue]),
  );
  const homes = new Map(ofKind(input, 'Namespace', '').map((home) => [home.name, home]));
  const roles = existing(input, 'Role');
  const locals = ofKind(input, 'LocalQueue').filter(({ isValid }) => isValid);
  return [...groupBy(locals, ({ namespace = '' }) => namespace)].map(([namespace, own]) => {
    const home = homes.get(namespace);
    const paths = new Map<string, string>();
    for (const local of own) {
      const path = roleOf(local, queues, home);
      if (path !== undefined) paths.set(local.name, path);
    }
    const named = home && namedRoleIn(home);
    const role = named ?? paths.get(DEFAULT_QUEUE) ?? listingRole(roles, namespace) ?? '*';
    own
      .find(({ name }) => name === DEFAULT_QUEUE)
      ?.note(
        role === paths.get(DEFAULT_QUEUE)
          ? `all Pods of the namespace without a queue count in role ${role}, and its Mezzo jobs can no longer start in role *`
          : `Pods without a queue count in role ${role}; change ${NAMESPACE_ROLE} of the namespace to choose another`,
      );
    return { namespace, queues: paths, role: named === undefined ? role : undefined };
  });
}

const namedRoleIn = ({ name, labels, object }: Source): string | undefined =>
  namedRoleOf({
    metadata: { name, labels, annotations: labelsIn(object.at('metadata').at('annotations')) },
  });

/** Returns the role that pays for the namespace today because it lists it. */
const listingRole = (roles: Input, namespace: string): string | undefined =>
  roles
    .filter(
      ({ spec }) => spec.has('namespaces') && allowsNamespace(spec.texts('namespaces'), namespace),
    )
    .flatMap(({ spec }) => spec.text('path') ?? [])
    .sort()[0];

function roleOf(
  local: Source,
  queues: ReadonlyMap<string, Member>,
  home: Source | undefined,
): string | undefined {
  const name = local.spec.text('clusterQueue');
  const queue = queues.get(name ?? '');
  local.outcome = 'no role';
  if (!name) local.problem('it has no spec.clusterQueue; add one');
  if (queue === undefined) {
    local.note(
      `ClusterQueue ${name} is not in the input, so the Pods of this queue wait; add it and import again`,
    );
    return undefined;
  }
  if (local.namespace?.startsWith('kube-'))
    local.note('Mezzo gates no Pod in a kube-* namespace; move the workloads to another');
  const obstacle = isStopped(local)
    ? 'it has a stopPolicy'
    : whyNotSelected(local, queue.source, home);
  if (obstacle === undefined) {
    local.outcome = `role ${queue.path}`;
    return queue.path;
  }
  local.note(`${obstacle}, so its Pods wait, as under Kueue; change that and import again`);
  return undefined;
}

/** Without the Namespace object, only the terms about its name can be checked. */
function whyNotSelected(
  local: Source,
  { spec, title }: Source,
  home: Source | undefined,
): string | undefined {
  if (!isObject(spec.peek('namespaceSelector')))
    return `${title} has no namespaceSelector, which selects no namespace`;
  const selector = spec.at('namespaceSelector');
  const terms = [
    ...Object.entries(labelsIn(selector.at('matchLabels'))).map(([key, value]) => ({
      key,
      operator: 'In',
      values: [value],
    })),
    ...selector.objects('matchExpressions').map((term) => ({
      key: term.text('key'),
      operator: term.text('operator'),
      values: term.texts('values'),
    })),
  ] as LabelRequirement[];
  const matchExpressions = terms.filter(({ key }) => home !== undefined || key === NAME_LABEL);
  if (!selects({ matchExpressions }, { ...home?.labels, [NAME_LABEL]: local.namespace ?? '' }))
    return `the namespaceSelector of ${title} excludes the namespace`;
  if (matchExpressions.length < terms.length)
    local.note(
      `the namespaceSelector of ${title} is assumed to match; add the Namespace to the input to check that`,
    );
  return undefined;
}
