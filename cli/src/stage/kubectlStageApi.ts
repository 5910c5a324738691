import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Manifest, StageApi, StageKind } from '../../../common/model/stages/types.ts';
import type { Cluster } from '../cluster.ts';

const POLL_MS = 500;

export const RESOURCES = {
  Stage: 'stages.mezzo.dev',
  ServiceJob: 'servicejobs.mezzo.dev',
  CronJob: 'cronjobs.mezzo.dev',
  AdhocJob: 'adhocjobs.mezzo.dev',
  Service: 'services',
  ServiceAccount: 'serviceaccounts',
  ConfigMap: 'configmaps',
  Secret: 'secrets',
} as const satisfies Record<StageKind, string>;

/** Polls until `untilMs`. */
export const kubectlStageApi = (cluster: Cluster, untilMs = 0): StageApi => ({
  find: async ({ kind, namespace, name }) =>
    (await cluster.in(namespace).find<Manifest>(`${RESOURCES[kind]}/${name}`))[0],
  list: (kinds, namespace) =>
    cluster.in(namespace).list<Manifest>(kinds.map((kind) => RESOURCES[kind]).join(',')),
  async create(object) {
    try {
      await cluster.in(object.metadata.namespace).create(object);
      return true;
    } catch (error) {
      const message = errorMessage(error).replace('error when creating "STDIN": ', '');
      if (/^\S+ "[^"]+" already exists$/m.test(message)) return false;
      throw new Error(message, { cause: error });
    }
  },
  patch: ({ kind, namespace, name }, patch) =>
    cluster.in(namespace).patch(RESOURCES[kind], name, patch),
  pause: () => sleep(POLL_MS, Date.now() < untilMs),
});
