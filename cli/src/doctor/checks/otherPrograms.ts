// These checks concern node autoscalers, other schedulers, and programs that delete Pods while they
// are gated.

import { groupBy } from '../../../../common/model/groupBy.ts';
import { describeUnread } from '../../inventory/unread.ts';
import { type Check, check, countPods, upgradeCommand } from '../check.ts';
import type { Facts } from '../facts.ts';
import { isAdmitted } from '../tenants.ts';

const SCALING = ['health', 'namespaces', 'work', 'autoscalers'] as const;

/** True if work can wait for Mezzo without a Pod that a node autoscaler would notice. */
const hidesDemand = ({ health, namespaces, work }: Pick<Facts, (typeof SCALING)[number]>) =>
  !health.selfChecks?.hasPlaceholders &&
  ((!health.selfChecks?.hasManagedPlaceholders && namespaces.some(isAdmitted)) ||
    work.some(({ kind }) => kind !== 'PodSet'));

export const OTHER_PROGRAM_CHECKS: readonly Check[] = [
  check({
    name: 'NoScaleUp',
    severity: 'serious',
    problem:
      'Some work gets no placeholder Pods, so the node autoscaler adds no nodes for it. By default, that is so for Mezzo jobs and frameworks. With `placeholders.enabled: false`, it is so for managed Pods too.',
    remedy: "Set `placeholders.enabled: true` in the chart's values.",
    needs: SCALING,
    find(facts) {
      const upgrade = upgradeCommand(facts.release);
      return (hidesDemand(facts) ? facts.autoscalers.items : []).map(({ name, sign }) => ({
        where: name,
        detail: `recognised by ${sign}`,
        command: upgrade && `${upgrade} --set placeholders.enabled=true`,
      }));
    },
  }),
  check({
    name: 'AutoscalerUnknown',
    severity: 'warning',
    problem:
      'Some work gets no placeholder Pods, and the command cannot tell whether a node autoscaler runs.',
    remedy: "If a node autoscaler runs, set `placeholders.enabled: true` in the chart's values.",
    needs: SCALING,
    find(facts) {
      const { unread } = facts.autoscalers;
      return unread && hidesDemand(facts)
        ? [{ where: 'cluster', detail: describeUnread(unread) }]
        : [];
    },
  }),
  check({
    name: 'OtherScheduler',
    severity: 'warning',
    problem:
      'Managed Pods use another scheduler. They count against limits. But Mezzo never reclaims a fair share or a guarantee for them, and never evicts them for those of other roles.',
    remedy:
      "Remove `schedulerName` from their template. In JupyterHub's chart, set `scheduling.userScheduler.enabled=false`.",
    needs: ['namespaces', 'pods'],
    find({ namespaces, pods }) {
      const admitted = new Set(namespaces.filter(isAdmitted).map(({ name }) => name));
      const concerned = pods.filter(
        (pod) => pod.otherScheduler && !pod.isTask && !pod.isSystem && admitted.has(pod.namespace),
      );
      return Array.from(
        groupBy(concerned, ({ title }) => title),
        ([where, own]) => ({ where, detail: `${countPods(own)} of ${own[0].otherScheduler}` }),
      );
    },
  }),
  check({
    name: 'DeletedWhileGated',
    severity: 'warning',
    problem:
      'Pods were recently deleted after a long wait behind the gate. Their creator may have given up.',
    remedy:
      "Raise its start timeout (Airflow's Pod operator: `startup_timeout_seconds`; its KubernetesExecutor: `task_queued_timeout`; Tekton: `timeouts`; Argo Workflows: `activeDeadlineSeconds`; GitLab's runner: `poll_timeout`; JupyterHub: `singleuser.startTimeout`), or give the role a guarantee.",
    needs: ['abandoned'],
    find: ({ abandoned }) =>
      Array.from(
        groupBy(abandoned, ({ namespace }) => namespace),
        ([where, pods]) => ({
          where,
          detail: `${countPods(pods)}, such as ${pods[0].name}`,
          command: `kubectl get events -n ${where} --field-selector reason=DeletedWhileGated`,
        }),
      ),
  }),
];
