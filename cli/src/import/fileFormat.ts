import { parseManifest } from '../../../common/manifests/parseManifest.ts';
import { manifestFilesOf } from '../../../common/system/manifestFiles.ts';
import { readUserFile, sourceNameOf } from '../../../common/system/userFile.ts';
import { printNote } from '../terminal.ts';
import { isObject } from './fields.ts';

/** A subcommand of `mezzo import`. */
export type Format = 'marathon' | 'chronos' | 'singularity' | 'deployment' | 'aurora';

interface Signs {
  readonly format: Format;
  readonly name: string;
  /** Sets of top-level JSON fields. Each set identifies the format. */
  readonly fields: readonly (readonly string[])[];
  /** Identifies the format in a file that is not JSON. */
  readonly line?: RegExp;
}

const SIGNS: readonly Signs[] = [
  {
    format: 'deployment',
    name: 'a Kubernetes manifest',
    fields: [['apiVersion', 'kind']],
    line: /^apiVersion:/m,
  },
  {
    format: 'singularity',
    name: 'a Singularity file',
    fields: [['requestType'], ['requestId'], ['request'], ['deploy']],
  },
  {
    format: 'chronos',
    name: 'a Chronos file',
    fields: [
      ['name', 'schedule'],
      ['name', 'parents'],
      ['name', 'command'],
    ],
  },
  {
    format: 'marathon',
    name: 'a Marathon file',
    fields: [['id', 'cmd'], ['id', 'args'], ['id', 'container'], ['app'], ['apps'], ['groups']],
  },
  { format: 'aurora', name: 'an Aurora file', fields: [], line: /^jobs *=/m },
];

/** Reads a file for an importer. Refuses one that has signs of another format only. */
export function readAs(format: Format, file: string): string {
  const text = readUserFile(file);
  const found = signsIn(text, format);
  const [likely] = found;
  if (likely === undefined || found.some((signs) => signs.format === format)) return text;
  throw new Error(`${file}: it looks like ${likely.name}; use \`mezzo import ${likely.format}\``);
}

/** Returns the Kubernetes objects in a file or folder. */
export const readObjects = (path: string): readonly unknown[] =>
  manifestFilesOf(path)
    .flatMap((file) =>
      parseManifest(readAs('deployment', file), sourceNameOf(file), { warn: printNote }),
    )
    .map(({ object }) => object);

function signsIn(text: string, format: Format): readonly Signs[] {
  try {
    const objects = [JSON.parse(text) as unknown].flat().filter(isObject);
    return SIGNS.filter(({ fields }) =>
      fields.some((names) => objects.some((object) => names.every((name) => name in object))),
    );
  } catch {
    // An Aurora file may hold a manifest in a string, and get its jobs from another file.
    if (format === 'aurora') return [];
    return SIGNS.filter(({ line }) => line?.test(text) === true);
  }
}
