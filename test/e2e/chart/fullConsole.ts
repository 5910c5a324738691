import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addressIn } from '../../../local-cluster/nodes/addressPlan.ts';
import { createAuthority, issue } from '../../../local-cluster/pki/certificate.ts';
import { startPostgres } from '../../../local-cluster/postgres.ts';
import type { Prometheus } from '../../../local-cluster/prometheus.ts';
import { type ChartCluster, installChart, NAMESPACE, startChartCluster } from './cluster.ts';
import { startMonitoring } from './monitors.ts';

/** The common name of the console's certificate. */
export const CONSOLE_NAME = 'mezzo.example.com';

/** As in docs/guide/journal.md. */
const JOURNAL_VALUES = [
  '--set=journal.secret=journal',
  '--set-json=operator.extraVolumes=[{"name":"database-ca","secret":{"secretName":"journal","items":[{"key":"ca.crt","path":"ca.crt"}]}}]',
  '--set-json=operator.extraVolumeMounts=[{"name":"database-ca","mountPath":"/etc/journal"}]',
];

interface Installed {
  readonly cluster: ChartCluster;
  readonly prometheus: Prometheus;
}

export interface FullConsole extends Installed {
  /** The console's Pod. Its address is not local, so a browser keeps a login only over TLS. */
  readonly url: string;
  /** The URL of the journal's database. */
  readonly database: string;
  readonly stop: () => Promise<void>;
}

const createSecret = (cluster: ChartCluster, name: string, data: Record<string, string>) =>
  cluster.apply(
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name, namespace: NAMESPACE },
      stringData: data,
    }),
  );

/** Enables the console as docs/guide/console.md describes, and returns its URL. */
async function enableConsole({ cluster, prometheus }: Installed): Promise<string> {
  const authority = await createAuthority('console');
  const { key, certificate } = await issue(authority, {
    commonName: CONSOLE_NAME,
    hosts: [CONSOLE_NAME],
  });
  await createSecret(cluster, 'console-tls', { 'tls.crt': certificate, 'tls.key': key });
  await installChart(
    cluster,
    ...JOURNAL_VALUES,
    '--set=console.enabled=true,console.tlsSecretName=console-tls',
    `--set=console.prometheusUrl=${prometheus.url}`,
    // This cluster has no DNS.
    `--set=console.extraArgs={--operator-url,https://${addressIn(cluster.serviceCidr, 200)}:8443}`,
  );
  const pods = ['get', 'pods', '-n', NAMESPACE, '-l', 'app.kubernetes.io/component=console'];
  const address = await cluster.kubectl([...pods, '-o=jsonpath={.items[0].status.podIP}']);
  return `https://${address}:8090/console/`;
}

/**
 * Starts a cluster with the chart, a PostgreSQL journal, Prometheus, and the console over TLS. The
 * two servers listen at this machine's address on the cluster's network. `beforeConsole` runs when
 * everything but the console is up.
 */
export async function startFullConsole(
  beforeConsole?: (installed: Installed) => Promise<void>,
): Promise<FullConsole> {
  const cluster = await startChartCluster();
  const stops = [() => cluster.stop()];
  const stop = async (): Promise<void> => {
    for (const end of stops.toReversed()) await end();
  };
  try {
    const host = cluster.advertiseAddress;
    const dir = await mkdtemp(join(tmpdir(), 'postgres-'));
    stops.push(() => rm(dir, { recursive: true }));
    const authority = await createAuthority('private');
    const identity = await issue(authority, { commonName: 'database', hosts: [host] });
    const postgres = await startPostgres(dir, identity, host);
    stops.push(() => postgres.process.stop());
    const database = `postgres://mezzo:${encodeURIComponent(postgres.password)}@${host}:${postgres.port}/postgres`;
    await cluster.kubectl(['create', 'namespace', NAMESPACE]);
    await createSecret(cluster, 'journal', {
      url: `${database}?sslmode=verify-full&sslrootcert=/etc/journal/ca.crt`,
      'ca.crt': authority.certificate,
    });
    await installChart(cluster, ...JOURNAL_VALUES);
    const prometheus = await startMonitoring(cluster, host);
    stops.push(() => prometheus.stop());
    await beforeConsole?.({ cluster, prometheus });
    const url = await enableConsole({ cluster, prometheus });
    return { cluster, prometheus, url, database, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
