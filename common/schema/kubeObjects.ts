import type { DeviceFaults } from '../model/devicePause.ts';
import type { Guest } from '../model/guest.ts';
import type { RolePath } from '../model/ids.ts';
import type { LabelSelector, NodeSelectorTerm } from '../model/podPlacement.ts';
import type { PodRules } from '../model/podRules.ts';
import type { Pool } from '../model/pools.ts';
import type { Resources } from '../model/resources.ts';
import type { Taint, Toleration } from '../model/taints.ts';
import type { KubeObject } from '../ports/kubeApi.ts';

/**
 * The parts of built-in objects that Mezzo reads or writes, as JSON has them (times are strings).
 */

export interface ResourceRequirements {
  readonly requests?: { readonly [name: string]: string };
  readonly limits?: { readonly [name: string]: string };
}

export interface Probe {
  readonly httpGet?: {
    readonly path: string;
    readonly port: number | string;
    readonly scheme?: 'HTTP' | 'HTTPS';
  };
  readonly tcpSocket?: { readonly port: number | string };
  readonly grpc?: { readonly port: number };
  readonly exec?: { readonly command: readonly string[] };
  readonly initialDelaySeconds?: number;
  readonly periodSeconds?: number;
  readonly timeoutSeconds?: number;
  readonly failureThreshold?: number;
  readonly successThreshold?: number;
}

/**
 * A Pod's reference to devices, either through an existing ResourceClaim or through a claim created
 * from a template.
 */
export interface PodResourceClaim {
  readonly name: string;
  readonly resourceClaimName?: string;
  readonly resourceClaimTemplateName?: string;
}

export interface EnvVar {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly secretKeyRef?: DataKey | undefined;
    readonly configMapKeyRef?: DataKey | undefined;
  };
}

interface DataKey {
  readonly name: string;
  readonly key: string;
  readonly optional?: boolean | undefined;
}

interface AllKeys {
  readonly name: string;
  readonly optional?: boolean | undefined;
}

interface DataFiles {
  readonly items?: readonly { readonly key: string; readonly path: string }[] | undefined;
  readonly defaultMode?: number | undefined;
  readonly optional?: boolean | undefined;
}

export interface VolumeMount {
  readonly name: string;
  readonly mountPath: string;
  readonly subPath?: string;
  readonly readOnly?: boolean;
}

export interface PodVolume {
  readonly name: string;
  readonly emptyDir?: { readonly sizeLimit?: string; readonly medium?: string | undefined };
  readonly image?: { readonly reference: string; readonly pullPolicy?: string };
  readonly hostPath?: { readonly path: string; readonly type?: string };
  readonly persistentVolumeClaim?: { readonly claimName: string; readonly readOnly?: boolean };
  readonly secret?: DataFiles & { readonly secretName: string };
  readonly configMap?: DataFiles & { readonly name: string };
  readonly projected?: {
    readonly sources?: readonly {
      readonly secret?: AllKeys;
      readonly configMap?: AllKeys;
    }[];
  };
  readonly ephemeral?: {
    /** Unvalidated user input: the API server validates it only when the Pod is created. */
    readonly volumeClaimTemplate?: { readonly spec?: { readonly storageClassName?: string } };
  };
}

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly imagePullPolicy?: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly workingDir?: string;
  readonly env?: readonly EnvVar[];
  readonly envFrom?: readonly {
    readonly prefix?: string | undefined;
    readonly secretRef?: AllKeys | undefined;
    readonly configMapRef?: AllKeys | undefined;
  }[];
  readonly ports?: readonly {
    readonly name?: string;
    readonly containerPort: number;
    readonly hostPort?: number;
    readonly hostIP?: string;
    readonly protocol?: string;
  }[];
  readonly resources?: ResourceRequirements;
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
  readonly startupProbe?: Probe;
  readonly restartPolicy?: string;
  readonly restartPolicyRules?: readonly {
    readonly action?: string;
    readonly exitCodes?: { readonly operator: string; readonly values?: readonly number[] };
  }[];
  readonly securityContext?: { readonly [field: string]: unknown };
  readonly volumeMounts?: readonly VolumeMount[];
  readonly tty?: boolean;
  readonly terminationMessagePath?: string;
  readonly terminationMessagePolicy?: 'File' | 'FallbackToLogsOnError';
  readonly lifecycle?: { readonly preStop?: { readonly sleep?: { readonly seconds: number } } };
}

