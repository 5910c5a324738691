import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Vacancy } from '../../scheduler/holds/vacancy.ts';
import type { GangKind } from '../../tasks/gangKinds/gangKind.ts';
import type { GuestPod } from './members.ts';

/** Returns the vacancies of an owner of gangs that its parts still need. */
export function wantedVacancies(
  vacancies: readonly Vacancy[],
  staying: readonly GuestPod[],
  { kind, owner }: { readonly kind: GangKind; readonly owner: KubeObject },
): readonly Vacancy[] {
  if (kind.isStopped(owner)) return [];
  const ofPart = Map.groupBy(staying, ({ guest }) => `${guest.set} ${guest.gang?.part}`);
  const filled = new Map([...ofPart].map(([key, pods]) => [key, pods.length]));
  return vacancies.filter(({ old: { pod } }) => {
    const gang = kind.gangOf(owner, pod.metadata);
    const part = gang?.parts.find(({ name }) => name === gang.part);
    // A stored vacancy lacks the labels that name its part, and stays until its hold expires.
    if (gang === undefined || part === undefined) return true;
    const key = `${pod.guest?.set} ${part.name}`;
    const count = (filled.get(key) ?? 0) + 1;
    filled.set(key, count);
    return !gang.isUnwanted && count <= part.count;
  });
}

/** The room of a member stays in its gang and part. */
export const followsMember = ({ guest }: GuestPod, { pod: old }: Vacancy['old']): boolean =>
  guest.set === old.guest?.set && guest.gang?.part === old.guest.gang?.part;
