import type { About } from '../../../wire.ts';
import { useLive } from '../../app/top.tsx';
import { session } from '../../data/api.ts';
import { operatorState } from '../../data/live.ts';
import { useLoaded } from '../../data/loaded.ts';
import { Block, Fact, Facts, Head } from '../../parts/layout.tsx';
import { Mark } from '../../parts/mark.tsx';
import { Answer } from '../../parts/states.tsx';
import { Clock } from '../../parts/time.tsx';
import { OperatorBlock } from './operatorBlock.tsx';
import { Permissions } from './permissions.tsx';

/** Whether the rows of the pages are up to date. */
function Connection() {
  const state = operatorState.value;
  const { isLive } = useLive();
  return (
    <span class="state">
      <Mark name={isLive ? 'running' : 'lost'} />
      {isLive ? 'live' : 'away'}
      {state === undefined ? null : (
        <span class="muted">
          &nbsp;since <Clock at={state.since} />
        </span>
      )}
    </span>
  );
}

export function AboutPage() {
  const who = session.value;
  const about = useLoaded<About>('api/about', { everyMs: 15_000 });
  return (
    <>
      <Head title="About" />
      <Facts>
        <Fact name="Cluster">{who?.cluster}</Fact>
        <Fact name="API server">
          <span class="mono">{who?.address}</span>
        </Fact>
        <Fact name="Console">{about.data?.version ?? 'unknown version'}</Fact>
        <Fact name="Connection to the operator">
          <Connection />
        </Fact>
        <Fact name="Charts">
          {who?.prometheus ? 'a month, from Prometheus' : 'measured by the console'}
        </Fact>
      </Facts>
      <Answer of={about} what="Asking the operator">
        {(data) => <OperatorBlock {...data} />}
      </Answer>
      <Block title="You">
        <Facts>
          <Fact name="User">{who?.user}</Fact>
          <Fact name="Groups">{who?.groups.join(', ') || 'none'}</Fact>
        </Facts>
      </Block>
      <Permissions />
    </>
  );
}
