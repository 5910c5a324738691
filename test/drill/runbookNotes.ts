import { join } from 'node:path';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { anchorsOf, textAt } from '../support/markdownLinks.ts';
import { commandsIn } from './guidePage.ts';
import type { Notes } from './guideSteps.ts';

// A runbook is a section of the pages on alerts and on recovery. The runbooks are followed on a
// cluster with the chart and the jobs of local-cluster/examples.

const ALERTS = 'docs/guide/alerts.md';
const RECOVERY = 'docs/guide/recovery.md';
const KUBECTL = 'kubectl -n mezzo-system';
const LOGS = `${KUBECTL} logs -l…`;
const HELLO = { NAMESPACE: 'default', NAME: 'hello' };
const NODE = { NODE: 'mezzo-node-1' };
const FRAMEWORK = { FRAMEWORK: 'render' };
const LEADER = `$(${KUBECTL} get lease mezzo-operator -o jsonpath='{.spec.holderIdentity}' | cut -d_ -f1)`;
const AN_OPERATOR = `$(${KUBECTL} get pods -l app.kubernetes.io/component=operator -o jsonpath='{.items[0].metadata.name}')`;

const ADD_FRAMEWORK = `echo '${JSON.stringify({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'Framework',
  metadata: { name: 'render' },
  spec: { principal: 'system:serviceaccount:default:render' },
})}' | kubectl apply -f -`;

/** The section whose heading is the name of an alert. */
export const runbookOf = (alert: string): string => `${ALERTS}#${alert.toLowerCase()}`;

/** A leader that loses its lease exits, and its container is restarted. */
const DEPOSE_LEADER = [
  `leader=${LEADER}`,
  `${KUBECTL} patch lease mezzo-operator --type=merge -p '{"spec":{"holderIdentity":"other"}}'`,
  `${KUBECTL} wait pod/$leader --for=jsonpath='{.status.containerStatuses[0].restartCount}'=1 --timeout=3m`,
].join(' && ');

/**
 * These runbooks run last, in this order, because their commands restart the operator or remove a
 * node.
 */
const DISRUPTIVE: { readonly [section: string]: Notes } = {
  [runbookOf('MezzoLeaderChanges')]: {
    values: { POD: '$leader' },
    commands: { [`${KUBECTL} logs --previous…`]: { first: DEPOSE_LEADER } },
  },
  [runbookOf('MezzoLedgerDrift')]: {
    values: { ...NODE, POD: AN_OPERATOR },
    commands: { [LOGS]: { findsNothing: 'only a bug causes drift' } },
  },
  [`${RECOVERY}#a-backup-was-restored`]: {},
  [runbookOf('MezzoMemoryHigh')]: {},
  [`${RECOVERY}#the-crds-were-deleted`]: {
    commands: { 'helm upgrade': { why: 'the page names the command; journal.md runs it' } },
  },
  [`${RECOVERY}#a-node-is-lost`]: { values: { NODE: 'mezzo-node-2' } },
};

const HARMLESS: { readonly [alert: string]: Notes } = {
  AllocatedCpuUnused: {
    values: { ROLE: 'eng/web' },
    commands: {
      'kubectl set resources…': {
        why: 'the examples have no Deployment; test/integration/chart/unusedRunbooks applies the change',
      },
    },
  },
  AllocatedMemoryUnused: { values: { ROLE: 'eng/web' } },
  CronRunsMissed: { values: { NAMESPACE: 'default', NAME: 'tick' } },
  GuaranteeUnmet: {
    values: FRAMEWORK,
    commands: { 'mezzo framework why…': { first: ADD_FRAMEWORK } },
  },
  JobOversized: {
    values: HELLO,
    commands: { 'kubectl get sj…': { findsNothing: 'sizing needs a longer history' } },
  },
  MezzoCertificateExpires: { commands: { [LOGS]: { findsNothing: 'no certificate expires' } } },
  MezzoGateFails: { commands: { [LOGS]: { findsNothing: 'no namespace is admitted' } } },
  MezzoJournalBehind: { commands: { [LOGS]: { findsNothing: 'the journal works' } } },
  MezzoJournalLostEntries: {
    commands: { 'mezzo journal list --kind gap': { findsNothing: 'the journal works' } },
  },
  MezzoReconcileErrors: {
    values: { NAME: 'role' },
    commands: { [LOGS]: { findsNothing: 'no controller fails' } },
  },
  MezzoUnreadableObjects: {
    commands: { 'kubectl get events…': { findsNothing: 'all objects are readable' } },
  },
  NodeAgentSilent: { values: NODE },
  NodeRejectsPods: { values: NODE },
  PodsRefused: {
    values: { NAMESPACE: 'default', REASON: 'RoleNotFound' },
    commands: { 'kubectl get events…': { findsNothing: 'no Pod is refused' } },
  },
  PreemptionStorm: {
    commands: { 'kubectl get events…': { findsNothing: 'no task was preempted' } },
  },
  ProductionPending: { values: { ...HELLO, ...FRAMEWORK } },
  RevocableMemoryWithdrawn: { values: NODE },
  RevocableWithdrawn: {
    commands: { 'kubectl get events…': { findsNothing: 'no budget refuses an eviction' } },
  },
  RoleStarved: { values: FRAMEWORK },
  SlowStart: { values: { NAMESPACE: 'default', POD: '-l mezzo.dev/job=hello' } },
};

const NOTED: { readonly [section: string]: Notes } = {
  ...Object.fromEntries(
    Object.entries(HARMLESS).map(([alert, notes]) => [runbookOf(alert), notes]),
  ),
  ...DISRUPTIVE,
};

const hasCommands = (section: string): boolean =>
  commandsIn(textAt(join(REPOSITORY, section)), { inProse: true }).length > 0;

const others = [ALERTS, RECOVERY]
  .flatMap((page) => anchorsOf(join(REPOSITORY, page)).map((anchor) => `${page}#${anchor}`))
  .filter((section) => !Object.hasOwn(DISRUPTIVE, section) && hasCommands(section));

/** Every runbook that has a command, in the order in which they are followed. */
export const RUNBOOKS: { readonly [section: string]: Notes } = Object.fromEntries(
  [...others, ...Object.keys(DISRUPTIVE)].map((section) => [
    section,
    { inProse: true, ...NOTED[section] },
  ]),
);