export interface ContainerState {
  readonly waiting?: { readonly reason?: string; readonly message?: string };
  readonly running?: { readonly startedAt?: string };
  readonly terminated?: {
    readonly exitCode: number;
    readonly signal?: number;
    readonly reason?: string;
    readonly message?: string;
    readonly startedAt?: string;
    readonly finishedAt?: string;
  };
}

export interface ContainerStatus {
  readonly name: string;
  readonly ready?: boolean;
  readonly started?: boolean;
  readonly restartCount?: number;
  readonly state?: ContainerState;
  readonly lastState?: ContainerState;
  /** Resources that the kubelet has reserved for the container. */
  readonly allocatedResources?: { readonly [name: string]: string };
  /** The container's current resources, which differ from its spec during a resize. */
  readonly resources?: ResourceRequirements;
  /** `containerd://…`. */
  readonly containerID?: string;
  /**
   * Includes the repository and digest if the image was pulled:
   * `docker.io/library/busybox@sha256:…`.
   */
  readonly imageID?: string;
}

export interface Pod extends KubeObject {
  /** Not a field of Kubernetes: the operator's cache derives it. */
  readonly guest?: Guest | undefined;
  /** Derived too: the role that pays for a task whose recorded role excludes its namespace. */
  readonly payer?: RolePath | undefined;
  /** Derived too: the node on which this Pod of a DaemonSet or of the chart waits for room. */
  readonly awaitedNode?: string | undefined;
  /** Derived too: its resources that a node or a Quota names. Unset if that is true of all. */
  readonly countedNames?: readonly string[] | undefined;
  /** Derived too: set while quota is promised to this gated Pod of a DaemonSet. */
  readonly hasQuota?: boolean | undefined;
  /** Derived too: why reclaim may not get the room of this preemptible Pod back. */
  readonly protectedBy?: string | undefined;
  /** Derived too: the user's PodDisruptionBudget over this task, if that needs any Pods. */
  readonly budget?: { readonly name: string; readonly desiredHealthy: number } | undefined;
  readonly spec: Omit<PodRules, 'containers' | 'initContainers'> & {
    readonly nodeName?: string;
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly runtimeClassName?: string;
    readonly overhead?: { readonly [name: string]: string };
    /** Pod-level resources. */
    readonly resources?: ResourceRequirements;
    readonly restartPolicy?: string;
    readonly terminationGracePeriodSeconds?: number;
    readonly activeDeadlineSeconds?: number;
    readonly serviceAccountName?: string;
    readonly automountServiceAccountToken?: boolean;
    readonly enableServiceLinks?: boolean;
    readonly securityContext?: { readonly [field: string]: unknown };
    readonly priority?: number;
    readonly priorityClassName?: string;
    readonly preemptionPolicy?: string;
    readonly volumes?: readonly PodVolume[];
    readonly hostname?: string;
    readonly subdomain?: string;
    readonly resourceClaims?: readonly PodResourceClaim[];
    readonly hostUsers?: boolean;
    readonly shareProcessNamespace?: boolean;
    readonly readinessGates?: readonly { readonly conditionType: string }[];
    /** Set only if the API server supports groups of Pods that are scheduled together. */
    readonly schedulingGroup?: { readonly podGroupName?: string };
    readonly dnsConfig?: {
      readonly nameservers?: readonly string[];
      readonly searches?: readonly string[];
      readonly options?: readonly { readonly name: string; readonly value?: string }[];
    };
    readonly hostAliases?: readonly {
      readonly ip: string;
      readonly hostnames: readonly string[];
    }[];
    readonly imagePullSecrets?: readonly { readonly name: string }[];
    readonly schedulerName?: string;
    readonly schedulingGates?: readonly { readonly name: string }[];
  };
  readonly status?: {
    readonly phase?: 'Pending' | 'Running' | 'Succeeded' | 'Failed' | 'Unknown';
    readonly reason?: string;
    readonly message?: string;
    /** Guaranteed, Burstable or BestEffort. */
    readonly qosClass?: string;
    /**
     * The node that kube-scheduler tries first. Either kube-scheduler is preempting Pods on that
     * node, or another component set this field.
     */
    readonly nominatedNodeName?: string;
    readonly podIP?: string;
    readonly podIPs?: readonly { readonly ip: string }[];
    /** Generation of the spec that the kubelet has observed. */
    readonly observedGeneration?: number;
    readonly startTime?: string;
    /** Pod-level equivalents of the same fields in `ContainerStatus`. */
    readonly allocatedResources?: { readonly [name: string]: string };
    readonly resources?: ResourceRequirements;
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly message?: string;
      readonly lastTransitionTime?: string;
    }[];
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
  };
}

