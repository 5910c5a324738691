import { clusterDir } from '../../local-cluster/support/paths.ts';
import type { Course, Notes } from './guideSteps.ts';
import { RUNBOOKS } from './runbookNotes.ts';

/** Name of the local cluster on which the guides are tested. */
export const CLUSTER = 'guides';

export const COURSES: readonly Course[] = [
  { reads: [['README.md', 'Install it on your cluster']] },
  {
    only: 'cluster',
    reads: [
      ['README.md'],
      ['docs/guide/journal.md'],
      ['docs/guide/troubleshooting.md'],
      ...Object.keys(RUNBOOKS).map((page) => [page] as const),
    ],
  },
  { only: 'cluster', reads: [['docs/guide/install.md']] },
  { only: 'cluster', reads: [['docs/guide/any-pod.md']] },
  { only: 'mezzo', reads: [['docs/guide/processes.md'], ['docs/guide/dependencies.md']] },
  { only: 'mezzo', reads: [['docs/guide/dividing.md']] },
  { only: 'mezzo', reads: [['docs/guide/stages.md']] },
  {
    only: 'mezzo',
    reads: [
      ['docs/guide/jobs.md', 'Tiers and preemption'],
      ['docs/guide/pending.md'],
      ['docs/guide/jobs.md', 'Clean up'],
      ['docs/guide/updates.md'],
      ['docs/guide/jobs.md'],
      ['docs/guide/from-a-deployment.md'],
      ['docs/guide/gitops.md'],
    ],
  },
];

const KUBECONFIG = '~/.cache/mezzo/clusters/mezzo/kubeconfig';
const OUR_KUBECONFIG = `${clusterDir(CLUSTER)}/kubeconfig`;
const DETACHED = `--detach --name ${CLUSTER}`;

const NAMED = { why: 'the page names the command, and asks nobody to type it' };
const WAITS = { why: 'the next command is repeated until it shows what it should' };

/** The nodes have no registry, so they load the image from a file that all clusters share. */
const IMAGE = 'registry.example.com/mezzo';
const FILE = '"$TMPDIR/mezzo.tar"';
const onNodes = (command: string): string =>
  `ls "$(dirname "$KUBECONFIG")"/mezzo-node-*/containerd.sock | xargs -I{} ctr -a {} -n k8s.io images ${command}`;
const BUILD = {
  why: 'there may be no Docker',
  instead: `test -e ${FILE} || npm run images -- ${FILE} ${IMAGE}:0.1.0`,
};
const PUSH = { why: 'there is no registry', instead: onNodes(`import ${FILE}`) };
/**
 * The local cluster's storage class does not provision volumes, so request 1 GiB, the size of the
 * existing volumes.
 */
const INSTALL = { first: "echo 'journal: {store: {enabled: true, size: 1Gi}}' >> mezzo.yaml" };
/** The local nodes share a machine, so each kubelet has a cgroup root that ends with its name. */
const CGROUP_ROOT = `kubectl get --raw /api/v1/nodes/mezzo-node-1/proxy/configz |
  sed -E 's|.*"cgroupRoot":"([^"]*)/.*|agent: {cgroupRoot: "\\1/$(MEZZO_NODE_NAME)"}|' >> mezzo.yaml`;

