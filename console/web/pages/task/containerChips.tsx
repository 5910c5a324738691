import { Chip } from '../../parts/filterBar.tsx';

/** Chooses one of several containers. The first is the default. */
export const ContainerChips = ({ of }: { readonly of: readonly string[] }) =>
  of.length < 2 ? null : (
    <nav class="chips" aria-label="Container">
      {of.map((name) => (
        <Chip key={name} name="container" value={name} usual={of[0] ?? ''}>
          {name}
        </Chip>
      ))}
    </nav>
  );
