import type { Reason } from '../../../../common/model/reason.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { howToAllow } from '../../runtime/howToAllow.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { type FollowedConfig, lastConfigChange } from '../shared/followedConfig.ts';
import { configName } from '../shared/namedConfig.ts';
import type { ConfigSnapshot } from './decideFollowed.ts';

/**
 * Type of the condition that reports on a job's followed config: the ConfigMaps and Secrets whose
 * changes replace its instances.
 */
export const CONFIG_FOLLOWED = 'ConfigFollowed';

/**
 * Returns the `ConfigFollowed` condition. It reports whether config changes replace the job's
 * instances, and which change last did so.
 */
export function configCondition(
  { metadata: { namespace = '' } }: Pick<ServiceJobObject, 'metadata'>,
  snapshots: readonly ConfigSnapshot[],
  followed: FollowedConfig,
): ConditionValue {
  const condition = (reason: Reason, message: string): ConditionValue => ({
    type: CONFIG_FOLLOWED,
    status: reason === 'Forbidden' ? 'False' : 'True',
    reason,
    message,
  });
  const unreadable = snapshots.filter((snapshot) => snapshot.forbidden !== undefined);
  if (unreadable.length > 0)
    return condition(
      'Forbidden',
      `Mezzo may not read ${namesOf(unreadable)}, so changes do not replace instances; ${howToAllow(unreadable, namespace)}`,
    );
  const change = lastConfigChange(followed);
  if (change !== undefined)
    return condition('ConfigChanged', `${change}; instances started earlier are replaced`);
  return condition(
    'Following',
    snapshots.length === 0
      ? 'the template names no config map or secret'
      : `a change of ${namesOf(snapshots)} replaces all instances`,
  );
}

const namesOf = (snapshots: readonly ConfigSnapshot[]): string =>
  snapshots.map(configName).join(', ');
