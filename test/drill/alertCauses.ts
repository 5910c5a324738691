import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SchedulerClient } from '../../client/index.ts';
import { ADMISSION_GATE, GUEST_SETTING } from '../../common/model/guest.ts';
import { TASK_FINALIZER } from '../../common/model/labels.ts';
import { isKubeError } from '../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import {
  AGENTS,
  type AgentObject,
  CRON_JOBS,
  QUOTAS,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { OPERATOR_NAMESPACE } from '../../local-cluster/up/apply.ts';
import { REVOCABLE_CPU, REVOCABLE_MEMORY } from '../../operator/src/tasks/taskView.ts';
import {
  eventually,
  NAMESPACE,
  type OperatorCluster,
  template,
} from '../integration/operator/operatorCluster.ts';
import { type Cause, NOTHING } from './alertWatch.ts';
import type { OperatorSeat } from './operatorSeat.ts';

// Scenarios that trigger the chart's alerts. The nodes are simulated by kwok and have two CPUs
// each.

export const ROLE = 'web';
/** Nodes that run the tasks to be preempted. The other nodes have free capacity. */
const CROWDED = ['mezzo-fake-3', 'mezzo-fake-4', 'mezzo-fake-5', 'mezzo-fake-6'];
/** Longer than the start-time objective for production instances. */
const LATE_MS = 35_000;

/**
 * Creates a Pod that belongs to no job or framework, and whose deletion is blocked by Mezzo's
 * finalizer.
 */
export const heldTask = (all: OperatorCluster): Cause => ({
  begin: async () => {
    const metadata = { name: 'held', namespace: NAMESPACE, finalizers: [TASK_FINALIZER] };
    const spec = { containers: [{ name: 'main', image: 'registry.example/app:1' }] };
    await all.cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec }));
    await all.remove(PODS, 'held');
  },
  end: () => all.change(PODS, 'held', { metadata: { finalizers: null } }),
});

/** A CronJob's first run waits for an agent that never appears, so its later runs are dropped. */
export const missedRuns = (all: OperatorCluster): Cause => ({
  begin: () =>
    all.make(CRON_JOBS, 'stuck', {
      schedule: '* * * * *',
      jobTemplate: {
        spec: {
          role: ROLE,
          constraints: [{ attribute: 'drill', operator: 'In', values: ['never'] }],
          template: template('50m'),
        },
      },
    }),
  end: () => all.remove(CRON_JOBS, 'stuck'),
});

/** Creates a Quota that is valid only under another version of the CRD. */
export const unreadableQuota = (all: OperatorCluster): Cause => ({
  begin: async () => {
    await all.loosen(QUOTAS);
    const odd = { role: 'odd', limits: { cpus: 'lots' } };
    await eventually('the API server to take an odd Quota', () => all.make(QUOTAS, 'odd', odd));
  },
  end: async () => {
    await all.remove(QUOTAS, 'odd');
    await all.cluster.kubectl(['replace', '-f', join(REPOSITORY, 'crds/mezzo.dev_quotas.yaml')]);
  },
});

/** A gated Pod names a role that does not exist. */
export const refusedPod = ({ cluster }: OperatorCluster): Cause => ({
  begin: async () => {
    const labels = { [GUEST_SETTING.role]: 'unknown' };
    const spec = {
      schedulingGates: [{ name: ADMISSION_GATE }],
      containers: [{ name: 'app', image: 'app:1' }],
    };
    const metadata = { namespace: 'default', name: 'refused', labels };
    await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec }));
  },
  end: async () => {
    await cluster.kubectl(['delete', 'pod', 'refused', '--namespace=default']);
  },
});

