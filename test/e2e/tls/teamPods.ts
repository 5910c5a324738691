import { join } from 'node:path';
import { build } from 'esbuild';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { MEZZO_IMAGE } from '../../../images/build.ts';
import { type ChartCluster, eventually, lastWords, NAMESPACE } from '../chart/cluster.ts';

const TEAM = `
{apiVersion: v1, kind: Namespace, metadata: {name: team}}
---
{apiVersion: mezzo.dev/v1alpha1, kind: Role, metadata: {name: team}, spec: {path: team, namespaces: [team]}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: scheduler, namespace: team}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: team-offers}
rules: [{apiGroups: [mezzo.dev], resources: [roles], resourceNames: [team], verbs: [offer]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: team-offers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: team-offers}
subjects: [{kind: ServiceAccount, name: scheduler, namespace: team}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: pods, namespace: team}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
subjects: [{kind: ServiceAccount, name: scheduler, namespace: team}]
`;

const podOf = (name: string, url: string): string => `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, namespace: team}
spec:
  serviceAccountName: scheduler
  restartPolicy: Never
  containers:
    - name: scheduler
      image: ${MEZZO_IMAGE.repository}:${MEZZO_IMAGE.tag}
      command: [node, /app/main.mjs, "${url}", ${name}]
      env: [{name: NODE_EXTRA_CA_CERTS, value: /app/ca.crt}]
      volumeMounts: [{name: app, mountPath: /app}, {name: wanted, mountPath: /wanted}]
  volumes:
    - {name: wanted, emptyDir: {}}
    - name: app
      projected:
        sources:
          - configMap: {name: program}
          - configMap: {name: mezzo-ca, optional: true}
          - serviceAccountToken: {audience: mezzo, path: token}
`;

const GET = `for (const url of process.argv.slice(1)) console.log(await fetch(url).then(
  async (reply) => reply.status + ' ' + (await reply.text()).trim().replaceAll('\\n', ' '),
  (error) => error.cause.code))`;

/** The Pods of a team that has no permission in Mezzo's namespace. */
export class TeamPods {
  readonly #cluster: ChartCluster;

  constructor(cluster: ChartCluster) {
    this.#cluster = cluster;
  }

  async prepare(): Promise<void> {
    const outfile = join(this.#cluster.scratch, 'main.mjs');
    const entryPoints = [join(import.meta.dirname, 'framework.ts')];
    await build({
      entryPoints,
      outfile,
      bundle: true,
      minify: true,
      platform: 'node',
      format: 'esm',
    });
    await this.#cluster.apply(TEAM);
    await this.#kubectl('create', 'configmap', 'program', `--from-file=${outfile}`);
  }

  /** Copies the CA into the team's namespace, with the team's own permissions. */
  async copyCa(): Promise<string> {
    const as = '--as=system:serviceaccount:team:scheduler';
    const get = ['get', 'configmap/mezzo-ca', '-n', NAMESPACE, '-o=jsonpath={.data.ca\\.crt}'];
    const ca = await this.#cluster.kubectl([...get, as]);
    await this.#kubectl('create', 'configmap', 'mezzo-ca', `--from-literal=ca.crt=${ca}`, as);
    return ca;
  }

  async startFramework(name: string, url: string): Promise<void> {
    await this.#cluster.apply(podOf(name, url));
    await this.#kubectl('wait', '--for=condition=Ready', `pod/${name}`, '--timeout=110s');
  }

  /** Lets a framework start a task, and waits until the framework has heard that it runs. */
  async run(framework: string, task: string): Promise<void> {
    await this.#node(framework, `fs.writeFileSync('/wanted/${task}', '')`);
    const isRunning = async () => {
      const log = await this.logOf(framework);
      return log.includes(`${task} TASK_RUNNING`) || log;
    };
    await eventually(`${task} to run`, 180_000, isRunning, () => lastWords(this.#cluster));
  }

  logOf(framework: string): Promise<string> {
    return this.#kubectl('logs', framework);
  }

  /** Calls URLs from a Pod without any token. Returns status and body, or an error's code, for each. */
  async get(pod: string, urls: readonly string[]): Promise<readonly string[]> {
    return (await this.#node(pod, GET, ...urls)).trim().split('\n');
  }

  /** The uid, state and restarts of each Pod, by name. */
  async runs(): Promise<Record<string, string>> {
    const { items } = await this.#cluster.get<{ items: Pod[] }>('pods', '-n', 'team');
    return Object.fromEntries(
      items.map(({ metadata: { name, uid, deletionTimestamp }, status }) => [
        name,
        [
          uid,
          deletionTimestamp,
          status?.phase,
          status?.containerStatuses?.[0]?.restartCount,
        ].join(),
      ]),
    );
  }

  #node(pod: string, script: string, ...args: readonly string[]): Promise<string> {
    return this.#kubectl('exec', pod, '--', 'node', '--input-type=module', '-e', script, ...args);
  }

  #kubectl(...args: readonly string[]): Promise<string> {
    return this.#cluster.kubectl(['-n', 'team', ...args]);
  }
}
