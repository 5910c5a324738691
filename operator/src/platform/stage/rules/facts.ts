import type { KubeObject } from '../../../../../common/ports/kubeApi.ts';
import type { Service } from '../../../../../common/schema/kubeObjects.ts';
import {
  type AdhocJobObject,
  API_VERSION,
  type CronJobObject,
  type ServiceJobObject,
  STAGES,
  type StageObject,
} from '../../../../../common/schema/mezzoKinds.ts';
import type { Tenancy } from '../../../../../common/schema/roleAccess.ts';
import type { Lineage } from './lineage.ts';

/** Everything that the decisions about one stage depend on. */
export interface StageFacts extends Lineage {
  readonly stage: StageObject;
  readonly namespace: KubeObject | undefined;
  readonly tenancy: Tenancy;
  /** The Services in the namespace of the direct base, with its aliases. */
  readonly baseServices: readonly Service[];
  readonly services: readonly Service[];
  readonly serviceJobs: readonly ServiceJobObject[];
  readonly adhocJobs: readonly AdhocJobObject[];
  readonly cronJobs: readonly CronJobObject[];
  readonly nowMs: number;
}

export const nameOf = ({ metadata }: KubeObject): string => metadata.name;

/** The chart's policy `stage-marks` keeps users from putting such a reference on a namespace. */
export const isOwnedBy = ({ metadata }: KubeObject, stage: StageObject): boolean =>
  metadata.ownerReferences?.some(
    ({ apiVersion, kind, uid }) =>
      apiVersion === API_VERSION && kind === STAGES.kind && uid === stage.metadata.uid,
  ) === true;

/** True if the operator created the object for the stage of its namespace, or for a predecessor. */
export const isKeptByStage = ({ metadata }: KubeObject): boolean =>
  metadata.ownerReferences?.some(
    ({ kind, name, controller }) =>
      kind === STAGES.kind && name === metadata.namespace && controller,
  ) === true;

export const isAlias = (service: Service): boolean =>
  service.spec.type === 'ExternalName' && isKeptByStage(service);
