import type { StoredWaitCauses } from '../../common/model/causes/storedWaitCause.ts';
import type { TriggerSpec } from '../../common/model/cronTrigger.ts';
import type { RefusedTasks } from '../../common/model/refusedTasks.ts';
import type { Revision } from '../../common/model/revisions.ts';
import type { DeclaredParameter, ParameterValue } from '../../common/model/runParameters.ts';
import type { UpdatedJob, UpdateEvent } from '../../common/model/update/situation.ts';
import type { ContainerState } from '../../common/schema/kubeObjects.ts';
import type { Eviction } from './job/lastEviction.ts';

/** Kubernetes object types, limited to the fields that the CLI reads. */

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

export interface KubeObject {
  readonly apiVersion?: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly generation?: number;
    readonly creationTimestamp?: string;
    readonly deletionTimestamp?: string;
    readonly labels?: { readonly [name: string]: string };
    readonly annotations?: { readonly [name: string]: string };
  };
}

type Amounts = { readonly [resource: string]: string };

export interface UpdateStatus {
  readonly state: string;
  readonly revision?: number;
  readonly updatedInstances: number;
  /** Instances that failed, as ranges. */
  readonly failed?: string;
  readonly approval?: string;
  readonly asks?: string;
  readonly failedAt?: string;
  readonly finishedAt?: string;
  readonly message?: string;
  readonly events?: readonly UpdateEvent[];
}

export interface TemplateContainer {
  readonly name: string;
  readonly image: string;
  readonly resources?: object;
}

/** A ServiceJob or an AdhocJob. */
export interface JobObject extends KubeObject {
  readonly spec: {
    readonly role: string;
    readonly tier?: string;
    readonly instances?: number;
    readonly perAgent?: boolean;
    readonly constraints?: object;
    readonly priority?: number;
    readonly template?: { readonly image?: string; readonly resources?: object };
    readonly podTemplate?: {
      readonly spec?: {
        readonly nodeSelector?: object;
        readonly affinity?: object;
        readonly tolerations?: object;
        readonly containers?: readonly TemplateContainer[];
        /** Rendered charts may contain null. */
        readonly initContainers?: readonly TemplateContainer[] | null;
      };
    };
    readonly update?: UpdatedJob['spec']['update'];
  };
  readonly status?: {
    readonly observedGeneration?: number;
    /** The job's instance numbers, as ranges: `0-3,5`. */
    readonly numbers?: string;
    readonly conditions?: readonly Condition[];
    readonly counts?: {
      readonly desired?: number;
      readonly running?: number;
      readonly pending?: number;
    };
    readonly pending?: {
      readonly instances: number;
      readonly summary: string;
      readonly causes?: StoredWaitCauses;
      readonly position?: number;
    };
    readonly preempted?: readonly Eviction[];
    readonly templateHash?: string;
    readonly revisions?: readonly Revision[];
    readonly update?: UpdateStatus;
    readonly recentFailures?: readonly {
      readonly pod: string;
      readonly at: string;
      readonly message: string;
      readonly lastWords?: string;
    }[];
  };
}

export interface CronObject extends KubeObject {
  readonly spec: TriggerSpec & {
    readonly parameters?: readonly DeclaredParameter[];
    readonly timeZone?: string;
    readonly suspend?: boolean;
    readonly collisionPolicy?: string;
    readonly jobTemplate: {
      readonly labels?: Amounts;
      readonly spec: Partial<JobObject['spec']> & {
        readonly parameters?: readonly ParameterValue[];
        readonly ttlSecondsAfterFinished?: number;
      };
    };
  };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly nextScheduleTime?: string;
    readonly lastScheduleTime?: string;
    readonly lastRunTime?: string;
    readonly active?: readonly string[];
    readonly activeCount?: number;
    readonly skipped?: number;
    readonly lastSkip?: { readonly at: string; readonly cause: string };
  };
}

export interface RoleObject extends KubeObject {
  readonly spec: { readonly path: string; readonly weight?: number };
  readonly status?: {
    readonly dominantShare?: string;
    readonly entitlement?: Amounts;
    readonly borrowed?: Amounts;
    readonly revocable?: Amounts;
    readonly allocated?: Amounts;
    readonly used?: Amounts;
    readonly unmeasured?: Amounts;
    readonly limit?: Amounts;
    readonly tasks?: number;
    readonly pools?: readonly RoleInPool[];
    readonly pastUse?: readonly Readonly<Record<'name' | 'used' | 'due' | 'factor', string>>[];
  };
}

interface RoleInPool {
  readonly name: string;
  readonly dominantShare: string;
  readonly allocated: Amounts;
  readonly entitlement?: Amounts;
  readonly borrowed?: Amounts;
  readonly guaranteed: Amounts;
  readonly limit: Amounts;
}

interface QuotaAmounts {
  readonly guarantees?: Amounts;
  readonly limits?: Amounts;
}

export interface QuotaObject extends KubeObject {
  readonly spec: {
    readonly role: string;
    readonly guarantees?: Amounts;
    readonly limits?: Amounts;
  };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly consumed?: Amounts;
    readonly roles?: readonly { readonly path: string }[];
    readonly inEffect?: QuotaAmounts & {
      readonly pools?: readonly (QuotaAmounts & { readonly name: string })[];
    };
    readonly pools?: readonly { readonly name: string; readonly consumed: Amounts }[];
  };
}

export interface AgentObject extends KubeObject {
  readonly spec?: { readonly freeze?: boolean };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly pool?: string;
    readonly capacity?: Amounts;
    readonly foreign?: Amounts;
    readonly allocated?: Amounts;
    readonly offered?: Amounts;
    readonly tasks?: number;
  };
}

export interface WindowObject extends KubeObject {
  readonly spec: { readonly agents?: readonly string[]; readonly mode?: string };
  readonly status?: {
    readonly phase?: string;
    readonly conditions?: readonly Condition[];
    /** Agents listed by name or matched by the window's selector. */
    readonly agents?: readonly { readonly name: string }[];
  };
}

export interface FrameworkObject extends KubeObject {
  readonly spec: {
    readonly roles?: readonly string[];
    readonly frameworkId?: string;
    /** Name that the framework reported for itself. */
    readonly frameworkName?: string;
  };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly connected?: boolean;
    readonly refusedTasks?: readonly RefusedTasks[];
    /** The framework was torn down and cannot subscribe again. */
    readonly completed?: boolean;
    readonly offers?: { readonly outstanding: number };
    readonly tasks?: { readonly [state: string]: number };
    readonly allocated?: Amounts;
  };
}

export interface ContainerObject {
  readonly name: string;
  readonly restartCount: number;
  readonly state?: ContainerState;
  readonly lastState?: ContainerState;
}

export interface PodObject extends KubeObject {
  readonly spec: { readonly nodeName?: string; readonly containers?: readonly TemplateContainer[] };
  readonly status?: {
    readonly phase?: string;
    readonly reason?: string;
    readonly startTime?: string;
    readonly podIP?: string;
    readonly initContainerStatuses?: readonly ContainerObject[];
    readonly containerStatuses?: readonly ContainerObject[];
  };
}
