import type { Offer, Resource } from 'mezzo/client';
import { reserved, scalar, scalarOf } from 'mezzo/client';

/**
 * Resources that the framework retains on one agent between tasks: reserved CPUs and memory, and a
 * data volume.
 */
export interface Estate {
  readonly role: string;
  readonly principal?: string;
  readonly cpus: number;
  readonly memMb: number;
  readonly diskMb: number;
  readonly volumeId: string;
}

/**
 * The action to take on an offer. Each step is one ACCEPT call, and the next offer shows its
 * result.
 */
export type Step = 'reserve' | 'createVolume' | 'launch' | 'decline';

const reservationOf = ({ role, principal }: Estate) => ({
  type: 'DYNAMIC' as const,
  role,
  ...(principal === undefined ? {} : { principal }),
});

const part = (estate: Estate, name: string, value: number): Resource =>
  reserved(
    { ...scalar(name, value), allocation_info: { role: estate.role } },
    reservationOf(estate),
  );

/** The resources to reserve. The reserved disk later becomes the volume. */
export const reservationFor = (estate: Estate): readonly Resource[] => [
  part(estate, 'cpus', estate.cpus),
  part(estate, 'mem', estate.memMb),
  part(estate, 'disk', estate.diskMb),
];

export const volumeFor = (estate: Estate): Resource => ({
  ...part(estate, 'disk', estate.diskMb),
  disk: {
    persistence: {
      id: estate.volumeId,
      ...(estate.principal === undefined ? {} : { principal: estate.principal }),
    },
    volume: { container_path: 'data', mode: 'RW' },
  },
});

/** The resources that a task of this framework uses. */
export const taskResources = (estate: Estate): readonly Resource[] => [
  part(estate, 'cpus', estate.cpus),
  part(estate, 'mem', estate.memMb),
  volumeFor(estate),
];

const isMine =
  (estate: Estate) =>
  (resource: Resource): boolean =>
    (resource.reservations ?? []).at(-1)?.role === estate.role;

const isVolume =
  (estate: Estate) =>
  (resource: Resource): boolean =>
    resource.disk?.persistence?.id === estate.volumeId;

/** Saved facts about the volume that cannot be read from an offer. */
export interface VolumeState {
  /**
   * The agent that has the volume. If the framework died before creating the volume, this is the
   * agent it had chosen.
   */
  readonly agent?: string | undefined;
  /**
   * True once the volume has appeared in an offer. After that, an offer without the volume means
   * that a task is using the volume.
   */
  readonly isMade?: boolean;
}

/** The next step for an offer. */
export function nextStep(estate: Estate, offer: Offer, { agent, isMade }: VolumeState = {}): Step {
  const all = offer.resources ?? [];
  const mine = isMine(estate);
  if (all.some(isVolume(estate)))
    return scalarOf(all, 'cpus', mine) >= estate.cpus ? 'launch' : 'decline';
  if (isMade === true || (agent !== undefined && agent !== offer.agent_id.value)) return 'decline';
  const plainDisk = (resource: Resource): boolean =>
    mine(resource) && resource.disk?.persistence === undefined;
  if (scalarOf(all, 'disk', plainDisk) >= estate.diskMb) return 'createVolume';
  const free = (resource: Resource): boolean =>
    (resource.reservations ?? []).length === 0 && resource.revocable === undefined;
  const hasRoom =
    scalarOf(all, 'cpus', free) >= estate.cpus &&
    scalarOf(all, 'mem', free) >= estate.memMb &&
    scalarOf(all, 'disk', free) >= estate.diskMb;
  return hasRoom ? 'reserve' : 'decline';
}
