import { CHANGED_BY } from '../../../../common/model/labels.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { timeOf } from '../../../words/times.ts';
import { useLoaded } from '../../data/loaded.ts';
import { State } from '../../parts/mark.tsx';
import { Empty } from '../../parts/states.tsx';
import { TableHead } from '../../parts/tableHead.tsx';
import { Clock } from '../../parts/time.tsx';
import {
  type KeptRevision,
  type KeptRevisions,
  templatesPath,
} from '../../parts/yaml/keptRevision.ts';
import { inQuery, openHref } from '../../route/navigation.ts';
import { withQuery } from '../../route/route.ts';

/** Returns a link that shows a revision's changes below the table. */
const hrefOfChange = (revision: number): string =>
  `${location.pathname}${withQuery(location.search, { revision: String(revision) })}`;

function Origin({ of }: { readonly of: KeptRevision | undefined }) {
  const created = timeOf(of?.metadata.creationTimestamp);
  return (
    <>
      <td>{created === undefined ? '–' : <Clock at={created} short />}</td>
      <td class="at-600">{of?.metadata.annotations?.[CHANGED_BY] ?? '–'}</td>
    </>
  );
}

/** The revisions of a job, newest first. */
export function Revisions({ metadata, status }: ServiceJobObject) {
  const revisions = status?.revisions ?? [];
  const { uid = '', namespace = '' } = metadata;
  const kept = useLoaded<KeptRevisions>(templatesPath(uid, namespace), {
    version: revisions[0]?.revision,
  }).data?.items;
  if (revisions.length === 0)
    return <Empty title="No revision yet">The operator creates one when it sees the job.</Empty>;
  return (
    <table>
      <TableHead
        of={{ Revision: 'right', Image: '', Created: '', Author: 'at-600', Why: 'at-600', '': '' }}
      />
      <tbody>
        {revisions.map(({ revision, image, cause, good, worked, hash }) => (
          <tr
            key={revision}
            class="target"
            onClick={() => openHref(hrefOfChange(revision))}
            aria-selected={inQuery('revision') === String(revision)}
          >
            <td class="right mono">
              <a data-row title="Show changes" href={hrefOfChange(revision)}>
                {revision}
              </a>
            </td>
            <td class="mono cut">{image}</td>
            <Origin of={kept?.find((stored) => stored.revision === revision)} />
            <td class="fill muted at-600">{cause}</td>
            <td>
              {hash === status?.templateHash ? (
                <State mark="running" label="current" />
              ) : good || worked ? (
                <State mark="finished" label="worked" />
              ) : null}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
