import type { z } from 'zod';
import type { KubeObject, ResourceRef } from '../ports/kubeApi.ts';
import { GROUP, VERSION } from './apiGroup.ts';
import type { AdhocJob } from './crd/adhocJob.ts';
import type { Agent } from './crd/agent.ts';
import type { CronJob } from './crd/cronJob.ts';
import type { Framework } from './crd/framework.ts';
import type { MaintenanceWindow } from './crd/maintenanceWindow.ts';
import type { PodSet } from './crd/podSet.ts';
import type { Pool } from './crd/pool.ts';
import type { Quota } from './crd/quota.ts';
import type { Reservation } from './crd/reservation.ts';
import type { Role } from './crd/role.ts';
import type { ServiceJob } from './crd/serviceJob.ts';
import type { Stage } from './crd/stage.ts';

export { API_VERSION, GROUP, VERSION } from './apiGroup.ts';

// The annotation lets a bundle leave out the kinds that its program does not use.
/* @__NO_SIDE_EFFECTS__ */
const mezzo = (plural: string, kind: string, namespaced: boolean): ResourceRef => ({
  group: GROUP,
  version: VERSION,
  plural,
  kind,
  namespaced,
});

export const ROLES = mezzo('roles', 'Role', false);
export const QUOTAS = mezzo('quotas', 'Quota', false);
export const POOLS = mezzo('pools', 'Pool', false);
export const RESERVATIONS = mezzo('reservations', 'Reservation', false);
export const SERVICE_JOBS = mezzo('servicejobs', 'ServiceJob', true);
export const CRON_JOBS = mezzo('cronjobs', 'CronJob', true);
export const ADHOC_JOBS = mezzo('adhocjobs', 'AdhocJob', true);
export const FRAMEWORKS = mezzo('frameworks', 'Framework', true);
export const AGENTS = mezzo('agents', 'Agent', false);
export const MAINTENANCE_WINDOWS = mezzo('maintenancewindows', 'MaintenanceWindow', false);
export const POD_SETS = mezzo('podsets', 'PodSet', true);
export const STAGES = mezzo('stages', 'Stage', false);

export type RoleObject = KubeObject & z.infer<typeof Role>;
export type QuotaObject = KubeObject & z.infer<typeof Quota>;
export type PoolObject = KubeObject & z.infer<typeof Pool>;
export type ReservationObject = KubeObject & z.infer<typeof Reservation>;
export type ServiceJobObject = KubeObject & z.infer<typeof ServiceJob>;
export type CronJobObject = KubeObject & z.infer<typeof CronJob>;
export type AdhocJobObject = KubeObject & z.infer<typeof AdhocJob>;
export type FrameworkObject = KubeObject & z.infer<typeof Framework>;
export type AgentObject = KubeObject & z.infer<typeof Agent>;
export type MaintenanceWindowObject = KubeObject & z.infer<typeof MaintenanceWindow>;
export type PodSetObject = KubeObject & z.infer<typeof PodSet>;
export type StageObject = KubeObject & z.infer<typeof Stage>;

export const frameworkIdOf = (object: FrameworkObject): string | undefined =>
  object.status?.id ?? object.spec.frameworkId;

/** A job that runs tasks itself. A CronJob creates AdhocJobs instead. */
export type JobObject = ServiceJobObject | AdhocJobObject;
