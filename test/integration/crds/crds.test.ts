import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { KIND_TABLE, type KindEntry } from '../../../common/schema/kindTable.ts';
import { applyDefaults } from '../../../sandbox/fakeApi/applyDefaults.ts';
import { rootSchemaOf } from '../../../tools/generate/customResourceDefinition.ts';
import { type CrdCluster, startCrdCluster } from './crdCluster.ts';
import {
  collectionPath,
  type Example,
  judge,
  loadExamples,
  referenceExamples,
} from './examples.ts';

/** Tests the committed CRDs with a real API server and kubectl. */

const KINDS: readonly KindEntry[] = KIND_TABLE;
const EXAMPLES = [...loadExamples(), ...referenceExamples()];
const entryOf = (kind: string): KindEntry => {
  const entry = KINDS.find(({ ref }) => ref.kind === kind);
  if (!entry) throw new Error(`no kind ${kind}`);
  return entry;
};
const rejected = EXAMPLES.filter((example) => example.verdict === 'rejected');
const accepted = EXAMPLES.filter((example) => example.verdict === 'accepted');

let cluster: CrdCluster;

beforeAll(async () => {
  cluster = await startCrdCluster();
}, 600_000);

afterAll(async () => {
  await cluster?.stop();
}, 60_000);

/** Runs kubectl and returns its output. Throws an error with the output if it fails. */
async function kubectl(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.kubectl(args);
  if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: ${stderr}`);
  return stdout;
}

/**
 * Stores the first accepted example of a kind under `name`, and sets its `status` if one is given.
 * Returns the object's API path.
 */
async function store(kind: string, name: string, status?: object): Promise<string> {
  const example = accepted.find((candidate) => candidate.ref.kind === kind);
  const object = example?.objects[0];
  if (!example || !object) throw new Error(`no accepted example of ${kind}`);
  const collection = collectionPath(example.ref);
  const path = `${collection}/${name}`;
  await cluster.api.call('DELETE', path);
  const created = await cluster.api.call('POST', collection, {
    ...object,
    metadata: { ...object.metadata, name },
  });
  expect(created.status).toBe(201);
  if (status) {
    const reply = await cluster.api.call('PUT', `${path}/status`, { ...created.body, status });
    expect({ status: reply.status, message: reply.body['message'] }).toEqual({ status: 200 });
  }
  return path;
}

describe('custom resource definitions', () => {
  test.each(KINDS)(
    '$ref.plural is served, and its CEL rules fit the cost budget',
    async ({ ref }) => {
      const { body } = await cluster.api.call(
        'GET',
        `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${ref.plural}.${ref.group}`,
      );
      const { conditions } = body['status'] as {
        conditions: { type: string; status: string; message: string }[];
      };
      const summary = conditions.map(({ type, status }) => `${type}=${status}`).toSorted();
      expect(summary).toEqual(['Established=True', 'NamesAccepted=True']);
    },
  );

  test.each(KINDS)('$ref.kind has both accepted and rejected examples', ({ ref }) => {
    const verdicts = EXAMPLES.filter((example) => example.ref === ref).map(
      (entry) => entry.verdict,
    );
    expect(new Set(verdicts)).toEqual(new Set(['accepted', 'rejected']));
  });
});

describe('accepted examples', () => {
  test.each(accepted)('$name', async (example) => {
    const reply = await judge(cluster.api, example);
    expect(reply.body['message']).toBeUndefined();
    expect(reply.status).toBeLessThan(300);
    const sent = example.objects.at(-1) as unknown as { spec?: unknown };
    const schema = rootSchemaOf(entryOf(example.ref.kind));
    const filled = applyDefaults(schema, { ...sent }) as { spec?: unknown; status?: unknown };
    expect({ spec: reply.body['spec'], status: reply.body['status'] }).toEqual({
      spec: filled.spec,
      status: filled.status,
    });
  });

  test.each(accepted)("the operator's schema also accepts $name", (example: Example) => {
    for (const object of example.objects) {
      expect(entryOf(example.ref.kind).schema.safeParse(object).error).toBeUndefined();
    }
  });
});

describe('rejected examples', () => {
  test.each(rejected)('$name', async (example) => {
    expect(example.expected).not.toEqual([]);
    const { status, body } = await judge(cluster.api, example);
    expect(status).toBeGreaterThanOrEqual(400);
    expect(status).toBeLessThan(500);
    for (const words of example.expected) expect(body['message']).toContain(words);
  });
});

describe('fractional amounts', () => {
  /**
   * Returns the spec as it would be stored. The policy that converts fractions takes effect only
   * some time after its creation, and fails until the server has read the schemas of new CRDs. If
   * the server has no such policy, it rejects `spec`, and this function sends `quoted` instead.
   */
  async function created(kind: string, spec: object, quoted: object): Promise<unknown> {
    const object = { apiVersion: 'mezzo.dev/v1alpha1', kind, metadata: { name: 'half' } };
    const path = `${collectionPath(entryOf(kind).ref)}?dryRun=All`;
    for (;;) {
      const { status, body } = await cluster.api.call('POST', path, { ...object, spec });
      if (status === 201) return body['spec'];
      expect(body['message']).toMatch(
        /must be of type integer,string: "number"|delay between when CustomResourceDefinitions/,
      );
      if (!cluster.convertsFractions)
        return (await cluster.api.call('POST', path, { ...object, spec: quoted })).body['spec'];
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
  const resources = { cpus: 0.5, mem: '16Mi', gpus: 2 };

  test.each([
    ['ServiceJob', { role: 'eng', pools: ['spot'], template: { image: 'a', resources } }],
    [
      'Quota',
      {
        role: 'eng',
        pools: [
          { name: 'spot', limits: resources },
          { name: 'h100', guarantees: resources },
        ],
      },
    ],
    [
      'CronJob',
      {
        schedule: '@daily',
        jobTemplate: { spec: { role: 'eng', template: { image: 'a', resources } } },
      },
    ],
    ['Reservation', { role: 'eng', agent: 'a', resources }],
    [
      'Quota',
      {
        role: 'eng',
        limits: resources,
        tierLimits: [
          { tier: 'production', limits: { cpus: 1 } },
          { tier: 'revocable', limits: resources },
        ],
      },
    ],
  ])('are accepted in a %s, and need no quotes if the server converts them', async (kind, spec) => {
    const quoted = JSON.parse(JSON.stringify(spec).replaceAll('0.5', '"0.5"'));
    expect(await created(kind, spec, quoted)).toMatchObject(quoted);
  });
});

describe('an invalid image name stored before the validation rule existed', () => {
  const CRD = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/servicejobs.mezzo.dev';

  /**
   * Replaces the CRD, and waits until the API server responds with `status` to a job with `image`.
   */
  async function replaceCrd(crd: object, image: string, status: number): Promise<void> {
    const { body } = await cluster.api.call('GET', CRD);
    const { resourceVersion } = body['metadata'] as { resourceVersion: string };
    const metadata = { name: 'servicejobs.mezzo.dev', resourceVersion };
    expect((await cluster.api.call('PUT', CRD, { ...crd, metadata })).status).toBe(200);
    const path = '/apis/mezzo.dev/v1alpha1/namespaces/default/servicejobs?dryRun=All';
    while ((await cluster.api.call('POST', path, jobOf(image))).status !== status)
      await new Promise((resolve) => setTimeout(resolve, 100));
  }
  const jobOf = (image: string) => ({
    apiVersion: 'mezzo.dev/v1alpha1',
    kind: 'ServiceJob',
    metadata: { name: 'stored' },
    spec: { role: 'eng', template: { image, resources: { cpus: 1 } } },
  });

  test('stays in the job, and the job can still be updated', async () => {
    const { body: today } = await cluster.api.call('GET', CRD);
    const before = JSON.parse(JSON.stringify(today), (field, value) =>
      field === 'image' ? { ...value, 'x-kubernetes-validations': [] } : value,
    ) as object;
    await replaceCrd(before, 'Busybox:1', 201);
    const jobs = '/apis/mezzo.dev/v1alpha1/namespaces/default/servicejobs';
    const { body: job } = await cluster.api.call('POST', jobs, jobOf('Busybox:1'));
    await replaceCrd(today, 'Busybox:1', 422);
    const path = `${jobs}/stored`;
    const stored = await cluster.api.call('PUT', `${path}/status`, {
      ...job,
      status: { replicas: 1 },
    });
    // Before Kubernetes 1.33, a status write also validates the unchanged spec, and so fails. That
    // cannot happen in practice, because the CRDs that accepted invalid image names required 1.34.
    const { body: version } = await cluster.api.call('GET', '/version');
    expect(stored.status).toBe(Number.parseInt(String(version['minor']), 10) < 33 ? 422 : 200);
    await kubectl('scale', 'sj/stored', '--replicas=2');
    await kubectl('annotate', 'sj/stored', 'a=b');
    await cluster.api.call('DELETE', path);
  }, 60_000);
});

describe('status', () => {
  test.each(KINDS)(
    'a new $ref.kind has observedGeneration -1, regardless of the submitted status',
    async ({ ref }) => {
      const example = accepted.find((candidate) => candidate.ref === ref);
      const name = 'born';
      const collection = collectionPath(ref);
      const body = {
        ...example?.objects[0],
        metadata: { name },
        status: { observedGeneration: 7 },
      };
      const created = await cluster.api.call('POST', collection, body);
      const read = await cluster.api.call('GET', `${collection}/${name}`);
      await cluster.api.call('DELETE', `${collection}/${name}`);
      expect(created.body['status']).toEqual({ observedGeneration: -1 });
      expect(read.body['status']).toEqual({ observedGeneration: -1 });
    },
  );

  test('kubectl wait does not treat a new object as ready', async () => {
    await store('ServiceJob', 'waited', {
      observedGeneration: 1,
      conditions: [
        {
          type: 'Ready',
          status: 'True',
          observedGeneration: 1,
          lastTransitionTime: '2026-11-21T15:00:00Z',
          reason: 'AllRunning',
          message: '',
        },
      ],
    });
    await expect(
      kubectl('wait', 'sj/waited', '--for=condition=Ready', '--timeout=5s'),
    ).resolves.toContain('condition met');
    await kubectl('scale', 'sj/waited', '--replicas=5');
    await expect(
      kubectl('wait', 'sj/waited', '--for=condition=Ready', '--timeout=1s'),
    ).rejects.toThrow('timed out');
  });
});

describe('the task settings of an AdhocJob', () => {
  const changed = async (counts: object, spec: object) => {
    const path = await store('AdhocJob', 'corrected', { observedGeneration: 1, counts });
    const { body } = await cluster.api.call('GET', path);
    const object = { ...body, spec: { ...(body['spec'] as object), ...spec } };
    return await cluster.api.call('PUT', `${path}?dryRun=All`, object);
  };
  const parameters = [{ name: 'DAY', value: '2026-12-17' }];

  test('may be changed while all instances are pending', async () => {
    const { status } = await changed({ desired: 1, pending: 1 }, { parameters });
    expect(status).toBe(200);
  });
  test.each([
    ['parameters', { parameters }],
    ['tier', { tier: 'production' }],
  ])('are immutable once an instance has started: %s', async (field, spec) => {
    const { status, body } = await changed({ desired: 1, pending: 0 }, spec);
    expect(status).toBe(422);
    expect(body['message']).toContain(`spec.${field} may not be changed`);
  });
});

describe('kubectl', () => {
  test('explain finds a description for every field of every kind', async () => {
    const { body } = await cluster.api.call('GET', '/openapi/v3/apis/mezzo.dev/v1alpha1');
    const { schemas } = body['components'] as { schemas: { [name: string]: OpenApi } };
    const described = KINDS.map(({ ref }) => {
      const schema = Object.entries(schemas).find(([name]) => name.endsWith(`.${ref.kind}`))?.[1];
      return { kind: ref.kind, ...fieldsOf(schema ?? {}, '') };
    });
    expect(described.map(({ kind, bare }) => ({ kind, bare }))).toEqual(
      KINDS.map(({ ref }) => ({ kind: ref.kind, bare: [] })),
    );
    for (const { total } of described) expect(total).toBeGreaterThan(20);
  });

  test.each(KINDS)('explain prints spec and status of $ref.plural', async ({ ref }) => {
    for (const part of ['', '.spec', '.status', '.status.conditions']) {
      const text = await kubectl(
        'explain',
        `${ref.plural}${part}`,
        '--api-version=mezzo.dev/v1alpha1',
      );
      expect(text).toContain(`KIND:       ${ref.kind}`);
      expect(text).not.toMatch(/<empty>|<no description>/);
    }
  });

  test.each(KINDS)('get $shortName prints the columns of $ref.kind', async (entry) => {
    const { ref, columns, shortName } = entry;
    const path = await store(ref.kind, 'shown');
    const lines = async (...args: string[]): Promise<string> =>
      (await kubectl('get', shortName, ...args)).split('\n')[0]?.replace(/ {2,}/g, '|').trim() ??
      '';
    const titles = (shown: typeof columns): string =>
      ['NAME', ...shown.map((column) => column.name.toUpperCase())].join('|');
    expect(await lines()).toBe(titles(columns.filter((column) => !column.wide)));
    expect(await lines('-o', 'wide')).toBe(titles(columns));
    await cluster.api.call('DELETE', path);
  });

  test('get mrole shows used and allocated resources', async () => {
    const path = await store('Role', 'idle', {
      observedGeneration: 1,
      allocated: { cpus: '4', mem: '8Gi' },
      used: { cpus: '300m', mem: '1Gi' },
    });
    const table = await kubectl('get', 'mrole', 'idle');
    expect(table).toMatch(/ALLOCATED CPU +ALLOCATED MEM +USED CPU +USED MEM /);
    expect(table).toMatch(/ 4 +8Gi +300m +1Gi /);
    await cluster.api.call('DELETE', path);
  });

  test("get sj shows a job's progress", async () => {
    const path = await store('ServiceJob', 'busy', {
      observedGeneration: 1,
      counts: { desired: 3, running: 2, pending: 1, updated: 3 },
      conditions: [
        {
          type: 'Ready',
          status: 'False',
          lastTransitionTime: '2026-11-21T15:00:00Z',
          reason: 'InstancesPending',
          message: '',
        },
      ],
    });
    const row = (await kubectl('get', 'sj', 'busy', '--no-headers')).trim().split(/\s+/);
    expect(row.slice(0, 8)).toEqual(['busy', 'eng/web', 'production', '3', '2', '1', '3', 'False']);
    await cluster.api.call('DELETE', path);
  });

  test('scale changes spec.instances, and the scale subresource exposes the selector for autoscalers', async () => {
    const path = await store('ServiceJob', 'scaled', {
      observedGeneration: 1,
      replicas: 1,
      selector: 'mezzo.dev/job=scaled',
    });
    await kubectl('scale', 'sj/scaled', '--replicas=4');
    const { body } = await cluster.api.call('GET', path);
    expect((body['spec'] as { instances?: number }).instances).toBe(4);
    const scale = await cluster.api.call('GET', `${path}/scale`);
    expect(scale.body['spec']).toEqual({ replicas: 4 });
    expect(scale.body['status']).toEqual({ replicas: 1, selector: 'mezzo.dev/job=scaled' });
    await cluster.api.call('DELETE', path);
  });

  test('scale takes a gang to 0, but not to fewer instances than minCount', async () => {
    const path = await store('ServiceJob', 'ganged', { observedGeneration: 1 });
    await kubectl(
      'patch',
      'sj/ganged',
      '--type=merge',
      '-p',
      '{"spec":{"instances":4,"gang":{"minCount":4}}}',
    );
    await expect(kubectl('scale', 'sj/ganged', '--replicas=3')).rejects.toThrow('lower minCount');
    await kubectl('scale', 'sj/ganged', '--replicas=0');
    await cluster.api.call('DELETE', path);
  });

  test('apply keeps the instance count set by an autoscaler, unless the manifest sets instances', async () => {
    const file = join(dirname(cluster.kubeconfigPath), 'grown.json');
    const apply = async (named: object): Promise<void> => {
      const template = { image: `web:${Object.keys(named).length}`, resources: { cpus: 1 } };
      const spec = { role: 'eng/web', template, ...named };
      const job = { apiVersion: 'mezzo.dev/v1alpha1', kind: 'ServiceJob', spec };
      await writeFile(file, JSON.stringify({ ...job, metadata: { name: 'grown' } }));
      await kubectl('apply', '--server-side', '--force-conflicts', '-f', file);
    };
    const count = (): Promise<string> =>
      kubectl('get', 'sj', 'grown', '-o', 'jsonpath={.spec.instances}');
    await apply({ instances: 3 });
    await kubectl('scale', 'sj/grown', '--replicas=30');
    await apply({});
    expect(await count()).toBe('30');
    await apply({ instances: 3 });
    expect(await count()).toBe('3');
    await kubectl('delete', 'sj', 'grown');
  });

  test('get supports field selectors on the spec', async () => {
    const path = await store('ServiceJob', 'selected');
    const found = async (selector: string): Promise<string> =>
      kubectl('get', 'sj', '-A', '-o', 'name', `--field-selector=${selector}`);
    expect(await found('spec.role=eng/web,metadata.name=selected')).toBe(
      'servicejob.mezzo.dev/selected\n',
    );
    expect(await found('spec.role=ops,metadata.name=selected')).toBe('');
    await cluster.api.call('DELETE', path);
  });

  test('get mezzo lists objects of all kinds', async () => {
    const paths = await Promise.all(KINDS.map(({ ref }) => store(ref.kind, 'listed')));
    const names = (await kubectl('get', 'mezzo', '-o', 'name')).split('\n');
    for (const { ref } of KINDS) {
      expect(names).toContain(`${ref.kind.toLowerCase()}.mezzo.dev/listed`);
    }
    await Promise.all(paths.map((path) => cluster.api.call('DELETE', path)));
  });
});

describe('names of built-in kinds still resolve to the built-in kinds', () => {
  beforeAll(async () => {
    await kubectl('create', 'quota', 'builtin', '--hard=pods=5');
    await kubectl('create', 'role', 'builtin', '--verb=get', '--resource=pods');
    await kubectl('create', 'cronjob', 'builtin', '--image=busybox', '--schedule=@daily');
    for (const kind of ['Role', 'Quota', 'CronJob']) await store(kind, 'mezzos');
  });

  test.each<{ word: string; found: string }>([
    { word: 'quota', found: 'resourcequota/builtin' },
    { word: 'resourcequotas', found: 'resourcequota/builtin' },
    { word: 'role', found: 'role.rbac.authorization.k8s.io/builtin' },
    { word: 'roles', found: 'role.rbac.authorization.k8s.io/builtin' },
    { word: 'cj', found: 'cronjob.batch/builtin' },
    { word: 'cronjob', found: 'cronjob.batch/builtin' },
    { word: 'cronjobs', found: 'cronjob.batch/builtin' },
    { word: 'mquota', found: 'quota.mezzo.dev/mezzos' },
    { word: 'mrole', found: 'role.mezzo.dev/mezzos' },
    { word: 'mcron', found: 'cronjob.mezzo.dev/mezzos' },
    { word: 'roles.mezzo.dev', found: 'role.mezzo.dev/mezzos' },
  ])('get $word → $found', async ({ word, found }) => {
    const name = found.split('/')[1] ?? '';
    // If two kinds claim the same short name, kubectl warns on stderr, no matter which kind it
    // picks.
    expect(await cluster.kubectl(['get', word, name, '-o', 'name'])).toEqual({
      code: 0,
      stdout: `${found}\n`,
      stderr: '',
    });
  });
});

interface OpenApi {
  readonly description?: string;
  readonly properties?: { readonly [name: string]: OpenApi };
  readonly items?: OpenApi;
  readonly additionalProperties?: OpenApi;
}

/** Counts the fields of a published schema, and lists the fields that have no description. */
function fieldsOf(schema: OpenApi, path: string): { total: number; bare: string[] } {
  let total = 0;
  const bare: string[] = [];
  for (const [name, child] of Object.entries(schema.properties ?? {})) {
    const at = `${path}.${name}`;
    total += 1;
    if (!child.description) bare.push(at);
    const below = fieldsOf(child.items ?? child.additionalProperties ?? child, at);
    total += below.total;
    bare.push(...below.bare);
  }
  return { total, bare };
}
