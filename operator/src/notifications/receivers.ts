import { rolePath } from '../../../common/model/ids.ts';
import { reportedRoleOf } from '../../../common/model/reportedRole.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { type KubeObject, WRITTEN_BY } from '../../../common/ports/kubeApi.ts';
import { API_VERSION, type RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { decideAccess } from '../../../common/schema/roleAccess.ts';
import { gatherRoles, gatherTenancy } from '../capacity/namespaceRoles.ts';
import { filterOnce } from '../runtime/filterOnce.ts';
import type { World } from '../runtime/world.ts';
import { timeOf } from '../tasks/podTimes.ts';
import type { Owner, Receiver, Subject } from './types.ts';

/** Returns `kind/namespace/name`. The namespace of a Role is empty. */
export const objectKey = ({ kind, metadata }: KubeObject): string =>
  `${kind}/${metadata.namespace ?? ''}/${metadata.name}`;

export const ownerKeyOf = (receiverKey: string): string =>
  receiverKey.slice(0, receiverKey.lastIndexOf('/'));

export const cronJobOf = ({ metadata }: KubeObject) =>
  metadata.ownerReferences?.find(
    ({ apiVersion, kind }) => apiVersion === API_VERSION && kind === 'CronJob',
  );

/** Returns the receivers that the object itself names. */
export function ownReceivers(owner: Owner | Subject, nowMs: number): readonly Receiver[] {
  return (owner.spec.notify ?? []).map((spec) => ({
    key: `${objectKey(owner)}/${spec.name}`,
    spec,
    since:
      owner.status?.receivers?.find(({ name }) => name === spec.name)?.since ??
      specWrittenAt(owner, nowMs),
  }));
}

/** The result is never in the future, although the API server's clock may be ahead. */
function specWrittenAt({ metadata }: KubeObject, nowMs: number): string {
  const at = metadata.generation === 1 ? metadata.creationTimestamp : metadata[WRITTEN_BY]?.time;
  return isoTime(Math.min(timeOf(at) ?? nowMs, nowMs));
}

/** Returns the receivers of a workload, of its CronJob, and of its role and the roles above. */
export function receiversOf(world: World, subject: Subject, nowMs: number): readonly Receiver[] {
  const parent = cronJobOf(subject);
  const { namespace = '' } = subject.metadata;
  const cron = parent && world.cronJobs.get({ namespace, name: parent.name });
  const crons = cron !== undefined && cron.metadata.uid === parent?.uid ? [cron] : [];
  return [subject, ...crons, ...rolesOf(world, subject)].flatMap((owner) =>
    ownReceivers(owner, nowMs),
  );
}

const withReceivers = filterOnce(({ spec }: RoleObject) => spec.notify !== undefined);

function rolesOf(world: World, subject: Subject): readonly RoleObject[] {
  if (withReceivers(world.roles.list()).length === 0) return [];
  const [tenancy, role] = [gatherTenancy(world), reportedRoleOf(subject)];
  // A namespace that may not use the role must not be able to send text to its receivers.
  if (decideAccess(tenancy, subject.metadata.namespace ?? '', role) !== 'open') return [];
  return pathAndAncestors(role).flatMap((path) => gatherRoles(world).get(rolePath(path)) ?? []);
}
