import { sumFigures } from '../../../../common/model/nodeFigures.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import type { PoolObject } from '../../../../common/schema/mezzoKinds.ts';
import { orderedResources, resourceName } from '../../../words/amounts.ts';
import { freeText, requestedText } from '../../../words/figures.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { useObjects } from '../../data/kube.ts';
import { useRows } from '../../data/live.ts';
import { Block, Fact, Facts, Head } from '../../parts/layout.tsx';
import { LoadingRows } from '../../parts/loadingRows.tsx';
import { Partly } from '../../parts/partly.tsx';
import { Empty } from '../../parts/states.tsx';
import { WarningList } from '../../parts/warningList.tsx';
import { inQuery } from '../../route/navigation.ts';
import { hrefOf } from '../../route/route.ts';
import { type ShareRow, ShareTable } from './shareTable.tsx';

/** Beside other pools, a pool shows only this many roles: those with the largest shares. */
const MAX_ROLES = 12;

interface PoolProps {
  readonly name: string;
  readonly agents: readonly FeedRows['agents'][];
  readonly shares: readonly ShareRow[];
}

function Capacity({ name, agents }: Omit<PoolProps, 'shares'>) {
  const figures = sumFigures(agents);
  return (
    <Facts>
      <Fact name="Nodes">
        <a class="link" href={hrefOf('agents', { q: `pool:${name}` })}>
          {numberText(agents.length)}
        </a>
      </Fact>
      {orderedResources(figures.total).map((resource) => (
        <Fact key={resource} name={`${resourceName(resource)} requested`}>
          {requestedText(figures, resource)}, {freeText(figures, resource)}
        </Fact>
      ))}
    </Facts>
  );
}

function PoolBlock({ name, agents, shares }: PoolProps) {
  const shown = shares
    .toSorted((left, right) => right.dominantSharePpm - left.dominantSharePpm)
    .slice(0, inQuery('pool') === name ? undefined : MAX_ROLES)
    .sort((left, right) => comparePaths(left.role, right.role));
  return (
    <Block title={name}>
      {agents.length > 0 && (
        <div class="pool-facts">
          <Capacity name={name} agents={agents} />
        </div>
      )}
      {shown.length > 0 && <ShareTable rows={shown} by="Role" />}
      {shown.length < shares.length && (
        <a class="link" href={hrefOf('pools', { pool: name })}>
          All {countText(shares.length, 'role')}
        </a>
      )}
    </Block>
  );
}

const warningsOf = ({ metadata: { name }, status }: PoolObject) =>
  (status?.conditions ?? [])
    .filter(({ type, reason }) => type === 'Ready' && reason !== 'InEffect')
    .map(({ message }) => ({ type: name, message: `Pool ${name}: ${message}` }));

function Pools({ chosen }: { readonly chosen: string }) {
  const roles = useRows('roles');
  const agents = useRows('agents');
  if (roles === undefined || agents === undefined) return <LoadingRows what="Loading pools" />;
  const agentsIn = Map.groupBy(agents.values(), ({ pool }) => pool ?? DEFAULT_POOL.name);
  const sharesIn = Map.groupBy(
    [...roles.values()].flatMap(({ role, pools }) =>
      (pools ?? []).map((cell) => ({ ...cell, role })),
    ),
    ({ pool }) => pool,
  );
  const all = [...new Set([...agentsIn.keys(), ...sharesIn.keys()])].sort();
  if (sharesIn.size === 0 && all.every((name) => name === DEFAULT_POOL.name))
    return (
      <Empty title="No node is in a Pool, or none that you may see">
        A Pool gives a kind of node its own fair shares: <code>kubectl explain mpool.spec</code>
      </Empty>
    );
  if (chosen !== '' && !all.includes(chosen))
    return <Empty title={`No node is in pool ${chosen}`} />;
  return (
    <>
      {(chosen === '' ? all : [chosen]).map((name) => (
        <PoolBlock
          key={name}
          name={name}
          agents={agentsIn.get(name) ?? []}
          shares={sharesIn.get(name) ?? []}
        />
      ))}
    </>
  );
}

/** Each pool, with its division among the roles. */
export function PoolsPage() {
  const objects = useObjects<PoolObject>({ kind: 'Pool' }, { everyMs: 15_000 }).data?.items ?? [];
  const chosen = inQuery('pool');
  return (
    <>
      <Head title="Pools">
        {chosen !== '' && (
          <a class="button" href={hrefOf('pools')}>
            All pools
          </a>
        )}
      </Head>
      <Partly table="roles" />
      <WarningList warnings={objects.flatMap(warningsOf)} />
      <Pools chosen={chosen} />
    </>
  );
}
