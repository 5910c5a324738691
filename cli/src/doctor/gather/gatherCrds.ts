import { readdir, readFile } from 'node:fs/promises';
import { load } from 'js-yaml';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type { Cluster } from '../../cluster.ts';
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

/**
 * Compares the CRDs that a release needs with those of this package, because CRDs applied by hand have
 * no version label. Without `needed`, the release needs all that this package has.
 */
export async function gatherCrds(
  cluster: Cluster,
  needed?: readonly string[],
): Promise<Facts['crds']> {
  const files = (await readdir(packageFile('crds'))).filter((file) => file.endsWith('.yaml'));
  const known = await Promise.all(
    files.map(async (file) => load(await readFile(packageFile(`crds/${file}`), 'utf8')) as Crd),
  );
  const names = needed ?? known.map(({ metadata }) => metadata.name);
  const installed = await cluster
    .find<Crd>(...names.map((name) => `customresourcedefinitions/${name}`))
    .catch((error: unknown) => {
      // kubectl repeats its error for each name.
      throw new Error(`could not read the CRDs: ${errorMessage(error).split('\n')[0]}`, {
        cause: error,
      });
    });
  return names.map((name) => {
    const crd = known.find(({ metadata }) => metadata.name === name);
    const found = installed.find(
      ({ metadata }) => metadata.name === name && !metadata.deletionTimestamp,
    );
    return {
      name,
      isInstalled: found !== undefined,
      lacks: crd && found ? missingFields(schemaOf(crd), schemaOf(found)) : [],
    };
  });
}
