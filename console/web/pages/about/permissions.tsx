import type { Shown } from '../../../words/states.ts';
import type { Right } from '../../actions/plan.ts';
import { useRight } from '../../actions/rights.ts';
import { rightText } from '../../actions/rightText.ts';
import { rightTo } from '../../actions/writes.ts';
import { Block } from '../../parts/layout.tsx';
import { State } from '../../parts/mark.tsx';

const ofPods = (verb: Right['verb'], subresource?: string): Right => ({
  verb,
  group: '',
  resource: 'pods',
  ...(subresource === undefined ? {} : { subresource }),
});

const RIGHTS: readonly (readonly [string, Right])[] = [
  ['See jobs', rightTo('list', { kind: 'ServiceJob' })],
  ['See tasks', ofPods('list')],
  ['See nodes', rightTo('list', { kind: 'Agent' })],
  ['See roles', rightTo('list', { kind: 'Role' })],
  ['Read logs', ofPods('get', 'log')],
  ['Run commands in tasks', ofPods('create', 'exec')],
  ['Replace tasks', ofPods('delete')],
  ['Change service jobs', rightTo('patch', { kind: 'ServiceJob' })],
  ['Scale service jobs', rightTo('patch', { kind: 'ServiceJob' }, 'scale')],
  ['Start ad-hoc jobs', rightTo('create', { kind: 'AdhocJob' })],
  ['Freeze and drain nodes', rightTo('create', { kind: 'MaintenanceWindow' })],
  ['Change roles', rightTo('patch', { kind: 'Role' })],
  ['Change quotas', rightTo('patch', { kind: 'Quota' })],
];

const EVERYWHERE: Shown = { mark: 'finished', label: 'everywhere' };
const NOT_EVERYWHERE: Shown = { mark: 'stopping', label: 'not in every namespace' };
/** Shown when a permission on a cluster-scoped resource is denied. */
const NOWHERE: Shown = { mark: 'stopping', label: 'no' };
const CLUSTER_SCOPED: ReadonlySet<string> = new Set([
  'agents',
  'roles',
  'quotas',
  'maintenancewindows',
]);

function RightRow({ text, right }: { readonly text: string; readonly right: Right }) {
  const allowed = useRight(right);
  const refused = CLUSTER_SCOPED.has(right.resource) ? NOWHERE : NOT_EVERYWHERE;
  return (
    <tr>
      <td>{text}</td>
      <td>
        {allowed === undefined ? (
          <span class="muted">…</span>
        ) : (
          <State {...(allowed ? EVERYWHERE : refused)} />
        )}
      </td>
      <td class="fill muted mono at-600">{rightText(right)}</td>
    </tr>
  );
}

/** Lists the user's permissions across all namespaces. */
export const Permissions = () => (
  <Block title="Your permissions">
    <table>
      <tbody>
        {RIGHTS.map(([text, right]) => (
          <RightRow key={text} text={text} right={right} />
        ))}
      </tbody>
    </table>
  </Block>
);
