import { isWithin, type Resource, sum } from '../facts/amounts.ts';
import type { Rest } from '../observed/restScene.ts';
import { leafOf, lineage, ROOT } from '../observed/scene.ts';

/** Returns the amount times milliseconds that the Pods below a path have held. A story is too short for decay to matter. */
export const useSince = ({ facts }: Rest, path: string, name: Resource, sinceMs = 0): number =>
  sum(facts.pods, ({ role, amounts, placed, endedMs = facts.nowMs }) =>
    role && placed && isWithin(leafOf(role), path)
      ? (amounts[name] ?? 0) * Math.max(0, endedMs - Math.max(placed.atMs, sinceMs))
      : 0,
  );

/** Returns the levels at which a role has siblings with work, from the top down. */
export const levelsOf = ({ scene }: Rest, role: string) =>
  lineage(role).flatMap((path, depth, own) => {
    const paths = scene.jobs
      .filter(({ instances }) => instances > 0)
      .map((job) => lineage(job.role))
      .flatMap((other) => (other[depth - 1] === own[depth - 1] && other[depth]) || []);
    const siblings = [...new Set(paths)].filter((other) => other !== path);
    const isFair = scene.roles.get(own[depth - 1] ?? ROOT)?.policy.reclaim === 'FairShare';
    return siblings.length > 0 ? { path, siblings, isFair } : [];
  });
