import { GUEST_SETTING } from '../../../../common/model/guest.ts';
import { decideUnheeded, type Place } from '../../../../common/schema/decideUnheeded.ts';
import { settingOf } from '../../../../common/schema/guestTier.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../../../common/schema/kueue/writtenWork.ts';
import type { Condition, KubeObject } from '../../objects.ts';
import { emptyOwnerOf, type ReplicaOwner } from '../emptyOwner.ts';
import type { Template } from '../facts.ts';
import { titleOf } from '../podFact.ts';
import type { PlaceOf } from '../tenants.ts';
import { kindOf, type List } from './lister.ts';

interface WithTemplate {
  readonly template?: Pod;
}

export interface TemplateOwner extends KubeObject {
  readonly spec: WithTemplate & { readonly jobTemplate?: { readonly spec: WithTemplate } };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

const GROUPS = {
  Deployment: 'apps',
  StatefulSet: 'apps',
  DaemonSet: 'apps',
  CronJob: 'batch',
  Job: 'batch',
};

export function templateOf(
  kind: string,
  { metadata, spec }: TemplateOwner,
  place: Place = {},
): Template | undefined {
  const { name, namespace = '', deletionTimestamp } = metadata;
  const { template } = spec.jobTemplate?.spec ?? spec;
  if (template === undefined || deletionTimestamp !== undefined) return undefined;
  const ownerReferences = [{ apiVersion: '', kind, name, uid: '' }];
  const pod = { ...template, metadata: { ...template.metadata, namespace, ownerReferences } };
  return {
    title: titleOf(namespace, { kind, name }),
    namespace,
    role: settingOf(pod, GUEST_SETTING.role),
    unheeded: decideUnheeded({ ...place, owner: { kind, metadata, spec } }),
  };
}

/** A Job matters only while it runs, and only if it has a setting without effect. */
function jobTemplateOf(job: TemplateOwner, place: Place): Template | undefined {
  const template = hasEnded(job) ? undefined : templateOf('Job', job, place);
  return template?.unheeded?.length ? template : undefined;
}

/** Reads the owners that may have no Pod at present, and create one later. */
export function readOwners(list: List, places: Promise<PlaceOf>) {
  async function read<R>(
    kind: keyof typeof GROUPS,
    reduce: (owner: TemplateOwner & ReplicaOwner, place: Place) => R | undefined,
  ) {
    const placeOf = await places;
    const ref = kindOf(GROUPS[kind], `${kind.toLowerCase()}s`);
    return await list<TemplateOwner & ReplicaOwner, R>(ref, {}, (owner) =>
      reduce(owner, placeOf(owner)),
    );
  }
  const replicated = all(
    (['Deployment', 'StatefulSet'] as const).map((kind) =>
      read(kind, (owner, place) => ({
        template: templateOf(kind, owner, place),
        empty: emptyOwnerOf(kind, owner),
      })),
    ),
  );
  return {
    emptyOwners: replicated.then((owners) => owners.flatMap(({ empty }) => empty ?? [])),
    templates: all<Template>([
      replicated.then((owners) => owners.flatMap(({ template }) => template ?? [])),
      ...(['DaemonSet', 'CronJob'] as const).map((kind) =>
        read(kind, (owner, place) => templateOf(kind, owner, place)),
      ),
      read('Job', jobTemplateOf),
    ]),
  };
}

const all = async <T>(lists: readonly Promise<readonly T[]>[]): Promise<readonly T[]> =>
  (await Promise.all(lists)).flat();
