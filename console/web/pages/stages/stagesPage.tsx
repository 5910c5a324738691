import { readyOf, stageWarnings } from '../../../../common/model/stages/createStage.ts';
import type { StageManifest } from '../../../../common/model/stages/types.ts';
import { ActionButtons } from '../../actions/actionButton.tsx';
import { useRefusal } from '../../actions/rights.ts';
import { rightTo } from '../../actions/writes.ts';
import { session } from '../../data/api.ts';
import { kubePath } from '../../data/kinds.ts';
import { useKube } from '../../data/kube.ts';
import { Block, Head } from '../../parts/layout.tsx';
import { State } from '../../parts/mark.tsx';
import { PanelButton } from '../../parts/panelButton.tsx';
import { Answer, Empty } from '../../parts/states.tsx';
import { TableHead } from '../../parts/tableHead.tsx';
import { Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';
import { stageActions } from './stageActions.ts';
import { StageForm } from './stageForm.tsx';

function Row({ stage }: { readonly stage: StageManifest }) {
  const {
    metadata: { name },
    spec,
    status,
  } = stage;
  const isReady = readyOf(stage)?.status === 'True';
  return (
    <tr>
      <td class="strong">
        <a data-row href={hrefOf('jobs', { q: `namespace:${name}` })}>
          {name}
        </a>
      </td>
      <td>
        <State mark={isReady ? 'running' : 'pending'} label={isReady ? 'Ready' : 'Not ready'} />
      </td>
      <td class="at-600">{spec.base}</td>
      <td class="fill at-600">{status?.overridden?.join(', ')}</td>
      <td class="at-900">{spec.owner}</td>
      <td class="at-900">{spec.role && <a href={hrefOf(`roles/${spec.role}`)}>{spec.role}</a>}</td>
      <td class="mono at-600">
        {spec.expiresAt === undefined ? 'never' : <Clock at={Date.parse(spec.expiresAt)} short />}
      </td>
      <td class="right">
        <div class="actions">
          <ActionButtons of={stageActions(stage, Date.now())} />
        </div>
      </td>
    </tr>
  );
}

const COLUMNS = {
  Environment: '',
  State: '',
  Base: 'at-600',
  Overrides: 'at-600',
  Owner: 'at-900',
  Role: 'at-900',
  Expires: 'at-600',
  '': '',
};

function Stages({ stages }: { readonly stages: readonly StageManifest[] }) {
  if (stages.length === 0)
    return (
      <Empty title="There are no preview environments">
        Share a namespace with <code>mezzo stage create NAMESPACE --existing</code>. Developers can
        then override some of its services here.
      </Empty>
    );
  const warnings = stages.flatMap(stageWarnings);
  return (
    <>
      <table>
        <TableHead of={COLUMNS} />
        <tbody>
          {stages.map((stage) => (
            <Row key={stage.metadata.name} stage={stage} />
          ))}
        </tbody>
      </table>
      {warnings.length === 0 ? null : (
        <Block title="Needs attention">
          {warnings.map((text) => (
            <p key={text} class="note">
              {text}
            </p>
          ))}
        </Block>
      )}
    </>
  );
}

export function StagesPage() {
  const answer = useKube<{ readonly items: readonly StageManifest[] }>(
    kubePath({ kind: 'Stage' }),
    { everyMs: 3_000 },
  );
  const refusal = useRefusal(rightTo('create', { kind: 'Stage' }));
  const stages = answer.data?.items ?? [];
  return (
    <>
      <Head title="Preview environments">
        {stages.length === 0 || session.value?.actions === false ? null : (
          <PanelButton title="New environment" label="New environment" refusal={refusal}>
            {(close) => <StageForm stages={stages} close={close} />}
          </PanelButton>
        )}
      </Head>
      <Answer
        of={answer}
        what="Reading the preview environments"
        missing={
          <Empty title="The CRD stages.mezzo.dev is not installed">
            Apply the CRDs of this release.
          </Empty>
        }
      >
        {({ items }) => <Stages stages={items} />}
      </Answer>
    </>
  );
}
