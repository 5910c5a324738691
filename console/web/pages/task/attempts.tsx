import type { TaskDetails } from '../../../wire.ts';
import { withRuleTexts } from '../../../words/reasons.ts';
import { taskShown } from '../../../words/states.ts';
import { Mark, State } from '../../parts/mark.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { TableHead } from '../../parts/tableHead.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';

export const Attempts = ({
  of,
  task,
}: {
  readonly of: TaskDetails['attempts'];
  readonly task: string;
}) => (
  <table>
    <TableHead of={{ Attempt: '', State: '', At: '', Node: 'at-600', Message: '' }} />
    <tbody>
      {of.map((attempt) => (
        <tr key={`${attempt.task} ${attempt.time}`} aria-selected={attempt.task === task}>
          <td>
            <RowLink mono href={hrefOf(`tasks/${attempt.task}`)}>
              {attempt.generation === null ? '–' : attempt.generation + 1}
            </RowLink>
          </td>
          <td>
            <State {...taskShown(attempt.state)} />
          </td>
          <td class="mono">
            <Clock at={attempt.time} />
          </td>
          <td class="mono at-600">{attempt.agent}</td>
          <td class="fill muted" title={withRuleTexts(attempt.message)}>
            {messageText(attempt.message)}
          </td>
        </tr>
      ))}
    </tbody>
  </table>
);

/** Links to the attempts of an instance, `attempts 1 2 3 4`, the oldest first. */
export const AttemptLinks = ({
  of,
  task,
}: {
  readonly of: TaskDetails['attempts'];
  readonly task: string;
}) =>
  of.length < 2 ? null : (
    <nav class="chips" aria-label="Attempts of this instance">
      <span class="muted">attempts</span>
      {of.toReversed().map((attempt, index) => (
        <a
          key={attempt.task}
          href={hrefOf(`tasks/${attempt.task}`)}
          aria-current={attempt.task === task ? 'page' : undefined}
          title={`${taskShown(attempt.state).label}: ${withRuleTexts(attempt.message)}`}
        >
          <Mark name={taskShown(attempt.state).mark} />
          {attempt.generation === null ? index + 1 : attempt.generation + 1}
        </a>
      ))}
    </nav>
  );
