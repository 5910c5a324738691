import { shortHash } from '../../../../common/model/hash.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { type JobTemplateFields, podTemplateOf } from '../../tasks/podTemplateOf.ts';
import { configName, namedConfig } from './namedConfig.ts';

/** `status.config`: the config maps and secrets that a job follows. */
export type FollowedConfig = NonNullable<NonNullable<ServiceJobObject['status']>['config']>;

/** The facts about this config that decisions about the job need. */
export interface ConfigFacts {
  readonly followed: FollowedConfig;
  readonly condition: ConditionValue;
  /** Time at which to read the config again. */
  readonly nextCheckMs: number;
}

/**
 * Returns a hash that changes with the content of the followed config. Returns undefined until the
 * content first changes, so that no instances are replaced when a job starts following its config.
 */
export function configMarkOf(
  fields: JobTemplateFields,
  followed: FollowedConfig = [],
): string | undefined {
  const changed = followed.filter((config) => config.hash !== config.first);
  if (changed.length === 0) return undefined;
  const named = new Set(namedConfig(podTemplateOf(fields)).map(configName));
  const texts = changed
    .filter((config) => named.has(configName(config)))
    .map((config) => `${configName(config)} ${config.hash}`);
  return texts.length === 0 ? undefined : shortHash(texts.join());
}

/**
 * Maximum number of names in one message. A release may change dozens of objects together, and
 * status fields are short.
 */
const MAX_LISTED_NAMES = 3;

/** The last change as a text: `ConfigMap web changed at 2026-01-01T00:00:00Z`. */
export function lastConfigChange(followed: FollowedConfig = []): string | undefined {
  const times = followed.map(({ changedAt = '' }) => changedAt);
  const at = times.reduce((last, time) => (time > last ? time : last), '');
  if (at === '') return undefined;
  const names = followed.filter(({ changedAt }) => changedAt === at).map(configName);
  const others = names.length - MAX_LISTED_NAMES;
  const listed = others > 0 ? [...names.slice(0, MAX_LISTED_NAMES), `${others} more`] : names;
  return `${listed.join(' and ')} changed at ${at}`;
}
