import { readdir, readFile } from 'node:fs/promises';
import { load } from 'js-yaml';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type { Reader } from '../../cluster.ts';
import { unreadOf } from '../../inventory/unread.ts';
import type { KubeObject } from '../../objects.ts';
import { packageFile } from '../../packageFile.ts';
import type { Facts } from '../facts.ts';

interface Schema {
  readonly properties?: { readonly [name: string]: Schema };
  readonly items?: Schema;
}

interface Crd extends KubeObject {
  readonly spec: {
    readonly versions: readonly { readonly schema?: { readonly openAPIV3Schema?: Schema } }[];
  };
}

const schemaOf = ({ spec }: Crd): Schema => spec.versions[0]?.schema?.openAPIV3Schema ?? {};

function missingFields(known: Schema, installed: Schema): readonly string[] {
  if (known.items !== undefined) return missingFields(known.items, installed.items ?? {});
  return Object.entries(known.properties ?? {}).flatMap(([name, field]) => {
    const found = installed.properties?.[name];
    return found === undefined
      ? name
      : missingFields(field, found).map((path) => `${name}.${path}`);
  });
}

async function readCrd(reader: Reader, name: string): Promise<Crd | undefined> {
  const path = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${encodeURIComponent(name)}`;
  try {
    return JSON.parse(await reader.getRaw(path)) as Crd;
  } catch (error) {
    if (unreadOf(name, error).reason === 'NoSuchApi') return undefined;
    const [why] = errorMessage(error).split('\n');
    throw new Error(`could not read the CRDs: ${why}`, { cause: error });
  }
}

/**
 * Compares the CRDs that a release needs with those of this package, because CRDs applied by hand have
 * no version label. Without `needed`, the release needs all that this package has.
 */
export async function gatherCrds(
  reader: Reader,
  needed?: readonly string[],
): Promise<Facts['crds']> {
  const files = (await readdir(packageFile('crds'))).filter((file) => file.endsWith('.yaml'));
  const known = await Promise.all(
    files.map(async (file) => load(await readFile(packageFile(`crds/${file}`), 'utf8')) as Crd),
  );
  const names = needed ?? known.map(({ metadata }) => metadata.name);
  const reads = names.map((name) => readCrd(reader, name));
  // The error is that of the first name, whichever answer comes first.
  await Promise.allSettled(reads);
  const installed = await Promise.all(reads);
  return names.map((name, at) => {
    const crd = known.find(({ metadata }) => metadata.name === name);
    const found = installed[at]?.metadata.deletionTimestamp ? undefined : installed[at];
    return {
      name,
      isInstalled: found !== undefined,
      lacks: crd && found ? missingFields(schemaOf(crd), schemaOf(found)) : [],
    };
  });
}
