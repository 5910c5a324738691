/** Source: LeaderWorkerSet 0.10, `pkg/controllers/pod_controller.go`. */
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { customKind, type GangKind, type Template } from './gangKind.ts';

interface LeaderWorkerSet extends KubeObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly startupPolicy?: string;
    readonly leaderWorkerTemplate?: {
      readonly size?: number;
      readonly leaderTemplate?: Template;
      readonly workerTemplate?: Template;
    };
  };
}

const PREFIX = 'leaderworkerset.sigs.k8s.io';

/** Each group is a gang. It keeps its PodSet in a rolling update, and with it its room. */
export const LEADER_WORKER_SET: GangKind<LeaderWorkerSet> = {
  ref: customKind('leaderworkerset.x-k8s.io', 'v1', 'LeaderWorkerSet'),
  isStopped: ({ spec }) => spec?.replicas === 0,
  inService: ({ labels }) => ({ takesRequests: labels?.[`${PREFIX}/worker-index`] === '0' }),
  gangOf({ metadata, spec = {} }, { name, annotations }) {
    const { size: latest = 1, workerTemplate, leaderTemplate } = spec.leaderWorkerTemplate ?? {};
    // A group that an update has not reached yet has the size with which it was created.
    const size = Number(annotations?.[`${PREFIX}/size`] ?? latest);
    // A leader is named SET-GROUP, and a worker SET-GROUP-INDEX.
    const [, id, worker] = /^-(\d+)(-\d+)?$/.exec(name.slice(metadata.name.length)) ?? [];
    if (id === undefined || !Number.isInteger(size) || size < 2) return undefined;
    const topologyKey = metadata.annotations?.[`${PREFIX}/exclusive-topology`];
    const startsLater = spec.startupPolicy === 'LeaderReady' || topologyKey !== undefined;
    return {
      id,
      part: worker === undefined ? 'leader' : 'worker',
      parts: [
        { name: 'leader', count: 1, template: leaderTemplate ?? workerTemplate },
        { name: 'worker', count: size - 1, template: workerTemplate, startsLater },
      ],
      topologyKey,
      isUnwanted: Number(id) >= (spec.replicas ?? 1),
    };
  },
};
