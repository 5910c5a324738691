import { BUILD, IMAGE, INSTALL, PUSH } from './commonNotes.ts';
import type { Course, Notes } from './guideSteps.ts';

/** The guides that put existing workloads under Mezzo. */
export const ADOPTION_COURSES: readonly Course[] = [
  { only: 'cluster', reads: [['docs/guide/first-hour.md']] },
  { only: 'cluster', reads: [['examples/tours/any-pod.md']] },
  { only: 'mezzo', reads: [['examples/tours/dividing.md']] },
  { only: 'mezzo', reads: [['docs/guide/teams.md']] },
];

const DATABASE = `kubectl -n shop get pod db-0 db-1 --no-headers -o custom-columns=:.metadata.uid,:.metadata.deletionTimestamp,:.status.phase,:.status.containerStatuses[0].restartCount`;
const LATECOMERS = `kubectl get pods -A -l 'app in (etl,train)' -o name`;
const PODS_THAT_STAY = `{ ${DATABASE} && ${LATECOMERS}; }`;
const NOTHING_RESTARTED = `${PODS_THAT_STAY} | diff before.txt -`;

const ready = (namespace: string, deployment: string, replicas: number): string =>
  `kubectl -n ${namespace} wait deployment/${deployment} --for=jsonpath='{.status.readyReplicas}'=${replicas} --timeout=3m`;

/** Four of the twelve Pods for each team, as Kubernetes counts them. Two of shop's are the database. */
const EQUAL_SHARES = [
  ready('shop', 'web', 2),
  ready('data', 'etl', 4),
  ready('ml', 'train', 4),
].join(' && ');
const NO_GATE_LEFT = `test -z "$(kubectl get pods -A -o jsonpath='{.items[*].spec.schedulingGates}')"`;

const RELEASE = 'mezzo charts/mezzo -n mezzo-system -f mezzo.yaml --wait';
const podSecurity = (level: string): string =>
  `kubectl label namespace mezzo-system --overwrite pod-security.kubernetes.io/enforce=${level}`;

/** Installs Mezzo without the node agent, and then adds it as first-hour.md describes. */
const AGENT_ADDED_LATER = [
  BUILD.instead,
  PUSH.instead,
  `echo 'image: {repository: ${IMAGE}}' > mezzo.yaml`,
  "echo 'operator: {sharing: {reclaim: FairShare, minRunSeconds: 0}}' >> mezzo.yaml",
  INSTALL.first,
  'kubectl create namespace mezzo-system',
  podSecurity('restricted'),
  `helm install ${RELEASE} --set agent.enabled=false`,
  podSecurity('privileged'),
  `helm upgrade ${RELEASE}`,
].join(' && ');

export const ADOPTION_NOTES: { readonly [page: string]: Notes } = {
  'docs/guide/first-hour.md': {
    commands: {
      'npm run package…': { why: 'test/e2e/install.test.ts installs the command' },
      'docker build…': BUILD,
      'docker push…': PUSH,
      'kubectl create namespace mezzo-system': {
        first: `${ready('shop', 'web', 7)} && ${PODS_THAT_STAY} > before.txt`,
      },
      'helm install…': INSTALL,
      'mezzo doctor': { first: `${EQUAL_SHARES} && ${NOTHING_RESTARTED}` },
      'kubectl delete namespace mezzo-system': {
        first: `${EQUAL_SHARES} && ${NOTHING_RESTARTED} && ${NO_GATE_LEFT}`,
      },
    },
  },
  'examples/tours/any-pod.md': {
    commands: { 'kubectl create namespace shop': { first: AGENT_ADDED_LATER } },
  },
  'examples/tours/dividing.md': {},
  'examples/tours/idle-cpu.md': {},
  'docs/guide/teams.md': {},
};
