/** The fields that copying a job reads. All other fields are copied unchanged. */

export type Texts = { readonly [name: string]: string };

export interface Source {
  readonly name?: string;
  readonly secretName?: string;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[];
  readonly optional?: boolean;
}

export interface Container {
  readonly name?: string;
  readonly image?: string;
  readonly ports?: readonly { readonly hostPort?: number; readonly hostIP?: string }[];
  readonly env?: readonly {
    readonly valueFrom?: { readonly configMapKeyRef?: Source; readonly secretKeyRef?: Source };
  }[];
  readonly envFrom?: readonly { readonly configMapRef?: Source; readonly secretRef?: Source }[];
}

interface Files {
  readonly configMap?: Source;
  readonly secret?: Source;
}

/** A Pod spec, or the short template, which is its own only container. */
export interface PodFields extends Container {
  readonly containers?: readonly Container[];
  readonly initContainers?: readonly Container[];
  readonly volumes?: readonly (Files & {
    readonly projected?: { readonly sources?: readonly Files[] };
    readonly persistentVolumeClaim?: { readonly claimName: string };
  })[];
  readonly imagePullSecrets?: readonly Source[];
  readonly serviceAccountName?: string;
  readonly resourceClaims?: readonly object[];
  readonly labels?: Texts;
}

/** The spec of any kind of job. */
export interface JobSpec {
  readonly [field: string]: unknown;
  readonly template?: PodFields;
  readonly podTemplate?: {
    readonly metadata?: { readonly labels?: Texts };
    readonly spec: PodFields;
  };
  readonly jobTemplate?: { readonly spec: JobSpec };
  readonly after?: readonly { readonly job: string; readonly kind?: string }[];
  readonly gang?: { readonly minCount: number };
  readonly discovery?: {
    readonly type?: string;
    readonly annotations?: Texts;
    readonly ports?: readonly object[];
  };
  readonly volumeClaimTemplates?: readonly { readonly spec: object }[];
}

export const JOB_KINDS = ['ServiceJob', 'CronJob', 'AdhocJob'] as const;

export type StageKind =
  | (typeof JOB_KINDS)[number]
  | 'Stage'
  | 'Service'
  | 'ServiceAccount'
  | 'ConfigMap'
  | 'Secret';

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: StageKind;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly generation?: number;
    readonly resourceVersion?: string;
    readonly ownerReferences?: readonly { readonly kind: string; readonly controller?: boolean }[];
  };
}

interface Status {
  readonly observedGeneration?: number;
  readonly conditions?: readonly {
    readonly type: string;
    readonly status: string;
    readonly reason: string;
    readonly message: string;
  }[];
}

export interface JobManifest extends Manifest {
  readonly spec: JobSpec;
  readonly status?: Status;
}

export interface ServiceManifest extends Manifest {
  readonly spec: {
    readonly selector?: Texts;
    readonly ports?: readonly object[];
    readonly clusterIP?: string;
    readonly publishNotReadyAddresses?: boolean;
    readonly sessionAffinity?: string;
  };
}

export interface StageManifest extends Manifest {
  readonly spec: {
    readonly base?: string | undefined;
    readonly owner?: string | undefined;
    readonly role?: string | undefined;
    readonly defaultRole?: string | undefined;
    readonly expiresAt?: string | undefined;
    readonly parameters?: Texts | undefined;
    readonly overrides?: readonly string[] | undefined;
  };
  readonly status?: Status & {
    readonly provisioned?: boolean;
    readonly services?: number;
    readonly overridden?: readonly string[];
    readonly dependants?: readonly string[];
  };
}

export interface Place {
  readonly kind: StageKind;
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** The API server, called with the user's credentials. */
export interface StageApi {
  /** Returns undefined if the object does not exist. */
  find(place: Place): Promise<Manifest | undefined>;
  list(kinds: readonly StageKind[], namespace: string): Promise<readonly Manifest[]>;
  /** Returns false if the object exists already. */
  create(object: Manifest): Promise<boolean>;
  /** Sends a merge patch. */
  patch(place: Place, patch: object): Promise<unknown>;
  /** Waits before the next poll. Returns false once the caller's time is up. */
  pause(): Promise<boolean>;
}
