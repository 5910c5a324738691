import type { ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import { amountText } from '../../../words/amounts.ts';
import { countText } from '../../../words/numbers.ts';
import { useObjects } from '../../data/kube.ts';
import { Block } from '../../parts/layout.tsx';
import { hrefOf } from '../../route/route.ts';
import { unusedReservations } from './unusedReservations.ts';

const MAX_ROWS = 25;

/**
 * Lists reservations that are not fully used by their role. Renders nothing for users who may not
 * list reservations.
 */
export function ReservedUnused({ resource }: { readonly resource: string }) {
  const { data } = useObjects<ReservationObject>({ kind: 'Reservation' }, { everyMs: 60_000 });
  const rows = unusedReservations(data?.items ?? [], resource);
  return rows.length === 0 ? null : (
    <Block title="Reserved and not used">
      <table class="why">
        <tbody>
          {rows.slice(0, MAX_ROWS).map(({ name, role, reserved, unused }) => (
            <tr key={name}>
              <td class="strong">{name}</td>
              <td>
                <a href={hrefOf(`roles/${role}`)}>{role}</a>
              </td>
              <td class="right">
                {amountText(resource, unused)} of {amountText(resource, reserved)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length <= MAX_ROWS ? null : (
        <p class="muted">
          {countText(rows.length - MAX_ROWS, 'smaller reservation', 'smaller reservations')}.
        </p>
      )}
    </Block>
  );
}
