import { RETAG } from '../commonNotes.ts';

/** One thing that a user does. Its commands only begin it, and wait for its end. */
export interface Scene {
  readonly name: string;
  readonly commands: readonly string[];
}

/** The time for a Pod to stop, for the leader to change, and for the replacement to start. */
export const RESTART_SECONDS = 45;
/** A fair share takes only Pods that have run five minutes, after a wait of 30 seconds. */
const RECLAIM_SECONDS = 400;

const DEPLOYMENTS = ['shop/web', 'shop/cart', 'data/etl', 'data/api', 'ml/train'];
export const SERVICES = [...DEPLOYMENTS, 'shop/db', 'ads/bids', 'mezzo-system/mezzo-operator'];

const apply = (file: string): string => `kubectl apply -f test/drill/secondDay/${file}.yaml`;
const within = (seconds: number, condition: string): string =>
  `(SECONDS=0; until ${condition}; do test $SECONDS -lt ${seconds} || exit 1; sleep 3; done)`;
const prints = (command: string, text: string): string =>
  `out=$(${command}) && test "$out" = '${text}'`;

const READY = `kubectl get deployments,statefulsets -A --no-headers -o custom-columns=:.metadata.name,:.status.readyReplicas`;
/** The journal has a local volume here, so it waits for its node. */
const ALL_SERVE = prints(`${READY} | awk '$2 == "<none>" && $1 != "mezzo-journal"'`, '');
/** On a full cluster some replicas always wait, so `kubectl rollout status` would never end. */
const NO_OLD_POD_RUNS = prints(
  `kubectl get pods -A -o name --field-selector status.phase=Running -l '!version,app in (${DEPLOYMENTS.map((path) => path.split('/')[1]).join()})'`,
  '',
);
const rollOut = (path: string): string =>
  `kubectl -n ${path.replace('/', ' patch deployment ')} -p '{"spec":{"template":{"metadata":{"labels":{"version":"two"}}}}}'`;

/** The node stays closed until all services run, so that its return hides no outage. */
const drain = (node: string): readonly Scene[] => [
  {
    name: `drain of ${node}`,
    commands: [
      `kubectl drain ${node} --ignore-daemonsets --delete-emptydir-data --timeout=3m`,
      'kubectl -n mezzo-system rollout status deployment --timeout=90s',
      within(2 * RESTART_SECONDS, ALL_SERVE),
      // Reclaim begins after 30 seconds.
      'sleep 45',
    ],
  },
  {
    name: `return of ${node}`,
    commands: [
      `kubectl uncordon ${node}`,
      'sleep 20',
      'kubectl -n shop rollout status statefulset/db --timeout=30s',
      within(RESTART_SECONDS, ALL_SERVE),
    ],
  },
];

export const SCENES: readonly Scene[] = [
  {
    name: 'new services and a budget',
    commands: [
      // The cart needs the last free room: with the budget, its team has neither share nor a spare Pod left.
      `${apply('morning')} -l app=cart`,
      within(RESTART_SECONDS, ALL_SERVE),
      apply('morning'),
      within(2 * RESTART_SECONDS, ALL_SERVE),
    ],
  },
  {
    name: 'rollout of every Deployment',
    commands: [
      ...DEPLOYMENTS.map(rollOut),
      within(RECLAIM_SECONDS, `${NO_OLD_POD_RUNS} && ${ALL_SERVE}`),
    ],
  },
  ...drain('mezzo-node-1'),
  ...drain('mezzo-node-2'),
  { name: 'arrival of a team', commands: [apply('newTeam'), within(RECLAIM_SECONDS, ALL_SERVE)] },
  {
    name: 'run of a CronJob',
    commands: [
      apply('cronJob'),
      `kubectl -n ads wait cronjob.batch/report --for=jsonpath='{.status.lastSuccessfulTime}' --timeout=${RECLAIM_SECONDS}s`,
    ],
  },
  {
    name: 'upgrade of Mezzo',
    commands: [
      RETAG,
      'helm upgrade mezzo charts/mezzo -n mezzo-system -f mezzo.yaml --wait',
      within(RESTART_SECONDS, ALL_SERVE),
    ],
  },
];