/** An admission policy rejects the operator's writes to Agents. */
export const refusedWrites = (all: OperatorCluster): Cause => ({
  begin: async () => {
    await all.cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: POLICY }));
    const { items } = await all.kube.list<AgentObject>(AGENTS, {});
    const names = items.map(({ metadata }) => metadata.name);
    const body = { status: { tasks: 0 } };
    const options = { subresource: 'status', dryRun: true } as const;
    await eventually('the policy to be in force', () =>
      all.kube.patch(AGENTS, { name: names[0] ?? '' }, 'merge', body, options).then(
        () => undefined,
        (error: unknown) => isKubeError(error, 'forbidden') || undefined,
      ),
    );
    // Change each Agent so that it needs a status update.
    for (const name of names)
      await all.change(AGENTS, name, { spec: { attributes: { tried: 'yes' } } });
  },
  end: () =>
    all.cluster.kubectl([
      'delete',
      'validatingadmissionpolicybinding/drill',
      'validatingadmissionpolicy/drill',
    ]),
});

const ADMISSION = 'admissionregistration.k8s.io/v1';
const POLICY = [
  {
    apiVersion: ADMISSION,
    kind: 'ValidatingAdmissionPolicy',
    metadata: { name: 'drill' },
    spec: {
      matchConstraints: {
        resourceRules: [
          {
            apiGroups: ['mezzo.dev'],
            apiVersions: ['*'],
            operations: ['UPDATE'],
            resources: ['agents/status'],
          },
        ],
      },
      validations: [{ expression: 'false', reason: 'Forbidden', message: 'refused by the drill' }],
    },
  },
  {
    apiVersion: ADMISSION,
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata: { name: 'drill' },
    spec: { policyName: 'drill', validationActions: ['Deny'] },
  },
];

/** A framework that answers none of its offers. */
export function hoarder(seat: OperatorSeat): Cause {
  const framework = { user: 'root', name: 'hoarder', role: ROLE };
  const client = new SchedulerClient({ url: seat.url, framework, handlers: {} });
  return {
    begin: async () => void client.run().catch(() => undefined),
    end: () => client.teardown(),
  };
}

/** Fills agents with preemptible tasks, then adds production tasks that must preempt them. */
export const rush = (all: OperatorCluster): Cause => ({
  begin: async () => {
    const constraints = [{ attribute: 'hostname', operator: 'In', values: CROWDED }];
    const spec = { role: ROLE, constraints, template: template('900m') };
    const instances = 2 * CROWDED.length;
    await all.make(SERVICE_JOBS, 'filler', { ...spec, instances });
    await all.running('filler', instances);
    // Create the metric series first: a series that starts during the burst would show no increase.
    await all.make(SERVICE_JOBS, 'first', { ...spec, tier: 'production' });
    await all.running('first', 1);
    await sleep(3_000);
    await all.make(SERVICE_JOBS, 'rush', { ...spec, tier: 'production', instances: 6 });
  },
  end: () => all.remove(SERVICE_JOBS, 'rush'),
});

/**
 * A role's guarantee exceeds the cluster's capacity, and the role's tasks wait for an agent until
 * they are overdue.
 */
export function starvingRole(all: OperatorCluster): Cause {
  let sinceMs = 0;
  return {
    begin: async () => {
      const guarantees = { cpus: '100' };
      await all.make(QUOTAS, 'poor', { role: 'poor', guarantees, force: true });
      await all.make(SERVICE_JOBS, 'late', {
        role: 'poor',
        tier: 'production',
        // These late instances must outnumber the instances that recently started on time.
        instances: 20,
        constraints: [{ attribute: 'drill', operator: 'In', values: ['late'] }],
        template: template('50m'),
      });
      sinceMs = performance.now();
    },
    end: async () => {
      await sleep(Math.max(0, sinceMs + LATE_MS - performance.now()));
      await all.remove(QUOTAS, 'poor');
      await all.cluster.kubectl(['label', 'node', 'mezzo-fake-1', 'drill=late']);
    },
  };
}

/** Path of the operator's journal file. The file's folder does not exist at first. */
export const journalIn = ({ cluster }: OperatorCluster): string =>
  join(cluster.dir, 'journal', 'entries.db');

/** Journal entries are buffered from the operator's start until the journal's folder is created. */
export const lateJournal = (all: OperatorCluster): Cause => ({
  hasBegun: true,
  begin: NOTHING,
  end: () => mkdir(dirname(journalIn(all))),
});

