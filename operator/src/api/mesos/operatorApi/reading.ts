import { markPartial } from '../../../../../common/http/markPartial.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import type { ClusterView } from '../../../mesosAdmin/state/types.ts';
import type { RouteContext } from '../../context.ts';
import type { Reader } from './readQueue.ts';
import { visibilityFor, visiblePart } from './visibility.ts';

export interface Reading {
  /** The whole cluster. */
  readonly all: ClusterView;
  /** The part of the cluster that the caller may see. */
  readonly visible: ClusterView;
  /** The operator's flags; undefined if the caller may not see them. */
  readonly flags: { readonly [name: string]: string } | undefined;
}

/** The permission to see the operator's flags: `get` on the path `/flags`. */
export const FLAGS_QUESTION = { path: '/flags', verb: 'get' } as const;

/**
 * Returns the cluster as the caller may see it, and marks `response` as partial if anything is
 * hidden. Throws `ReviewUnavailable` if permissions cannot be checked.
 */
export async function readFor(
  { operatorApi }: Pick<RouteContext, 'operatorApi'>,
  { principal, response, run }: Reader,
): Promise<Reading> {
  const all = await run(operatorApi.cluster());
  const visibility = await visibilityFor(all, principal, operatorApi.access);
  if (!visibility.isWhole) markPartial(response);
  const visible = await run(visiblePart(all, visibility));
  return { all, visible, flags: await flagsFor(operatorApi, principal) };
}

/** Returns the operator's flags, or undefined if the caller may not see them. */
export async function flagsFor(
  { access, flags }: RouteContext['operatorApi'],
  principal: Principal,
): Promise<Reading['flags']> {
  return (await access.may(principal, FLAGS_QUESTION)).kind === 'allowed' ? flags : undefined;
}
