import type { ParameterValue } from '../../../../common/model/runParameters.ts';
import { Block, Fact } from '../../parts/layout.tsx';

/** Longer values are cut here; the YAML tab shows them in full. */
const MAX_SHOWN_LENGTH = 200;

/** The values that a run was started with. Hidden if there are none. */
export const Parameters = ({ of = [] }: { readonly of: readonly ParameterValue[] | undefined }) =>
  of.length === 0 ? null : (
    <Block title="Parameters">
      <dl class="changes parameters mono">
        {of.map(({ name, value }) => (
          <Fact key={name} name={name}>
            {value.length > MAX_SHOWN_LENGTH ? `${value.slice(0, MAX_SHOWN_LENGTH)}…` : value}
          </Fact>
        ))}
      </dl>
    </Block>
  );
