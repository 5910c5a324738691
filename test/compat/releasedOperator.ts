import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { createSeededRng } from '../../common/model/seededRng.ts';
import { isKubeError, type KubeApi, type KubeApiError } from '../../common/ports/kubeApi.ts';
import type { createOperator, Operator } from '../../operator/src/manager/operator.ts';
import type { OperatorConfig } from '../../operator/src/manager/operatorConfig.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { seededIds, WHOLE_CONFIG } from '../support/testOperator.ts';
import { type Release, writeReleasedPrograms } from './release.ts';
import type { StoredCluster } from './storedCluster.ts';

// Runs the operator of a release's own image on the API server in memory and the simulated clock.

/** What `main` of the released operator uses. */
interface Parts {
  readonly createOperator: typeof createOperator;
  readonly createMetrics: () => Parameters<typeof createOperator>[0]['metrics'];
  readonly parseFlags: (args: readonly string[]) => { value?: object; refusal?: string };
  readonly configOf: (flags: object, identity: string) => OperatorConfig;
  readonly KubeApiError: typeof KubeApiError;
}

const NAME = '([\\w$]+)';

/** Replaces the call of `main` with an export of its parts. The minifier has recorded their names. */
function withExports(program: string): string {
  const find = (pattern: string, text = program): string => {
    const found = new RegExp(pattern).exec(text)?.[1];
    if (found === undefined) throw new Error(`the released operator has nothing like ${pattern}`);
    return found;
  };
  const end = program.lastIndexOf('process.exitCode=await ');
  const main = find(`await ${NAME}\\(`, program.slice(end));
  const body = program.slice(program.lastIndexOf(`function ${main}(`));
  const beforeError = program.slice(0, program.indexOf('"KubeApiError"')).slice(-200);
  const parts = {
    ...Object.fromEntries(
      ['createOperator', 'createMetrics', 'configOf'].map((name) => [
        name,
        find(`\\(${NAME},"${name}"\\)`),
      ]),
    ),
    parseFlags: find(`\\{parse:${NAME},run:`, body),
    KubeApiError: find(`${NAME}=class extends Error\\{[^=]*$`, beforeError),
  };
  const entries = Object.entries(parts).map(([name, minified]) => `${name}:${minified}`);
  return `${program.slice(0, end)}0;export const parts={${entries.join(',')}};`;
}

async function loadParts(release: Release): Promise<Parts> {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-released-'));
  try {
    await writeReleasedPrograms(release, folder);
    const path = join(folder, 'operator.mjs');
    await writeFile(path, withExports(await readFile(path, 'utf8')));
    return ((await import(pathToFileURL(path).href)) as { readonly parts: Parts }).parts;
  } finally {
    await rm(folder, { recursive: true });
  }
}

const loaded = new Map<Release, Promise<Parts>>();

/** The release recognises an error of the API server only by its own class. */
function withErrorsOf({ KubeApiError: Released }: Parts, kube: KubeApi): KubeApi {
  const rethrow = (error: unknown): never => {
    throw isKubeError(error) ? Object.setPrototypeOf(error, Released.prototype) : error;
  };
  return new Proxy(kube, {
    get(target, key) {
      const member: unknown = Reflect.get(target, key);
      if (typeof member !== 'function') return member;
      return (...args: readonly unknown[]) => {
        const result: unknown = member.apply(target, args);
        return result instanceof Promise ? result.catch(rethrow) : result;
      };
    },
  });
}

/** Starts the operator of a release with these flags, and advances the clock until it leads. */
export async function startReleasedOperator(
  release: Release,
  { api, clock }: Pick<StoredCluster, 'api' | 'clock'>,
  args: readonly string[] = [],
): Promise<Operator> {
  if (!loaded.has(release)) loaded.set(release, loadParts(release));
  const parts = (await loaded.get(release)) as Parts;
  const { value: flags, refusal } = parts.parseFlags([
    `--namespace=${WHOLE_CONFIG.namespace}`,
    ...args,
  ]);
  if (flags === undefined) throw new Error(`${release} refuses its flags: ${refusal}`);
  const allowed = () => Promise.resolve({ kind: 'allowed' } as const);
  const operator = parts.createOperator({
    kube: withErrorsOf(parts, directClient(api, release)),
    clock,
    rng: createSeededRng(release),
    ids: seededIds(createSeededRng(`ids of ${release}`)),
    log: silentLog,
    metrics: parts.createMetrics(),
    authorizer: { mayOffer: allowed, mayCreatePods: allowed, mayUse: allowed },
    config: parts.configOf(flags, release),
  });
  await operator.start();
  if (!(await clock.runUntil(() => operator.hub() !== undefined, 60_000)))
    throw new Error(`the operator of ${release} does not lead`);
  return operator;
}