/**
 * The fields of a Kubernetes PodTemplateSpec that Mezzo reads. Real objects also have the other
 * fields.
 */
export interface PodTemplateSpec {
  readonly metadata?: {
    readonly labels?: { readonly [label: string]: string };
    readonly annotations?: { readonly [name: string]: string };
    readonly finalizers?: readonly string[];
  };
  readonly spec: Pod['spec'];
}

export interface Service extends KubeObject {
  readonly spec: {
    readonly selector?: { readonly [label: string]: string };
    readonly ports?: readonly {
      readonly name?: string;
      readonly port: number;
      readonly targetPort?: number | string;
      readonly protocol?: string;
      readonly nodePort?: number;
    }[];
    readonly type?: string;
    readonly externalName?: string;
    readonly publishNotReadyAddresses?: boolean;
    /** `None` means a headless Service: it has no address, and its name resolves to each Pod. */
    readonly clusterIP?: string;
  };
}

export interface PersistentVolumeClaim extends KubeObject {
  readonly spec: {
    readonly accessModes?: readonly string[];
    readonly volumeMode?: string;
    readonly volumeName?: string;
    readonly storageClassName?: string;
    readonly resources?: { readonly requests?: { readonly storage?: string } };
  };
  readonly status?: { readonly phase?: 'Pending' | 'Bound' | 'Lost' };
}

export interface StorageClass extends KubeObject {
  readonly provisioner?: string;
  readonly volumeBindingMode?: 'Immediate' | 'WaitForFirstConsumer';
  readonly allowedTopologies?: readonly {
    readonly matchLabelExpressions?: readonly {
      readonly key: string;
      readonly values: readonly string[];
    }[];
  }[];
}

export interface PersistentVolume extends KubeObject {
  readonly spec: {
    readonly accessModes?: readonly string[];
    readonly volumeMode?: string;
    readonly storageClassName?: string;
    readonly capacity?: { readonly storage?: string };
    readonly claimRef?: {
      readonly namespace?: string;
      readonly name?: string;
      readonly uid?: string;
    };
    readonly csi?: { readonly driver: string };
    readonly nodeAffinity?: {
      readonly required?: NodeSelector;
    };
  };
  readonly status?: {
    readonly phase?: 'Pending' | 'Available' | 'Bound' | 'Released' | 'Failed';
  };
}

/** The capabilities of the storage drivers on a node. */
export interface CsiNode extends KubeObject {
  readonly spec: {
    readonly drivers?: readonly {
      readonly name: string;
      readonly allocatable?: { readonly count?: number };
    }[];
  };
}

export interface VolumeAttachment extends KubeObject {
  readonly spec: {
    readonly attacher: string;
    readonly nodeName: string;
    readonly source?: { readonly persistentVolumeName?: string };
  };
}

interface DeviceSelector {
  readonly cel?: { readonly expression: string };
}

/** Devices of one class. */
export interface DeviceChoice {
  readonly deviceClassName: string;
  readonly selectors?: readonly DeviceSelector[];
  readonly allocationMode?: string;
  readonly tolerations?: readonly Toleration[];
  readonly count?: number;
}

