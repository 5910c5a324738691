import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { useLoaded } from '../../data/loaded.ts';
import { Block } from '../../parts/layout.tsx';
import { Answer, Empty } from '../../parts/states.tsx';
import { type KeptRevisions, templatesPath } from '../../parts/yaml/keptRevision.ts';
import { TemplateDiff } from '../../parts/yaml/templateDiff.tsx';
import { inQuery } from '../../route/navigation.ts';
import { type NoComparison, revisionPair } from './revisionPair.ts';

const NO_COMPARISON: { readonly [Why in NoComparison]: readonly [title: string, more: string] } = {
  first: ['This is the first revision', 'There was no template before.'],
  forgotten: [
    'The templates were deleted',
    'Mezzo keeps the templates of the last ten revisions, and of any revision that instances still run.',
  ],
  config: [
    'Its template is the same as in the previous revision',
    'A ConfigMap or Secret that it names has changed.',
  ],
};

function Change({ kept, revision }: { readonly kept: KeptRevisions; readonly revision: number }) {
  const pair = revisionPair(kept.items, revision);
  if (typeof pair === 'string') {
    const [title, more] = NO_COMPARISON[pair];
    return <Empty title={title}>{more}</Empty>;
  }
  const [before, after] = pair;
  return <TemplateDiff before={before} after={after} />;
}

/** Shows the changes of the revision selected in the URL. Renders nothing if none is selected. */
export function RevisionChange({ job }: { readonly job: ServiceJobObject }) {
  const { uid = '', namespace = '' } = job.metadata;
  const chosen = inQuery('revision');
  const path = chosen === '' ? undefined : templatesPath(uid, namespace);
  const answer = useLoaded<KeptRevisions>(path, { version: chosen });
  return chosen === '' ? null : (
    <Block title={`What revision ${chosen} changed`}>
      <Answer of={answer} what="Reading the templates">
        {(kept) => <Change kept={kept} revision={Number(chosen)} />}
      </Answer>
    </Block>
  );
}
