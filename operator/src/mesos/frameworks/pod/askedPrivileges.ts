import { frameworkId, rolePath } from '../../../../../common/model/ids.ts';
import type { Privilege } from '../../../../../common/model/privileges.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import type { PodContext } from './podContext.ts';
import { AskedPrivileges } from './privileges.ts';
import { partsOf } from './taskParts.ts';

const NAMES = { container: 'task', fetcher: 'fetch', sandbox: 'sandbox', shared: 'shared' };
/**
 * Placeholder for a task's resources. The real resources need no privilege, and cannot be checked
 * without the offers.
 */
const PLACEHOLDER_RESOURCES: TaskInfo['resources'] = [
  { name: 'cpus', type: 'SCALAR', scalar: { value: 0 }, reservations: [] },
];
const PLACEHOLDER_PLACE = { id: frameworkId(''), namespace: '', objectName: '', objectUid: '' };

/**
 * The privileges that the tasks request. The tasks are translated as if all privileges were
 * granted, and each request is recorded. A task that is invalid for another reason needs no
 * privilege.
 */
export function privilegesAsked(infos: readonly TaskInfo[]): ReadonlySet<Privilege> {
  const privileges = new AskedPrivileges();
  const context: PodContext = {
    place: PLACEHOLDER_PLACE,
    role: rolePath('*'),
    podTemplate: undefined,
    defaultImage: 'any',
    runAsUser: 1,
    fetcher: { image: 'any', maxBytes: 1 },
    privileges,
  };
  // Only a ContainerInfo can request privileges; most tasks have none.
  for (const info of infos)
    if (info.container !== undefined)
      partsOf({ ...info, resources: PLACEHOLDER_RESOURCES }, context, NAMES);
  return privileges.asked;
}

const SERVICE_ACCOUNT = /^system:serviceaccount:([^:]+):[^:]+$/;

/**
 * Returns the principal with this name. For a service account, adds the groups that the name
 * implies.
 */
export function principalNamed(name: string): Principal {
  const namespace = SERVICE_ACCOUNT.exec(name)?.[1];
  const groups = ['system:authenticated'];
  if (namespace !== undefined)
    groups.push('system:serviceaccounts', `system:serviceaccounts:${namespace}`);
  return { name, groups };
}
