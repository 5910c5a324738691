import type { Base, StageRequest } from '../../../../common/model/stages/planStage.ts';
import { containersIn, podFieldsOf } from '../../../../common/model/stages/references.ts';
import type { Texts } from '../../../../common/model/stages/types.ts';
import { quoted } from '../../actions/writes.ts';

/** Proposes `ann` for `ann@example.com` and for `system:serviceaccount:web:ann`. */
export const proposedName = (user: string): string =>
  user
    .replace(/^.*[:#]|@.*$/g, '')
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, 40)
    .replace(/^-|-$/g, '');

/** Returns the images of a job in the base, by the keys that `--set` takes. */
export const imagesIn = ({ jobs }: Base, name: string): Texts =>
  Object.fromEntries(
    jobs
      .filter(({ metadata }) => metadata.name === name)
      .flatMap(({ spec }) => containersIn(podFieldsOf(spec)))
      .map((container, _, { length }) => [
        length === 1 || container.name === undefined ? name : `${name}/${container.name}`,
        container.image ?? '',
      ]),
  );

/** An empty field removes the entry. */
export const filled = (values: Texts): Texts =>
  Object.fromEntries(
    Object.entries(values)
      .map(([key, value]) => [key, value.trim()] as const)
      .filter(([, value]) => value !== ''),
  );

const pairs = (flag: string, values: Texts = {}): readonly string[] =>
  Object.entries(values).flatMap((pair) => [flag, pair.join('=')]);

export const commandFor = (
  { name, role, ttl, images, parameters }: StageRequest,
  base: string,
): string =>
  [
    'mezzo',
    'stage',
    'create',
    name,
    '--from',
    base,
    ...pairs('--set', images),
    ...pairs('--param', parameters),
    ...(role ? ['--role', role] : []),
    ...(ttl ? ['--ttl', ttl] : []),
  ]
    .map((word) => (/^[-\w./:=@]+$/.test(word) ? word : quoted(word)))
    .join(' ');
