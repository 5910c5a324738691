import type { OwnerReference } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type FolderWork, folderPodName, VOLUME_LABEL } from './volumeNames.ts';

/**
 * Settings for where volumes are stored on agents, and for the Pod that creates and removes their
 * folders.
 */
export interface VolumeConfig {
  /** Absolute path of the root folder on every agent. It contains one folder per volume. */
  readonly root: string;
  /** Image with a shell, mkdir, chmod and rm. */
  readonly image: string;
  /** Namespace of the operator, which allows Pods with host paths. */
  readonly namespace: string;
}

const MOUNTED = '/volumes';

/**
 * Tasks can write to the volume's folder whichever user they run as, but other users of the node
 * cannot enter the parent folder. The volume name is passed as an argument and is never part of the
 * script.
 */
const SCRIPTS = {
  make: `chmod 0700 ${MOUNTED} && mkdir -p "${MOUNTED}/$1" && chmod 0777 "${MOUNTED}/$1"`,
  remove: `rm -rf "${MOUNTED}/$1"`,
} as const satisfies Record<FolderWork, string>;

/**
 * Builds a short-lived Pod that runs on a volume's agent. The Pod runs as root, which owns the
 * folders, and mounts only the volume root folder. It requests no resources, so that it also runs
 * on full agents.
 */
export function folderPod(
  work: FolderWork,
  volume: { readonly name: string; readonly agent: string; readonly owner: OwnerReference },
  { root, image, namespace }: VolumeConfig,
): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: folderPodName(volume.name, work),
      namespace,
      labels: { [VOLUME_LABEL]: volume.name },
      ownerReferences: [volume.owner],
    },
    spec: {
      nodeName: volume.agent,
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 1,
      tolerations: [{ operator: 'Exists' }],
      volumes: [{ name: 'volumes', hostPath: { path: root, type: 'DirectoryOrCreate' } }],
      containers: [
        {
          name: work,
          image,
          imagePullPolicy: 'IfNotPresent',
          command: ['/bin/sh', '-ec', SCRIPTS[work], 'sh', volume.name],
          volumeMounts: [{ name: 'volumes', mountPath: MOUNTED }],
          securityContext: {
            runAsUser: 0,
            runAsNonRoot: false,
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            // Needed to remove files and folders that tasks created as other users.
            capabilities: { drop: ['ALL'], add: ['DAC_OVERRIDE', 'FOWNER'] },
            seccompProfile: { type: 'RuntimeDefault' },
          },
        },
      ],
    },
  };
}
