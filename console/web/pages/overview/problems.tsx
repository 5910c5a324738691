import { useState } from 'preact/hooks';
import type { Overview, Problem } from '../../../wire.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { State } from '../../parts/mark.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';

/** The number of problems that are shown at first. */
const FIRST = 8;

const hrefOfLink = (path: string): string => {
  const [page = '', query] = path.split('?');
  return `${hrefOf(page)}${query === undefined ? '' : `?${query}`}`;
};

const ProblemRow = ({ problem }: { readonly problem: Problem }) => (
  <li>
    <a data-row href={hrefOfLink(problem.link.path)}>
      <span class="what">
        <State mark={problem.mark} label={problem.title} />
      </span>
      <span class="about strong">{problem.about}</span>
      <span class="text muted">{messageText(problem.text)}</span>
      <span class="since muted">
        {problem.since === null ? '' : <Clock at={problem.since} short />}
      </span>
      <span class="link">{problem.link.text}</span>
    </a>
  </li>
);

/** Says what the list does not cover. `test/unit/overviewProblems.test.ts` has the checks. */
const Unchecked = ({ unread }: Pick<Overview, 'unread'>) => (
  <p class="note muted">
    {unread.length === 0 ? '' : `These kinds could not be listed for you: ${unread.join(', ')}. `}
    This page reads what Mezzo reports. <code>mezzo doctor</code> also checks the installation,
    security, namespaces, the use of roles, revocable Pods, and the objects of other programs.
  </p>
);

function NoProblems({ data: { counts, isWhole, unread } }: { readonly data: Overview }) {
  return (
    <section>
      <h1>
        {isWhole && unread.length === 0
          ? 'No problems reported'
          : 'No problems reported that you may see'}
      </h1>
      <p class="muted">
        {countText(counts.tasks ?? 0, 'live task')}
        {counts.agents === null ? '' : ` on ${countText(counts.agents, 'node')}`}.
      </p>
      <Unchecked unread={unread} />
    </section>
  );
}

export function Problems({ data }: { readonly data: Overview }) {
  const { problems, moreProblems } = data;
  const [isOpen, setOpen] = useState(false);
  const count = problems.length + moreProblems;
  if (count === 0) return <NoProblems data={data} />;
  const shown = isOpen ? problems : problems.slice(0, FIRST);
  return (
    <section>
      <h1>{countText(count, 'problem needs', 'problems need')} attention</h1>
      <ul class="problems">
        {shown.map((problem) => (
          <ProblemRow key={`${problem.title} ${problem.about} ${problem.text}`} problem={problem} />
        ))}
      </ul>
      {shown.length < problems.length ? (
        <p class="note">
          <button type="button" class="button" onClick={() => setOpen(true)}>
            Show {numberText(problems.length - shown.length)} more
          </button>
        </p>
      ) : moreProblems === 0 ? null : (
        <a class="link" href={hrefOf('jobs')}>
          {numberText(moreProblems)} more, under Jobs
        </a>
      )}
      <Unchecked unread={data.unread} />
    </section>
  );
}
