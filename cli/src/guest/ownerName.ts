import type { GuestOwner } from '../../../common/model/guest.ts';
import { GANG_OWNER_KINDS } from '../../../common/schema/gangOwner.ts';

/** The short names of kubectl, and one for Spark. */
const SHORT_KINDS = new Map([
  ['po', 'pod'],
  ['deploy', 'deployment'],
  ['sts', 'statefulset'],
  ['cj', 'cronjob'],
  ['ds', 'daemonset'],
  ['rs', 'replicaset'],
  ['lws', 'leaderworkerset'],
  ['spark', 'sparkapplication'],
]);

/** True if `text` names the object as kubectl would: `web`, `deploy/web`, `deployments.apps/web`. */
export function isNamedBy(text: string, { kind, name }: GuestOwner): boolean {
  const slash = text.indexOf('/');
  if (text.slice(slash + 1) !== name) return false;
  if (slash < 0) return true;
  const [prefix = ''] = text.slice(0, slash).toLowerCase().split('.');
  const singular = kind.toLowerCase();
  return [singular, `${singular}s`].includes(SHORT_KINDS.get(prefix) ?? prefix);
}

const COMMON_KINDS = [
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'ReplicaSet',
  'Job',
  'SparkApplication',
  ...GANG_OWNER_KINDS,
  'Pod',
];

/** Parses `KIND/NAME` without asking the cluster. An uncommon kind must be spelt exactly. */
export function parseOwnerName(text: string): GuestOwner {
  const [typed = '', name = ''] = text.split('/');
  return { kind: COMMON_KINDS.find((kind) => isNamedBy(text, { kind, name })) ?? typed, name };
}
