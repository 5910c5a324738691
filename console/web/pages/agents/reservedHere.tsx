import type { ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import { resourcesText } from '../../../words/amounts.ts';
import { keptOnEach } from '../../data/keptOnEach.ts';
import { useObjects } from '../../data/kube.ts';
import { Block } from '../../parts/layout.tsx';
import { hrefOf } from '../../route/route.ts';

/** Reservations on an agent; nothing for people who may not list them. */
export function ReservedHere({ agent }: { readonly agent: string }) {
  const { data } = useObjects<ReservationObject>({ kind: 'Reservation' }, { everyMs: 60_000 });
  const here = data?.items.filter(({ status }) => status?.agents?.includes(agent)) ?? [];
  return here.length === 0 ? null : (
    <Block title="Reserved here">
      <table>
        <tbody>
          {here.map((one) => (
            <tr key={one.metadata.name}>
              <td class="strong">{one.metadata.name}</td>
              <td>
                <a href={hrefOf(`roles/${one.spec.role}`)}>{one.spec.role}</a>
              </td>
              <td>{resourcesText(keptOnEach(one))}</td>
              <td class="fill muted">
                {one.spec.volume === undefined ? '' : 'with the data in it'}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Block>
  );
}
