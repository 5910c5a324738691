import { isPodSetKey } from '../../../../common/model/guest.ts';
import { isOwnerKey } from '../../../../common/model/ownerKey.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { CronJobObject, ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Kind } from '../../data/kinds.ts';
import { useObject } from '../../data/kube.ts';
import { useRows } from '../../data/live.ts';
import { Answer, Empty, isNotFound } from '../../parts/states.tsx';
import { hrefOf, type PageProps } from '../../route/route.ts';
import { AdhocJobView } from './adhocJobView.tsx';
import { CronJobView } from './cronJobView.tsx';
import { OwnerPage } from './ownerPage.tsx';
import { ServiceJobView } from './serviceJobView.tsx';

type JobKind = Extract<Kind, 'ServiceJob' | 'AdhocJob' | 'CronJob'>;
const KINDS: readonly string[] = ['ServiceJob', 'AdhocJob', 'CronJob'] satisfies readonly JobKind[];

const Missing = ({ name, namespace }: { readonly name: string; readonly namespace: string }) => (
  <Empty isPage title={`There is no job ${name} in ${namespace}`}>
    It may have been deleted.{' '}
    <a class="link" href={hrefOf('activity', { about: `${namespace}/${name}` })}>
      View activity
    </a>
  </Empty>
);

const Deleting = ({ name }: { readonly name: string }) => (
  <Empty isPage title={`${name} is being deleted`}>
    It disappears when its tasks have stopped and its finalizers are removed.{' '}
    <a class="link" href={hrefOf('jobs')}>
      View jobs
    </a>
  </Empty>
);

export function JobPage({ params }: PageProps) {
  const { kind = '', namespace = '', name = '' } = params;
  const key = `${kind}/${namespace}/${name}`;
  return isOwnerKey(key) || isPodSetKey(key) ? (
    <OwnerPage job={key} />
  ) : (
    <OwnJobPage params={params} />
  );
}

function OwnJobPage({ params }: Pick<PageProps, 'params'>) {
  const { kind = '', namespace = '', name = '' } = params;
  const key = `${kind}/${namespace}/${name}`;
  const row = useRows('jobs')?.get(key);
  const place = KINDS.includes(kind) ? { kind: kind as JobKind, namespace, name } : undefined;
  const answer = useObject<ServiceJobObject>(place, { version: row?.version });
  const missing = <Missing name={name} namespace={namespace} />;
  // A deleted job has no page: its buttons would act on nothing.
  if (place === undefined || isNotFound(answer)) return missing;
  return (
    <Answer of={answer} title={name} what="Reading the job">
      {(object) => {
        if (object.metadata.deletionTimestamp !== undefined) return <Deleting name={name} />;
        if (kind === 'CronJob')
          return <CronJobView job={key} object={object as KubeObject as CronJobObject} row={row} />;
        if (kind === 'AdhocJob') return <AdhocJobView job={key} object={object} row={row} />;
        return <ServiceJobView job={key} object={object} row={row} />;
      }}
    </Answer>
  );
}
