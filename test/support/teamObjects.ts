import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { API_VERSION, QUOTAS, RESERVATIONS, ROLES } from '../../common/schema/mezzoKinds.ts';

/** Every tenth Quota and Reservation asks for this amount, which no test cluster has. The CRD allows no more. */
const TOO_MUCH = '100000';

const pathOf = (team: number): string =>
  team % 2 === 0 ? `team-${team}` : `org-${team % 5}/unit-${team % 25}/team-${team}`;

/**
 * Returns a Role, a Quota and a Reservation for each team. Half of the roles are nested. Each Quota
 * has a guarantee and a limit. Every tenth Quota is refused, and every tenth Reservation fits no node.
 */
export function teamObjects(teams: number): readonly (readonly [ResourceRef, KubeObject[]])[] {
  const ofEach = (ref: ResourceRef, specOf: (role: string, team: number) => object) => {
    const objects = Array.from({ length: teams }, (_, team) => ({
      apiVersion: API_VERSION,
      kind: ref.kind,
      metadata: { name: `team-${team}` },
      spec: specOf(pathOf(team), team),
    }));
    return [ref, objects] as const;
  };
  return [
    ofEach(ROLES, (path) => ({ path })),
    ofEach(QUOTAS, (role, team) => {
      const [guarantee, limit] = team % 10 === 3 ? [TOO_MUCH, TOO_MUCH] : ['100m', '10'];
      return { role, guarantees: { cpus: guarantee }, limits: { cpus: limit } };
    }),
    ofEach(RESERVATIONS, (role, team) => ({
      role,
      selector: {},
      resources: { cpus: team % 10 === 6 ? TOO_MUCH : '50m' },
    })),
  ];
}
