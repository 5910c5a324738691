/** How the instances of a version behave. `kubelets.ts` has the timing of those that start. */
export type Behaviour =
  | 'good'
  | 'crashesEarly'
  | 'crashesLate'
  | 'flaps'
  | 'neverReady'
  | 'killsNodes'
  | 'invalid'
  | 'tooBig';

/** One template of the job. Its image identifies it. */
export interface Version {
  readonly image: string;
  readonly behaviour: Behaviour;
  readonly ports: { readonly [name: string]: number };
  readonly usesSecret: boolean;
}

/** The settings of the job that stay the same throughout a story. */
export interface Settings {
  readonly form: 'template' | 'podTemplate';
  readonly hasDiscovery: boolean;
  /** True if a `podTemplate` has a readiness gate. */
  readonly hasGate?: boolean;
  readonly minAvailable?: number;
  readonly update: {
    readonly batchSize: number;
    readonly watchSeconds: number;
    readonly maxSurge?: number;
    readonly waitForBatch?: boolean;
    readonly followConfig?: boolean;
    readonly rollbackOnFailure?: boolean;
    readonly maxPerInstanceFailures?: number;
    readonly steps?: readonly { readonly instances: number | string; readonly approval: boolean }[];
  };
}

/** An action that does not apply when its turn comes, such as `abort` at rest, is skipped. */
export type Action =
  | { readonly kind: 'apply'; readonly version: Version }
  | { readonly kind: 'rollBack'; readonly restarts: boolean }
  | { readonly kind: 'scale'; readonly instances: number }
  /** `pick` selects among the Pods that exist at the time. */
  | { readonly kind: 'losePod' | 'loseNode'; readonly pick: number }
  /** Excludes the node of the picked Pod, or a node that does not exist, or removes the constraint. */
  | { readonly kind: 'constrain'; readonly excludes: number | 'unused' | 'nothing' }
  | { readonly kind: 'killOperator'; readonly afterWrites: number }
  | {
      readonly kind:
        | 'undoRollback'
        | 'restart'
        | 'pause'
        | 'resume'
        | 'approve'
        | 'abort'
        | 'rotateSecret';
    };

export interface Step {
  /** How long the owner waits before the action: milliseconds, or until the job is at rest. */
  readonly after: number | 'rest';
  readonly action: Action;
}

export interface Story {
  readonly settings: Settings;
  readonly instances: number;
  readonly first: Version;
  readonly steps: readonly Step[];
  readonly badDay?: BadDay;
}

/**
 * A last change to a healthy job, and the troubles that meet it. The owner then asks for nothing
 * else, so the oracles can demand more: see `judgeBadDay.ts`.
 */
export interface BadDay {
  /** A good version, which is rolled out first unless the job is healthy. */
  readonly repair: Version;
  readonly steps: readonly Step[];
}

export const allSteps = ({ steps, badDay }: Story): readonly Step[] => [
  ...steps,
  ...(badDay?.steps ?? []),
];

export const JOB = { name: 'shop', namespace: 'apps' } as const;
export const SECRET = { name: 'db', namespace: 'apps' } as const;

export const DEADLINE_SECONDS = 30;
const MAX_WAIT_SECONDS = 20;

/** The manifest's spec for one version. */
export function specOf(settings: Settings, version: Version, instances: number): object {
  const { minAvailable, hasDiscovery, update } = settings;
  return {
    role: 'eng',
    instances,
    ...templateOf(settings, version),
    ...(minAvailable !== undefined && { sla: { minAvailable } }),
    ...(hasDiscovery && { discovery: { enabled: true } }),
    update: {
      ...update,
      progressDeadlineSeconds: DEADLINE_SECONDS,
      maxWaitSeconds: MAX_WAIT_SECONDS,
    },
  };
}

/** The template of a version. Every version sets the same fields, so a merge replaces them all. */
export function templateOf({ form, hasGate }: Settings, version: Version): object {
  const cpu = version.behaviour === 'tooBig' ? '64' : '1';
  const common = {
    image: version.image,
    ports: Object.entries(version.ports).map(([name, containerPort]) => ({ name, containerPort })),
    envFrom: version.usesSecret ? [{ secretRef: { name: SECRET.name } }] : [],
  };
  if (form === 'template')
    return { template: { ...common, resources: { cpus: cpu, mem: '64Mi' } } };
  const container = { name: 'web', ...common, resources: { requests: { cpu, memory: '64Mi' } } };
  const gates = hasGate && { readinessGates: [{ conditionType: 'example.com/target-health' }] };
  return { podTemplate: { spec: { containers: [container], ...gates } } };
}
