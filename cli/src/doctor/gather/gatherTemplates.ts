import { GUEST_SETTING } from '../../../../common/model/guest.ts';
import { settingOf } from '../../../../common/schema/guestTier.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { KubeObject } from '../../objects.ts';
import type { Template } from '../facts.ts';
import { titleOf } from '../podFact.ts';
import { kindOf, type List } from './lister.ts';

interface WithTemplate {
  readonly template?: Pod;
}

export interface TemplateOwner extends KubeObject {
  readonly spec: WithTemplate & { readonly jobTemplate?: { readonly spec: WithTemplate } };
}

const GROUPS = { Deployment: 'apps', StatefulSet: 'apps', DaemonSet: 'apps', CronJob: 'batch' };

export function templateOf(kind: string, { metadata, spec }: TemplateOwner): Template | undefined {
  const { name, namespace = '', deletionTimestamp } = metadata;
  const { template } = spec.jobTemplate?.spec ?? spec;
  if (template === undefined || deletionTimestamp !== undefined) return undefined;
  const pod = { ...template, metadata: { ...template.metadata, namespace } };
  return {
    title: titleOf(namespace, { kind, name }),
    namespace,
    role: settingOf(pod, GUEST_SETTING.role),
  };
}

/** Reads the owners that may have no Pod at present, and create one later. */
export async function gatherTemplates(list: List): Promise<readonly Template[]> {
  const lists = Object.entries(GROUPS).map(([kind, group]) =>
    list(kindOf(group, `${kind.toLowerCase()}s`), {}, (owner: TemplateOwner) =>
      templateOf(kind, owner),
    ),
  );
  return (await Promise.all(lists)).flat();
}