export const NOTES: { readonly [page: string]: Notes } = {
  ...RUNBOOKS,
  'README.md': {
    values: {
      '--detach': DETACHED,
      [KUBECONFIG]: OUR_KUBECONFIG,
      // The reader's folder has no node_modules; mezzo is on the PATH.
      'npx mezzo': 'mezzo',
      'npm run down': `npm run down -- --name ${CLUSTER}`,
    },
    commands: {
      'npm test': { why: 'it is not a part of any drill' },
      'docker build…': { why: BUILD.why, instead: `(${BUILD.instead}) && ${PUSH.instead}` },
      'helm install…': INSTALL,
    },
  },
  'docs/guide/any-pod.md': {
    commands: {
      'docker build…': BUILD,
      'docker push…': PUSH,
      'helm install…': { first: `${INSTALL.first} && ${CGROUP_ROOT}` },
    },
  },
  'docs/guide/dividing.md': {},
  'docs/guide/processes.md': {},
  'docs/guide/stages.md': {},
  'docs/guide/install.md': {
    values: { 'node NODE': 'node mezzo-node-1', 'NAME-': 'cpu-model.id-' },
    commands: {
      'docker build…': BUILD,
      'docker push…': PUSH,
      'helm install mezzo…': INSTALL,
      'mezzo task history': NAMED,
      'helm upgrade mezzo…': {
        first: `${onNodes(`tag ${IMAGE}:0.1.0 ${IMAGE}:0.2.0`)} && sed -i s/0.1.0/0.2.0/ mezzo.yaml`,
      },
      'kubectl apply --server-side --force-conflicts -f crds/': {
        why: 'here Helm manages the CRDs, and would name the conflict in "Install again"',
        instead: 'kubectl apply --server-side --force-conflicts -f crds/ --dry-run=server',
      },
      'helm rollback': NAMED,
      'helm uninstall --no-hooks': NAMED,
    },
  },
  'docs/guide/journal.md': {
    values: {
      PASSWORD: 'secret',
      // Port 8080 may be in use.
      'service/mezzo 8080': 'service/mezzo $FREE_PORT:8080',
      '127.0.0.1:8080': "127.0.0.1:'$FREE_PORT'",
    },
    commands: {
      'mezzo task history hello': { first: 'kubectl scale sj/hello --replicas=2' },
      'npm run up': NAMED,
      'mezzo up': NAMED,
      'helm template': NAMED,
      'helm diff': NAMED,
    },
  },
  'docs/guide/troubleshooting.md': {
    values: {
      'sj NAME': 'sj hello',
      'name=JOB': 'name=hello',
      'mcron NAME': 'mcron tick',
      'mmw NAME': 'mmw drain-mezzo-node-2',
      NODE: 'mezzo-node-1',
      'npm run status': `npm run status -- --name ${CLUSTER}`,
      'npm run up': `npm run up -- ${DETACHED}`,
    },
    commands: {
      // Creates an object of each kind. The example job `hello` has a different role from the job
      // in README.md.
      'kubectl -n mezzo-system get pods': {
        first: 'kubectl delete sj hello && kubectl apply -f local-cluster/examples/',
      },
      'helm install': NAMED,
      'helm install --wait': NAMED,
      'helm uninstall': NAMED,
      'kubectl apply --server-side -f crds/': { why: 'the CRDs are there, and Helm manages them' },
      'kubectl describe mmw NAME': { first: 'mezzo agent drain mezzo-node-2' },
    },
  },
  'docs/guide/jobs.md': {
    values: { '--detach': DETACHED, [KUBECONFIG]: OUR_KUBECONFIG },
    commands: {
      'npm run package…': { why: 'mezzo is on the PATH' },
      'sleep 20': WAITS,
      'sleep 90': WAITS,
    },
  },
  'docs/guide/dependencies.md': {
    commands: { 'mezzo job retry NAME': NAMED, 'mezzo job stop NAME': NAMED },
  },
  'docs/guide/pending.md': {
    values: { NAME: 'greedy', NODE: 'mezzo-node-1' },
    commands: {
      'mezzo what-if -f job.yaml': {
        first: 'kubectl apply view-last-applied sj/greedy > job.yaml',
      },
      'kubectl taint node NODE gpu-': {
        first: 'kubectl taint node mezzo-node-1 gpu=yes:NoSchedule',
      },
    },
  },
  'docs/guide/updates.md': {},
  'docs/guide/gitops.md': {
    commands: {
      'kubectl -n argocd patch…': {
        first: 'kubectl create namespace argocd && kubectl -n argocd create configmap argocd-cm',
      },
    },
  },
  'docs/guide/from-a-deployment.md': {
    commands: {
      // Wait until the Service of job `web` from jobs.md is gone. Otherwise the pending deletion
      // would remove the new Service.
      'kubectl apply -f examples/jobs/from-deployment/before.yaml': {
        first: 'kubectl wait --for=delete service/web --timeout=5m',
      },
    },
  },
};
