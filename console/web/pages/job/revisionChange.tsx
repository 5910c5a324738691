import { currentRevision } from '../../../../common/model/update/situation.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { ActionButtons } from '../../actions/actionButton.tsx';
import type { Action } from '../../actions/plan.ts';
import { useLoaded } from '../../data/loaded.ts';
import { Block } from '../../parts/layout.tsx';
import { Answer, Empty } from '../../parts/states.tsx';
import { type KeptRevisions, templatesPath } from '../../parts/yaml/keptRevision.ts';
import { RevisionDiff, TemplateDiff } from '../../parts/yaml/templateDiff.tsx';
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

/** Compares the revision selected in the URL with the current one, and with the one before it. */
export function RevisionChange(props: {
  readonly job: ServiceJobObject;
  readonly actions: readonly Action[];
}) {
  const { uid = '', namespace = '' } = props.job.metadata;
  const chosen = inQuery('revision');
  const path = chosen === '' ? undefined : templatesPath(uid, namespace);
  const answer = useLoaded<KeptRevisions>(path, { version: chosen });
  const after = Number(chosen);
  const before = currentRevision(props.job)?.revision ?? after;
  return chosen === '' ? null : (
    <>
      {before === after ? null : (
        <Block key={before} title={`From the current revision ${before} to ${after}`}>
          <RevisionDiff {...{ uid, namespace, before, after }} />
          <div class="actions" key={after}>
            <ActionButtons of={props.actions.filter(({ name }) => name === 'rollback')} />
          </div>
        </Block>
      )}
      <Block title={`What revision ${chosen} changed`}>
        <Answer of={answer} what="Reading the templates">
          {(kept) => <Change kept={kept} revision={after} />}
        </Answer>
      </Block>
    </>
  );
}
