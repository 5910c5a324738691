import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { KIND_TABLE } from '../../../common/schema/kindTable.ts';
import { API_VERSION } from '../../../common/schema/mezzoKinds.ts';
import { adminAccess, apiGet, createAll } from '../../../local-cluster/apiProbe.ts';
import type { ControlPlane } from '../../../local-cluster/controlPlane.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';

const CRDS = join(import.meta.dirname, '../../../crds');
const PATH = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

/**
 * Installs the committed CRDs through the API. Resolves when the API server serves them and lists
 * them in discovery, which kubectl reads first. Only the CRD tests install them with kubectl,
 * because its OpenAPI validation takes seconds in both client and server.
 */
export async function createCrds(cluster: ControlPlane): Promise<void> {
  const files = (await readdir(CRDS)).filter((name) => name.endsWith('.yaml'));
  const texts = await Promise.all(files.map((name) => readFile(join(CRDS, name), 'utf8')));
  const crds = texts.map((text) => load(text) as object);
  const access = adminAccess(cluster);
  await createAll(access, PATH, crds);
  const areServed = async (): Promise<true | undefined> => {
    const { body } = await apiGet(access, `/apis/${API_VERSION}`);
    const { resources = [] } = JSON.parse(body) as {
      readonly resources?: readonly { readonly name: string }[];
    };
    const names = new Set(resources.map(({ name }) => name));
    return KIND_TABLE.every(({ ref }) => names.has(ref.plural)) || undefined;
  };
  await waitFor('the CRDs to be served', areServed, { timeoutMs: 60_000 });
}