/**
 * An agent lends out memory, and the tasks that own the memory need it back while a borrower is
 * using it.
 */
export const withdrawnMemory = (all: OperatorCluster): Cause => ({
  begin: async () => {
    const [name, memoryBytes] = ['mezzo-fake-2', 2 ** 30];
    // Simulates the writes of the node agent and the kubelet.
    const lend = async (bytes: number): Promise<void> => {
      const observedAt = new Date().toISOString();
      const status = { revocable: { cpuMillis: 1000, memoryBytes: bytes, observedAt } };
      // Retry, because the admission policy from `refusedWrites` stays in force for a while after
      // its deletion.
      await eventually('an agent to lend', () =>
        all.kube.patch(AGENTS, { name }, 'merge', { status }, { subresource: 'status' }),
      );
    };
    const allocatable = { [REVOCABLE_CPU]: '1000', [REVOCABLE_MEMORY]: String(memoryBytes) };
    const published = { status: { allocatable } };
    await all.kube.patch(NODES, { name }, 'merge', published, { subresource: 'status' });
    await all.change(AGENTS, name, { spec: { overcommit: { revocableMemory: true } } });
    await lend(memoryBytes);
    await all.make(SERVICE_JOBS, 'borrower', {
      role: ROLE,
      tier: 'revocable',
      template: template('50m', { borrowsMemory: true }),
    });
    await all.running('borrower', 1);
    await lend(0);
  },
  end: () => all.remove(SERVICE_JOBS, 'borrower'),
});

/** Records on the lease that a backup was restored, as the runbook instructs. */
export const restoredBackup = (all: OperatorCluster): Cause => ({
  begin: () => {
    const until = new Date(Date.now() + 30_000).toISOString();
    const note = `mezzo.dev/quarantined-until=${until}`;
    const lease = ['lease', 'mezzo-operator', '-n', OPERATOR_NAMESPACE];
    return all.cluster.kubectl(['annotate', ...lease, '--overwrite', note]);
  },
  end: NOTHING,
});

/** Replaces the leading operator repeatedly. */
export const leaderChanges = (seat: OperatorSeat): Cause => ({
  begin: async () => {
    for (let change = 0; change < 5; change += 1) await seat.replace();
  },
  end: NOTHING,
});

/** The drill plays the kubelet of a further node, and rejects three Pods with a GPU. */
export const rejectingNode = (all: OperatorCluster): Cause => ({
  begin: async () => {
    const allocatable = { cpu: '30m', memory: '1Gi', pods: '10', 'nvidia.com/gpu': '3' };
    const conditions = [{ type: 'Ready', status: 'True' }];
    const labels = { 'kubernetes.io/hostname': 'rejecting', 'kubernetes.io/os': 'linux' };
    const status = { allocatable, capacity: allocatable, conditions };
    await all.kube.create<Node>(NODES, {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'rejecting', labels },
      status,
    });
    await all.kube.patch(NODES, { name: 'rejecting' }, 'merge', { spec: { taints: null } });
    await all.make(SERVICE_JOBS, 'rejected', {
      role: ROLE,
      instances: 3,
      template: template('10m', { resources: { cpus: '10m', mem: '64Mi', gpus: '1' } }),
    });
    const pods = await eventually('three Pods on the node', async () => {
      const { items } = await all.kube.list<Pod>(PODS, {
        fieldSelector: 'spec.nodeName=rejecting',
      });
      return items.length === 3 ? items : undefined;
    });
    const rejection = { status: { phase: 'Failed', reason: 'UnexpectedAdmissionError' } };
    for (const { metadata } of pods)
      await all.kube.patch(PODS, metadata, 'merge', rejection, { subresource: 'status' });
  },
  end: async () => {
    await all.remove(SERVICE_JOBS, 'rejected');
    await all.cluster.kubectl([
      'delete',
      'node/rejecting',
      'magent/rejecting',
      '--ignore-not-found',
    ]);
  },
});
