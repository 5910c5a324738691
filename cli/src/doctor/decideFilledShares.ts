import { groupBy } from '../../../common/model/groupBy.ts';
import { fits } from '../../../common/model/resources.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import type { Case } from './check.ts';
import type { Facts, PodFact } from './facts.ts';

/** True if the role could spare none of its Pods: each is a store, or the only replica of its service. */
const areProtected = (pods: readonly PodFact[]): boolean =>
  [...groupBy(pods, ({ title }) => title).values()].every(
    (own) =>
      own.every(({ isPreemptible, namesLowerTier }) => isPreemptible && !namesLowerTier) &&
      own.every(({ replica, stateSign }) => replica && (stateSign || own.length === 1)),
  );

/** Lists the roles whose protected Pods fill their fair share, while another role has waiting work. */
export function decideFilledShares({
  roles,
  pods,
  work,
}: Pick<Facts, 'roles' | 'pods' | 'work'>): readonly Case[] {
  const running = groupBy(
    pods.filter(({ node }) => node !== undefined),
    ({ recordedRole }) => recordedRole,
  );
  const waiting = new Set(work.flatMap((each) => (each.pending ? each.roles : [])));
  return roles.flatMap(({ spec: { path }, status }) => {
    const own = running.get(path) ?? [];
    const isContested = waiting.size > Number(waiting.has(path));
    const isFilled = fits(parseResources(status?.entitlement), parseResources(status?.allocated));
    if (!isContested || !isFilled || own.length === 0 || !areProtected(own)) return [];
    return { where: `role ${path}`, detail: `such as ${own[0]?.title}` };
  });
}
