import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { load, loadAll } from 'js-yaml';
import { AGENT_METRICS } from '../../../agent-daemonset/src/telemetry/metricTable.ts';
import { staleCrds } from '../../../charts/sync.ts';
import { OPERATOR_METRICS } from '../../../common/ports/metricTable.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec, tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { textAt } from '../../support/markdownLinks.ts';

const CHART = join(REPOSITORY, 'charts', 'mezzo');
const ASSETS_TIMEOUT_MS = 20 * 60_000;

/** Enables every option, so that templates omitted by a default install are linted too. */
const EVERYTHING = [
  '--set=prometheusRule.enabled=true,serviceMonitor.enabled=true,dashboard.enabled=true',
  '--set=networkPolicy.enabled=true,rbac.impersonate.enabled=true',
  '--set=apiServer.host=192.0.2.1,apiServer.port=6443',
  '--set=tls.enabled=true,tls.certManager.enabled=true,tls.certManager.issuerRef.name=internal',
  '--set=agent.mesosApi.enabled=true,agent.executorApi.enabled=true,rbac.markAgentGone=true',
  '--set=journal.store.enabled=true',
  '--set=agent.actuator.enabled=true,agent.actuator.lendMemory=true',
  '--set=console.enabled=true,console.readOnly=true,console.tlsSecretName=pages',
];

let binaries: Awaited<ReturnType<typeof loadBinaries>>;
let scratch: string;

const loadBinaries = () => ensureAssets(['helm', 'helm3', 'helm-unittest', 'promtool']);

beforeAll(async () => {
  binaries = await loadBinaries();
  scratch = await mkdtemp(join(tmpdir(), 'mezzo-chart-'));
}, ASSETS_TIMEOUT_MS);

afterAll(async () => {
  if (scratch !== undefined) await rm(scratch, { recursive: true });
});