export interface DeviceRequest {
  readonly exactly?: DeviceChoice & { readonly adminAccess?: boolean };
  /** Alternatives, the best first. */
  readonly firstAvailable?: readonly DeviceChoice[];
}

interface NodeSelector {
  readonly nodeSelectorTerms: readonly NodeSelectorTerm[];
}

export interface ResourceClaim extends KubeObject {
  readonly spec: { readonly devices?: { readonly requests?: readonly DeviceRequest[] } };
  readonly status?: {
    readonly allocation?: {
      readonly devices?: {
        readonly results?: readonly {
          readonly driver: string;
          readonly pool: string;
          readonly device: string;
          readonly adminAccess?: boolean;
        }[];
      };
      readonly nodeSelector?: NodeSelector;
    };
    readonly reservedFor?: readonly object[];
  };
}

export interface ResourceClaimTemplate extends KubeObject {
  readonly spec: { readonly spec: ResourceClaim['spec'] };
}

export interface DeviceClass extends KubeObject {
  readonly spec: {
    readonly selectors?: readonly DeviceSelector[];
    readonly extendedResourceName?: string;
  };
}

/** The nodes on which a device can be used. If none of these fields is set, no node can use it. */
export interface DevicePlace {
  readonly nodeName?: string;
  readonly nodeSelector?: NodeSelector;
  readonly allNodes?: boolean;
}

export interface ResourceSlice extends KubeObject {
  readonly spec: DevicePlace & {
    readonly driver: string;
    readonly pool: { readonly name: string; readonly generation: number };
    readonly perDeviceNodeSelection?: boolean;
    readonly devices?: readonly (DevicePlace & {
      readonly name: string;
      readonly allowMultipleAllocations?: boolean;
      readonly taints?: readonly DeviceTaint[];
    })[];
  };
}

export type DeviceTaint = Pick<Taint, 'key' | 'value'> & { readonly effect: string };

/** Taints the devices that match all fields of its selector. Without a selector, it taints none. */
export interface DeviceTaintRule extends KubeObject {
  readonly spec: {
    readonly deviceSelector?: { readonly [field in 'driver' | 'pool' | 'device']?: string };
    readonly taint: DeviceTaint;
  };
}

export interface DisruptionBudget extends KubeObject {
  readonly spec?: {
    readonly selector?: LabelSelector;
    readonly minAvailable?: number | string;
    readonly maxUnavailable?: string | number;
    readonly unhealthyPodEvictionPolicy?: string;
  };
  readonly status?: {
    readonly observedGeneration?: number;
    readonly disruptionsAllowed?: number;
    readonly currentHealthy?: number;
    readonly desiredHealthy?: number;
  };
}

export interface Node extends KubeObject {
  readonly spec?: { readonly unschedulable?: boolean; readonly taints?: readonly Taint[] };
  readonly status?: {
    readonly capacity?: { readonly [name: string]: string };
    readonly allocatable?: { readonly [name: string]: string };
    /**
     * Set only in the operator's cache: the node's devices by claim as resources, and the part of
     * them that Mezzo's tasks are not charged for but that is in use.
     */
    readonly devicesByClaim?: { readonly total: Resources; readonly foreign: Resources };
    /**
     * Set only in the operator's cache, while Pods of DaemonSets or of the chart may be about to be
     * created: whether the node has just become usable, the room that is held for replacements, and
     * the components of the chart whose Pod has just ended there.
     */
    readonly daemons?: {
      readonly isOpening: boolean;
      readonly held: Resources;
      readonly vacatedBy: readonly string[];
    };
    /** Set only in the operator's cache, after the kubelet has rejected Pods with devices. */
    readonly deviceFaults?: DeviceFaults;
    /** Set only in the operator's cache, unless the node is in the default pool. */
    readonly pool?: Pool;
    readonly addresses?: readonly { readonly type: string; readonly address: string }[];
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly message?: string;
      readonly lastTransitionTime?: string;
      readonly lastHeartbeatTime?: string;
    }[];
  };
}
