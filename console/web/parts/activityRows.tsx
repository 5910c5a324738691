import type { ActivityEntry } from '../../wire.ts';
import { activityAbout, activityShown, activityWhy } from '../../words/activity.ts';
import { hrefOf } from '../route/route.ts';
import { State } from './mark.tsx';
import { messageText } from './text/messageText.tsx';
import { Clock } from './time.tsx';

/** Journal entries, newest first. */
export const ActivityRows = (props: {
  readonly entries: readonly ActivityEntry[];
  /** If false, only the label and the object of each entry are shown. */
  readonly withMessage?: boolean;
}) => (
  <table class={props.withMessage ? 'with-why' : undefined}>
    <thead>
      <tr>
        <th scope="col">Time</th>
        <th scope="col">Event</th>
        <th scope="col">Object</th>
        {props.withMessage ? <th scope="col">Why</th> : null}
      </tr>
    </thead>
    <tbody>
      {props.entries.map((entry) => {
        const { text, path } = activityAbout(entry);
        return (
          <tr key={entry.id} title={activityWhy(entry)}>
            <td class="mono">
              <Clock at={Date.parse(entry.timestamp)} />
            </td>
            <td>
              <State {...activityShown(entry)} />
            </td>
            <td class={props.withMessage ? undefined : 'fill'}>
              {path === undefined ? (
                text
              ) : (
                <a data-row href={hrefOf(path)}>
                  {text}
                </a>
              )}
            </td>
            {props.withMessage ? (
              <td class="fill muted">{messageText(activityWhy(entry))}</td>
            ) : null}
          </tr>
        );
      })}
    </tbody>
  </table>
);
