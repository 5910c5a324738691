import { jobWarnings } from '../../../../common/model/jobWarnings.ts';
import { describeRefusals } from '../../../../common/model/refusedTasks.ts';
import type { FrameworkObject } from '../../../../common/schema/mezzoKinds.ts';
import { usageText, withLent } from '../../../resources.ts';
import { resourcesText } from '../../../words/amounts.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { frameworkShown, taskShown } from '../../../words/states.ts';
import { durationText, timeOf } from '../../../words/times.ts';
import { useObject } from '../../data/kube.ts';
import { useRows } from '../../data/live.ts';
import { useOwnTasks } from '../../data/ownTasks.ts';
import { Block, Fact, Facts, Head } from '../../parts/layout.tsx';
import { State } from '../../parts/mark.tsx';
import { Answer, Empty } from '../../parts/states.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Age, Clock } from '../../parts/time.tsx';
import { WarningList } from '../../parts/warningList.tsx';
import { hrefOf, type PageProps } from '../../route/route.ts';
import { TASK_COLUMNS } from '../tasks/taskColumns.tsx';
import { TaskGrid } from '../tasks/taskGrid.tsx';
import type { FrameworkRow } from './frameworksPage.tsx';
import { FrameworkWhy } from './frameworkWhy.tsx';
import { OutcomeTable } from './outcomes.tsx';

/**
 * Returns a framework's web address if it uses http or https. Other addresses are not shown as
 * links.
 */
const pageOf = (address: string | undefined): string | undefined =>
  address !== undefined && /^https?:\/\//.test(address) ? address : undefined;

function Unanswered({ framework }: { readonly framework: string }) {
  const offers = [...(useRows('offers')?.values() ?? [])]
    .filter((offer) => offer.framework === framework)
    .toSorted((left, right) => left.since - right.since);
  if (offers.length === 0) return null;
  return (
    <Block
      title={`${countText(offers.length, 'outstanding offer', 'outstanding offers')}, oldest first`}
    >
      <table>
        <tbody>
          {offers.slice(0, 10).map((offer) => (
            <tr key={offer.offer}>
              <td>
                <Age at={offer.since} exact />
              </td>
              <td class="mono">
                <a href={hrefOf(`agents/${offer.agent}`)}>{offer.agent}</a>
              </td>
              <td class="at-600">{offer.role}</td>
              <td class="fill">{resourcesText(offer.resources)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Block>
  );
}

function RefusedTasks({ status }: Pick<FrameworkObject, 'status'>) {
  const refused = status?.refusedTasks ?? [];
  if (refused.length === 0) return null;
  return (
    <Block title="Refused tasks">
      <ul class="notes">
        {refused.map((each) => (
          <li key={each.reason}>
            <span>
              <Clock at={timeOf(each.at) ?? 0} />: {describeRefusals(each)}
            </span>
          </li>
        ))}
      </ul>
    </Block>
  );
}

interface ViewProps {
  readonly object: FrameworkObject;
  readonly row: FrameworkRow | undefined;
}

function FrameworkFacts({ object, row }: ViewProps) {
  const { spec, status = {} } = object;
  const lost = timeOf(status.disconnectedAt);
  const joined = timeOf(status.subscribedAt);
  return (
    <Facts>
      {row === undefined ? null : (
        <Fact name="State">
          <State {...frameworkShown(row)} />
        </Fact>
      )}
      {status.connected === true || lost === undefined ? null : (
        <Fact name="Lost since">
          <Clock at={lost} />, its tasks are removed after{' '}
          {durationText((spec.failoverTimeoutSeconds ?? 0) * 1_000)}
        </Fact>
      )}
      {joined === undefined ? null : (
        <Fact name="Subscribed">
          <Clock at={joined} />
        </Fact>
      )}
      <Fact name="Roles">
        {(spec.roles ?? []).map((role, index) => (
          <span key={role}>
            {index === 0 ? '' : ', '}
            <a href={hrefOf(`roles/${role}`)}>{role}</a>
          </span>
        ))}
      </Fact>
      {row === undefined ? null : (
        <Fact name="CPU used of allocated">{usageText(withLent(row), 'cpus')}</Fact>
      )}
    </Facts>
  );
}

function View({ object, row }: ViewProps) {
  const { spec, status = {} } = object;
  const page = pageOf(spec.webuiUrl);
  return (
    <>
      <Head
        title={spec.frameworkName ?? object.metadata.name}
        place={
          <>
            <a href={hrefOf('frameworks')}>Frameworks</a> / {object.metadata.namespace}
          </>
        }
      >
        {page === undefined ? null : (
          <a class="button" href={page} target="_blank" rel="noreferrer noopener">
            Framework web UI
          </a>
        )}
      </Head>
      <FrameworkFacts object={object} row={row} />
      <WarningList warnings={jobWarnings(status.conditions)} />
      {row?.connected === true ? <FrameworkWhy framework={row.framework} /> : null}
      <div class="columns">
        <Block title={`${countText(status.offers?.sent ?? 0, 'offer')} so far`}>
          <OutcomeTable offers={status.offers} />
        </Block>
        <Block title="Tasks by state">
          <table class="why">
            <tbody>
              {Object.entries(status.tasks ?? {}).map(([state, count]) => (
                <tr key={state}>
                  <td>
                    <State {...taskShown(state.replace(/^TASK_/, ''))} />
                  </td>
                  <td class="right">{numberText(count)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </Block>
      </div>
      {row === undefined ? null : <Unanswered framework={row.framework} />}
      <RefusedTasks status={status} />
      {(status.failedOperations ?? []).length === 0 ? null : (
        <Block title="Operations that failed">
          <table>
            <tbody>
              {status.failedOperations?.map(({ id, agent, message }) => (
                <tr key={id}>
                  <td class="mono">{id}</td>
                  <td class="mono">{agent}</td>
                  <td class="fill muted">{messageText(message)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </Block>
      )}
      {row === undefined ? null : <Tasks framework={row.framework} />}
    </>
  );
}

function Tasks({ framework }: { readonly framework: string }) {
  const { tasks, revision } = useOwnTasks('framework', framework);
  if (tasks === undefined || tasks.size === 0) return null;
  return <TaskGrid rows={tasks} revision={revision} columns={TASK_COLUMNS} />;
}

export function FrameworkPage({ params }: PageProps) {
  const { namespace = '', name = '' } = params;
  const rows = useRows('frameworks');
  const row = [...(rows?.values() ?? [])].find(
    (candidate) => candidate.namespace === namespace && candidate.object === name,
  );
  const place = { kind: 'Framework', namespace, name } as const;
  const answer = useObject<FrameworkObject>(place, { version: row?.version });
  return (
    <Answer
      of={answer}
      title={name}
      missing={
        <Empty isPage title={`There is no framework ${name} in ${namespace}`}>
          <a class="link" href={hrefOf('frameworks')}>
            All frameworks
          </a>
        </Empty>
      }
    >
      {(object) => <View object={object} row={row} />}
    </Answer>
  );
}
