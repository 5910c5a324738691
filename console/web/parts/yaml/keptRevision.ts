import { LABEL } from '../../../../common/model/labels.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { KUBE_PREFIX } from '../../../wire.ts';

/** A ControllerRevision, in which the operator stores a template of a job. */
export interface KeptRevision extends KubeObject {
  readonly revision: number;
  readonly data?: object;
}

export interface KeptRevisions {
  readonly items: readonly KeptRevision[];
}

/** Returns the API path that lists the stored templates of a job. */
export const templatesPath = (uid: string, namespace: string): string =>
  `${KUBE_PREFIX}apis/apps/v1/namespaces/${namespace}/controllerrevisions?labelSelector=${encodeURIComponent(`${LABEL.jobUid}=${uid}`)}`;
