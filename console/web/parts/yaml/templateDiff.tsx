import { useLoaded } from '../../data/loaded.ts';
import { Answer, Loading } from '../states.tsx';
import { Diff } from './diff.tsx';
import { type KeptRevisions, templatesPath } from './keptRevision.ts';
import { aroundChanges, lineDiff } from './lineDiff.ts';
import { useYaml } from './yamlView.tsx';

/** The changed lines between two templates. */
export function TemplateDiff(props: { readonly before: object; readonly after: object }) {
  const yaml = useYaml();
  if (yaml === undefined) return <Loading />;
  const [before = [], after = []] = [props.before, props.after].map((data) =>
    yaml.toYaml(data).split('\n'),
  );
  return <Diff lines={aroundChanges(lineDiff(before, after))} />;
}

/** Shows the difference between a revision of a job and another revision, or a template. */
export function RevisionDiff(props: {
  readonly uid: string;
  readonly namespace: string;
  readonly before: number;
  readonly after: number | object;
}) {
  const { uid, namespace, before, after } = props;
  const answer = useLoaded<KeptRevisions>(templatesPath(uid, namespace));
  return (
    <Answer of={answer} what="Reading the templates">
      {({ items }) => {
        const dataOf = (revision: number): object | undefined =>
          items.find((stored) => stored.revision === revision)?.data;
        const former = dataOf(before);
        const next = typeof after === 'number' ? dataOf(after) : after;
        return former === undefined || next === undefined ? (
          <p class="muted">
            The templates cannot be compared: Mezzo stores templates for only ten revisions.
          </p>
        ) : (
          <TemplateDiff before={former} after={next} />
        );
      }}
    </Answer>
  );
}
