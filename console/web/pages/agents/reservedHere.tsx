import type { ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import { resourcesText } from '../../../words/amounts.ts';
import { keptOnEach } from '../../data/keptOnEach.ts';
import { useObjects } from '../../data/kube.ts';
import { Block } from '../../parts/layout.tsx';
import { hrefOf } from '../../route/route.ts';

/** Reservations on an agent. Renders nothing for users who may not list them. */
export function ReservedHere({ agent }: { readonly agent: string }) {
  const { data } = useObjects<ReservationObject>({ kind: 'Reservation' }, { everyMs: 60_000 });
  const here = data?.items.filter(({ status }) => status?.agents?.includes(agent)) ?? [];
  return here.length === 0 ? null : (
    <Block title="Reserved here">
      <table>
        <tbody>
          {here.map((reservation) => (
            <tr key={reservation.metadata.name}>
              <td class="strong">{reservation.metadata.name}</td>
              <td>
                <a href={hrefOf(`roles/${reservation.spec.role}`)}>{reservation.spec.role}</a>
              </td>
              <td>{resourcesText(keptOnEach(reservation))}</td>
              <td class="fill muted">
                {reservation.spec.volume === undefined ? '' : 'includes a volume'}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Block>
  );
}