interface Rendered {
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

async function render(helm: 'helm' | 'helm3', args: readonly string[]): Promise<Rendered[]> {
  const template = ['template', 'mezzo', CHART, '--namespace', 'mezzo-system'];
  const text = await exec(binaries[helm], [...template, '--kube-version=1.36.0', ...args]);
  return (loadAll(text) as (Rendered | null)[]).filter((document) => document !== null);
}

const byName = (left: Rendered, right: Rendered): number =>
  `${left.kind}/${left.metadata.name}` < `${right.kind}/${right.metadata.name}` ? -1 : 1;

describe('chart', () => {
  test('contains current copies of the CRDs in crds/', async () => {
    expect(await staleCrds()).toEqual([]);
  });

  test('detects a CRD copy that is stale, is missing, or has no source in crds/', async () => {
    const source = await mkdtemp(join(scratch, 'source-'));
    const chart = await mkdtemp(join(scratch, 'chart-'));
    const crd = 'metadata:\n  name: x\n  labels:\n    app.kubernetes.io/part-of: mezzo\nspec:\n';
    await writeFile(join(source, 'a.yaml'), crd);
    await writeFile(join(chart, 'a.yaml'), `${crd}  more: true\n`);
    await writeFile(join(source, 'b.yaml'), crd.replace('part-of: mezzo', 'part-of: x'));
    await writeFile(join(chart, 'c.yaml'), crd);
    expect(await staleCrds({ source, chart })).toEqual([
      'charts/mezzo/files/crds/a.yaml differs from crds/a.yaml',
      'crds/b.yaml: metadata must hold a name and the label app.kubernetes.io/part-of, nothing else',
      'charts/mezzo/files/crds/b.yaml is missing',
      'charts/mezzo/files/crds/c.yaml has no source in crds/',
    ]);
  });

  test.each(['helm', 'helm3'] as const)(
    'passes %s lint --strict',
    async (helm) => {
      const lint = ['lint', '--strict', '--kube-version=1.36.0', CHART];
      await exec(binaries[helm], lint);
      await exec(binaries[helm], [...lint, ...EVERYTHING]);
    },
    60_000,
  );

  test('renders the same objects with helm 3 and helm 4', async () => {
    const [four, three] = await Promise.all([
      render('helm', EVERYTHING),
      render('helm3', EVERYTHING),
    ]);
    expect(four.length).toBeGreaterThan(30);
    expect(four.toSorted(byName)).toEqual(three.toSorted(byName));
  }, 60_000);

  test('renders the same twice with default values, where a policy sets the gate', async () => {
    const once = () => exec(binaries.helm, ['template', 'mezzo', CHART, '--kube-version=1.36.0']);
    expect(await once()).toBe(await once());
  }, 60_000);

  test('renders large numbers in the CRDs unchanged', async () => {
    const job = (await render('helm', [])).find(
      ({ metadata }) => metadata.name === 'adhocjobs.mezzo.dev',
    );
    const source = await readFile(join(CHART, 'files', 'crds', 'mezzo.dev_adhocjobs.yaml'), 'utf8');
    expect(job).toHaveProperty('spec', (load(source) as { spec: unknown }).spec);
  });

  test.each([
    ['operator.replica=2', "additional properties 'replica' not allowed"],
    ['operator.replicas=-1', 'minimum: got -1, want 0'],
    ['image.pullPolicy=Sometimes', "must be one of 'Always', 'IfNotPresent', 'Never'"],
    ['uninstall.tasks=drop', "must be one of '', 'stop', 'keep'"],
    ['image.digest=latest', 'does not match pattern'],
    ['operator.limits.max-stream=1', 'max-stream'],
    ['service.httpsPort=null', 'the value service.httpsPort is missing'],
    ['tls.enabled=true', 'tls.enabled needs tls.secretName'],
    ['journal.store.enabled=true,journal.secret=x', 'the journal is kept in one place'],
    ['prometheusRule.alerts.X.fro=1h', "additional properties 'fro' not allowed"],
  ])('rejects --set %s and explains why', async (set, message) => {
    const result = await tryExec(binaries.helm, ['template', 'mezzo', CHART, `--set=${set}`]);
    expect(result.code).not.toBe(0);
    expect(result.stderr).toContain(message);
  });

  test('is a dependency that a parent chart switches on and off', async () => {
    const parent = await mkdtemp(join(tmpdir(), 'parent-chart-'));
    const dependencies = [{ name: 'mezzo', version: '*', condition: 'mezzo.enabled' }];
    const chart = { apiVersion: 'v2', name: 'platform', version: '1.0.0', dependencies };
    try {
      await cp(CHART, join(parent, 'charts', 'mezzo'), { recursive: true });
      await writeFile(join(parent, 'Chart.yaml'), JSON.stringify(chart));
      for (const isOn of [true, false]) {
        const set = `--set=mezzo.enabled=${isOn},mezzo.image.repository=mezzo`;
        const text = await exec(binaries.helm, ['template', 'platform', parent, set]);
        expect(text.includes('kind: Deployment')).toBe(isOn);
      }
    } finally {
      await rm(parent, { recursive: true });
    }
  });

  test('documents every value', async () => {
    const schema = JSON.parse(await readFile(join(CHART, 'values.schema.json'), 'utf8')) as Schema;
    const values = load(await readFile(join(CHART, 'values.yaml'), 'utf8'));
    expect(undeclared(schema, values, 'values')).toEqual([]);
    expect(missing(schema, values, 'values')).toEqual([]);
  });

  test('passes its helm-unittest suites', async () => {
    const output = await exec(binaries['helm-unittest'], ['--strict', CHART]);
    expect(Number(/^Tests: +([0-9]+) passed/m.exec(output)?.[1])).toBeGreaterThan(50);
  }, 120_000);
});

describe('Prometheus rules', () => {
  test('pass promtool check rules', async () => {
    await exec(binaries.promtool, ['check', 'rules', join(CHART, 'files', 'rules.yaml')]);
  });

  test('pass their promtool unit tests', async () => {
    const folder = join(CHART, 'tests-prometheus');
    const files = (await readdir(folder)).filter((name) => name.endsWith('_test.yaml'));
    expect(files.length).toBeGreaterThan(0);
    await exec(binaries.promtool, ['test', 'rules', ...files], {
      cwd: folder,
      timeoutMs: 290_000,
    });
  }, 300_000);

  test('are rendered unchanged into the PrometheusRule', async () => {
    const rules = (await render('helm', ['--set=prometheusRule.enabled=true'])).find(
      ({ kind }) => kind === 'PrometheusRule',
    );
    const file = load(await readFile(join(CHART, 'files', 'rules.yaml'), 'utf8'));
    expect(rules).toHaveProperty('spec', file);
  });

  test('each alert links to a section of the manual that names the alert', async () => {
    const found = await alerts();
    expect(found.length).toBeGreaterThan(0);
    for (const { alert, runbook } of found) {
      expect(runbook).toMatch(/^docs\/guide\/(alerts|recovery)\.md#/);
      expect(textAt(join(REPOSITORY, runbook))).toMatch(
        new RegExp(`^## ${alert}$|\`${alert}\``, 'm'),
      );
    }
  });

  test('each alert has a test in which it fires and a test in which it does not', async () => {
    const folder = join(CHART, 'tests-prometheus');
    const texts = await Promise.all(
      (await readdir(folder)).map((name) => readFile(join(folder, name), 'utf8')),
    );
    const seen = texts
      .flatMap((text) => (load(text) as AlertTests).tests)
      .flatMap((alertTest) => alertTest.alert_rule_test ?? [])
      .map(({ alertname, exp_alerts = [] }) => `${alertname} ${exp_alerts.length > 0}`);
    const wanted = (await alerts()).flatMap(({ alert }) => [`${alert} true`, `${alert} false`]);
    expect(wanted.filter((expectation) => !seen.includes(expectation))).toEqual([]);
  });
});

describe('rules and dashboards', () => {
  test('query only metrics that the processes export', async () => {
    const served = new Set(
      Object.entries({ ...OPERATOR_METRICS, ...AGENT_METRICS }).flatMap(([name, { type }]) =>
        type === 'histogram' ? [`${name}_bucket`, `${name}_count`, `${name}_sum`] : [name],
      ),
    );
    const folder = join(CHART, 'files', 'dashboards');
    const dashboards = (await readdir(folder)).map((name) => join(folder, name));
    expect(dashboards.length).toBeGreaterThan(1);
    for (const file of [join(CHART, 'files', 'rules.yaml'), ...dashboards]) {
      const text = await readFile(file, 'utf8');
      // Skip the names of recording rules, which have a colon before the metric name.
      const asked = [...text.matchAll(/(?<![:\w])mezzo_\w+/g)].map(([name]) => name);
      expect(asked.length).toBeGreaterThan(0);
      expect(asked.filter((name) => !served.has(name))).toEqual([]);
    }
  });
});

async function alerts(): Promise<readonly { alert: string; runbook: string }[]> {
  const file = load(await readFile(join(CHART, 'files', 'rules.yaml'), 'utf8')) as RuleFile;
  return file.groups.flatMap(({ rules }) =>
    rules.flatMap(({ alert, annotations }) =>
      alert === undefined ? [] : [{ alert, runbook: annotations?.runbook ?? '' }],
    ),
  );
}

interface AlertTests {
  readonly tests: readonly {
    readonly alert_rule_test?: readonly {
      readonly alertname: string;
      readonly exp_alerts?: readonly object[];
    }[];
  }[];
}

interface RuleFile {
  readonly groups: readonly {
    readonly rules: readonly {
      readonly alert?: string;
      readonly annotations?: { readonly runbook?: string };
    }[];
  }[];
}

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
}

/** Returns the paths of values that the schema does not declare. */
function undeclared(schema: Schema | undefined, value: unknown, path: string): string[] {
  if (schema === undefined) return [path];
  const { properties } = schema;
  if (properties === undefined || typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    undeclared(properties[name], inner, `${path}.${name}`),
  );
}

/**
 * Returns the paths that the schema declares but values.yaml lacks. Ignores Helm's `global` and the
 * fields of probes.
 */
function missing(schema: Schema, value: unknown, path: string): string[] {
  if (schema.properties === undefined) return [];
  if (/Probe$|\.resources$/.test(path)) return [];
  return Object.entries(schema.properties).flatMap(([name, inner]) => {
    // Only a parent chart sets these.
    if (path === 'values' && ['global', 'enabled'].includes(name)) return [];
    const there = typeof value === 'object' && value !== null && name in value;
    const innerPath = `${path}.${name}`;
    if (!there) return [innerPath];
    return missing(inner, (value as Record<string, unknown>)[name], innerPath);
  });
}
