import { currentRevision } from '../../../../common/model/update/situation.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { useKube } from '../../data/kube.ts';
import { ProgramFacts } from '../../parts/programFacts.tsx';
import { addressesOf, programOfJob, type Service } from '../../parts/programOf.ts';

/** The image and ports of a ServiceJob, and the addresses of its Service. */
export function ServiceProgram({ job }: { readonly job: ServiceJobObject }) {
  const { namespace, name, uid } = job.metadata;
  const path = `api/v1/namespaces/${namespace}/services/${name}`;
  const { data } = useKube<Service>(job.spec.discovery?.enabled ? path : undefined, {
    everyMs: 15_000,
  });
  const isOwn = data?.metadata.ownerReferences?.some((owner) => owner.uid === uid);
  const { images, ports } = programOfJob(job.spec);
  // After a rollback, the job does not run the image in its spec.
  const image = currentRevision(job)?.image;
  return (
    <ProgramFacts
      images={!image || images.includes(image) ? images : [image]}
      ports={ports}
      addresses={data && isOwn ? addressesOf(data) : []}
    />
  );
}
