import type { OperatorHealth } from '../../../../common/schema/http/operatorHealth.ts';
import type { About } from '../../../wire.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { durationText } from '../../../words/times.ts';
import { Block, Fact, Facts } from '../../parts/layout.tsx';
import { State } from '../../parts/mark.tsx';
import { Empty } from '../../parts/states.tsx';
import { TableHead } from '../../parts/tableHead.tsx';
import { Age, Clock } from '../../parts/time.tsx';
import { watchRows } from './watchRows.ts';

const Ledger = ({ count, lastAtMs }: OperatorHealth['drifts']) =>
  lastAtMs === undefined ? (
    <State mark="finished" label="agrees with the Pods" />
  ) : (
    <>
      <State mark="failed" label={`corrected in ${countText(count, 'place')}`} />, last at{' '}
      <Clock at={lastAtMs} />
    </>
  );

/** Objects that the operator skips because it cannot read them. */
const Unreadable = ({ of }: { readonly of: OperatorHealth['unreadable'] }) => {
  const kinds = Object.entries(of);
  return kinds.length === 0 ? null : (
    <Fact name="Unreadable objects">
      {kinds.map(([kind, count]) => `${numberText(count)} ${kind}`).join(', ')}
    </Fact>
  );
};

const Watches = ({ of }: { readonly of: OperatorHealth['watches'] }) => (
  <table class="why">
    <TableHead of={{ 'Watched kind': '', State: '', 'Last update from the API server': 'right' }} />
    <tbody>
      {watchRows(of).map(({ kind, ageMs, shown }) => (
        <tr key={kind}>
          <td>{kind}</td>
          <td>
            <State {...shown} />
          </td>
          <td class="right">{durationText(ageMs)} ago</td>
        </tr>
      ))}
    </tbody>
  </table>
);

/** Shows the state of the leading operator. */
export function OperatorBlock({ version, operator }: About) {
  if (operator === null)
    return (
      <Empty title="Operator health is unavailable">
        There is no leader, or it is older than this console:{' '}
        <code>kubectl -n mezzo-system get pods</code>
      </Empty>
    );
  const { leader, leaderSince, leaderChanges, quarantineSeconds } = operator;
  const isOther = version !== null && operator.version !== version;
  return (
    <Block title="Operator">
      <Facts>
        <Fact name="Version">
          {operator.version ?? 'unknown'}
          {isOther ? <span class="muted"> differs from the console: upgrade both</span> : null}
        </Fact>
        <Fact name="Leader">
          <span class="mono">{leader}</span>
        </Fact>
        {leaderSince === undefined ? null : (
          <Fact name="Leader for">
            <Age at={leaderSince} exact />
          </Fact>
        )}
        {leaderChanges === undefined ? null : (
          <Fact name="Leader changes">{numberText(leaderChanges)}</Fact>
        )}
        <Fact name="Ledger">
          <Ledger {...operator.drifts} />
        </Fact>
        <Unreadable of={operator.unreadable} />
        {quarantineSeconds === 0 ? null : (
          <Fact name="Task stops suspended for">
            {durationText(quarantineSeconds * 1_000)}, as the API server was restored
          </Fact>
        )}
      </Facts>
      <Watches of={operator.watches} />
    </Block>
  );
}
