import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { dump, load } from 'js-yaml';
import { joinHostPort } from '../../../common/model/addresses.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { Prometheus, type ScrapeTarget } from '../../../local-cluster/prometheus.ts';
import { CHART, type ChartCluster, NAMESPACE, RELEASE, secretOf } from './cluster.ts';

// Does for the chart's monitors what the Prometheus Operator would do.

interface KeyIn {
  readonly name: string;
  readonly key: string;
}

interface Endpoint {
  readonly port: string;
  readonly path: string;
  readonly scheme: string;
  readonly honorLabels?: boolean;
  readonly tlsConfig: { readonly serverName: string; readonly ca: { readonly configMap: KeyIn } };
  readonly authorization: { readonly credentials: KeyIn };
  readonly relabelings?: readonly { readonly targetLabel: string }[];
}

interface Monitor {
  readonly kind: 'ServiceMonitor' | 'PodMonitor';
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly selector: { readonly matchLabels: Labels };
    readonly endpoints?: readonly Endpoint[];
    readonly podMetricsEndpoints?: readonly Endpoint[];
  };
}

interface Service {
  readonly spec: {
    readonly selector: Labels;
    readonly ports: readonly { readonly name: string; readonly targetPort: string }[];
  };
}

type Labels = Readonly<Record<string, string>>;

/** Renders one of the chart's templates. */
export async function rendered<T>(
  cluster: ChartCluster,
  template: string,
  ...sets: readonly string[]
): Promise<T> {
  const only = [`--namespace=${NAMESPACE}`, `--show-only=templates/${template}.yaml`];
  const values = sets.map((set) => `--set=${set}`);
  return load(await cluster.helm('helm', 'template', RELEASE, CHART, ...only, ...values)) as T;
}

/**
 * Renders the chart's rules. Alerts keep their thresholds, but wait for a shorter time before they
 * fire. The rules on waste look at a minute instead of a day, and need 18 seconds of history.
 */
async function renderedRules(cluster: ChartCluster): Promise<string> {
  const short = ['AllocatedCpuUnused', 'MezzoNoLeader'].map(
    (alert) => `prometheusRule.alerts.${alert}.for=5s`,
  );
  const sets = ['prometheusRule.enabled=true', ...short];
  const { spec } = await rendered<{ spec: object }>(cluster, 'monitoring/prometheusrule', ...sets);
  return dump(spec).replaceAll('[1d:5m]', '[1m:250ms]').replaceAll(':max[10m]', ':max[10s]');
}

async function selected<T>(cluster: ChartCluster, kind: string, by: Labels): Promise<readonly T[]> {
  const selector = Object.entries(by).map((pair) => pair.join('='));
  return (await cluster.get<{ items: T[] }>(kind, '-n', NAMESPACE, '-l', selector.join())).items;
}

function endpointOf({ spec }: Monitor): Endpoint {
  const [endpoint, ...others] = spec.endpoints ?? spec.podMetricsEndpoints ?? [];
  if (endpoint === undefined || others.length > 0) throw new Error('expected one endpoint');
  return endpoint;
}

async function jobOf(cluster: ChartCluster, monitor: Monitor): Promise<object> {
  const { path, scheme, honorLabels = false, tlsConfig, authorization } = endpointOf(monitor);
  const [ca, token] = [tlsConfig.ca.configMap, authorization.credentials];
  const { data } = await cluster.get<{ data: Labels }>('configmap', ca.name, '-n', NAMESPACE);
  const caFile = join(cluster.scratch, `${monitor.metadata.name}-ca.crt`);
  await writeFile(caFile, data[ca.key] ?? '');
  return {
    metrics_path: path,
    scheme,
    honor_labels: honorLabels,
    tls_config: { server_name: tlsConfig.serverName, ca_file: caFile },
    authorization: { credentials: await secretOf(cluster, token.name, token.key) },
  };
}

async function targetsOf(cluster: ChartCluster, monitor: Monitor): Promise<ScrapeTarget[]> {
  const { port, relabelings = [] } = endpointOf(monitor);
  let [labels, portName] = [monitor.spec.selector.matchLabels, port];
  if (monitor.kind === 'ServiceMonitor') {
    const [service] = await selected<Service>(cluster, 'services', labels);
    labels = service?.spec.selector ?? {};
    portName = service?.spec.ports.find(({ name }) => name === port)?.targetPort ?? '';
  }
  const hasNode = relabelings.some(({ targetLabel }) => targetLabel === 'node');
  return (await selected<Pod>(cluster, 'pods', labels))
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .flatMap(({ spec, status }) =>
      (spec.containers[0]?.ports ?? [])
        .filter(({ name }) => name === portName)
        .map(({ containerPort }) => ({
          job: monitor.metadata.name,
          address: joinHostPort(status?.podIP ?? '', containerPort),
          labels: hasNode ? { node: spec.nodeName ?? '' } : {},
        })),
    );
}

/** Starts a Prometheus with the chart's rules, which scrapes what the chart's monitors name. */
export async function startMonitoring(cluster: ChartCluster, host?: string): Promise<Prometheus> {
  const jobs: Record<string, object> = {};
  const targets: ScrapeTarget[] = [];
  for (const template of ['monitoring/servicemonitor', 'agent/podmonitor']) {
    const monitor = await rendered<Monitor>(cluster, template, 'serviceMonitor.enabled=true');
    jobs[monitor.metadata.name] = await jobOf(cluster, monitor);
    targets.push(...(await targetsOf(cluster, monitor)));
  }
  const prometheus = await Prometheus.start(cluster.scratch, await renderedRules(cluster), {
    jobs,
    host,
  });
  await prometheus.scrape(targets);
  return prometheus;
}
