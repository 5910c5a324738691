import { Fact, Facts } from './layout.tsx';
import type { Program } from './programOf.ts';

const fact = (name: string, values: readonly string[]) =>
  values.length === 0 ? null : (
    <Fact name={name}>
      <span class="mono">{values.join(', ')}</span>
    </Fact>
  );

export const ProgramFacts = ({ images, ports, addresses }: Program) =>
  images.length + ports.length + addresses.length === 0 ? null : (
    <Facts>
      {fact('Image', images)}
      {fact('Ports', ports)}
      {fact('Addresses', addresses)}
    </Facts>
  );
