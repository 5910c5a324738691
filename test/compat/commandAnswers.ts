import { join } from 'node:path';
import { written } from '../../cli/src/print.ts';
import { NAMESPACES } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, API_VERSION } from '../../common/schema/mezzoKinds.ts';
import { type Answer, type Answers, jsonFields } from './asking.ts';
import type { Release } from './release.ts';
import { runCommand } from './runCommand.ts';
import type { ServedCluster } from './servedCluster.ts';

const IMPORTS = [
  'import deployment @deployment.json --role shop',
  'import marathon @marathon.json --role shop --image busybox:1.36',
  'import aurora @hello.aurora --role shop --image busybox:1.36',
  'import singularity @request.json @deploy.json --role shop --image busybox:1.36',
  'import chronos @chronos.json --role shop --image busybox:1.36',
];

/** Commands that read, and name no job. */
const OVERVIEWS = [
  'job list -A',
  'job diff -f @job.json',
  'top jobs',
  'top tasks',
  'top roles',
  'top agents',
  'what-if -f @job.json',
  'what-if -f @largeJob.json',
  'cron next -A',
  'role tree',
  'quota list',
  'agent list',
  'framework list -A',
  'offers',
  'completion bash',
];

/** Changes of a paused update and a failed job, which the objects have since 8c42a8d9. */
const SHOP_CHANGES = [
  ...['approve', 'pause', 'resume', 'abort'].map((verb) => `job ${verb} checkout -n shop`),
  'job rollback checkout -n shop --to 1',
  'job retry schema -n shop --mark-succeeded',
];

const AGENT_CHANGES = ['freeze', 'drain', 'activate'].map((verb) => `agent ${verb} mezzo-node-1`);

/**
 * Every command with JSON output, in an order in which each succeeds on the objects of the release.
 * `@name` is a file in `inputs/`.
 */
const COMMAND_LINES: Readonly<Record<Release, readonly string[]>> = {
  '2b77a2c': [],
  d61e1363: [
    'job status canary -n shop',
    'job why filler',
    'task status canary -n shop',
    'task history migrate -n shop',
    'task history tick',
    ...OVERVIEWS,
    'framework why persistent-counter',
    'framework why tick-tock',
    ...IMPORTS,
    'job update -f @job.json --timeout 0s',
    'job scale hello 2',
    'job restart hello',
    'job pause canary -n shop',
    'job resume canary -n shop',
    'job abort canary -n shop',
    'job rollback canary -n shop --to 1',
    'job kill giant',
    'cron run tick',
    'cron suspend tick',
    'cron resume tick',
    ...AGENT_CHANGES,
  ],
  '8c42a8d9': [
    'job status checkout -n shop',
    'job history checkout -n shop',
    'job history checkout -n shop --revision 1',
    'job wait db -n shop --timeout 0s',
    'job graph',
    'job graph seed -n shop',
    'job why filler',
    'job why tuning',
    'job why deployment/search -n data',
    'task status -A',
    'task status checkout -n shop',
    'task history schema -n shop',
    'task history deployment/search -n data',
    ...OVERVIEWS,
    'what-if --reclaim FairShare',
    'framework why persistent-counter',
    'framework why keeper',
    'journal list -A --last 500',
    'usage',
    'stage list',
    ...IMPORTS,
    'import statefulset @statefulset.json --role shop',
    'job update -f @job.json --timeout 0s',
    'job scale filler --replicas 2',
    'job restart urgent',
    'job set image embed busybox:1.37',
    ...SHOP_CHANGES,
    'job run report --set CUSTOMER=acme',
    'job kill giant',
    'cron run extract',
    'cron suspend extract',
    'cron resume extract',
    'stage extend stage-one --ttl 100h',
    'stage delete stage-one',
    ...AGENT_CHANGES,
  ],
  '12068233': [
    'job status checkout -n shop',
    'job status flex -n lab',
    'job history site -n shop',
    'job history site -n shop --revision 1',
    'job wait db -n shop --timeout 0s',
    'job graph seed -n shop',
    'job why borrower',
    'job why deployment/pinned -n lab',
    'job why job/tune-workers -n lab',
    'task status -A',
    'task history site -n shop',
    'task history deployment/cache -n ci',
    ...OVERVIEWS,
    'top jobs -A --role lab',
    'what-if -f @pooledJob.json',
    'framework why keeper -n fw',
    'journal list -A --last 500',
    'usage',
    'usage --by-pool',
    'stage list',
    'survey',
    'doctor',
    'doctor --admit legacy',
    'check-rollback 8c42a8d9',
    ...IMPORTS,
    'import statefulset @statefulset.json --role shop',
    'import kueue @kueue.yaml',
    'job update -f @job.json --timeout 0s',
    'job scale flex 2 -n lab',
    'job restart site -n shop',
    'job set image embed busybox:1.37',
    ...SHOP_CHANGES,
    'job run report -n legacy',
    'job kill borrower',
    'cron run nightly -n shop --scheduled-time 2026-12-31T02:00:00Z',
    'cron suspend nightly -n shop',
    'cron resume nightly -n shop',
    'job stop unfinished',
    'stage extend stage-one --ttl 100h',
    'stage delete stage-one',
    ...AGENT_CHANGES,
    'survey --plan',
  ],
  '11a7ca72d': [
    'job status checkout -n shop',
    'job status flaky',
    'job status inventory',
    'job history site -n shop',
    'job history site -n shop --revision 1',
    'job wait db -n shop --timeout 0s',
    'job graph seed -n shop',
    'job why flaky',
    'job why train -n org',
    'job why sweep-2 -n org',
    'job why deployment/search -n data',
    'job why job/late -n data',
    'task status -A',
    'task history flaky',
    'task history deployment/cache -n ci',
    ...OVERVIEWS,
    'framework why keeper -n fw',
    'journal list -A --last 500',
    'usage',
    'usage --by-pool',
    'stage list',
    'survey',
    'doctor',
    'doctor --admit legacy',
    'check-rollback 0.4.0',
    ...IMPORTS,
    'import statefulset @statefulset.json --role shop',
    'import kueue @kueue.yaml',
    'job update -f @job.json --timeout 0s',
    'job scale etl 1 -n org',
    'job restart site -n shop',
    'job set image cubes busybox:1.37 -n analytics',
    'job retry schema -n shop --mark-succeeded',
    'job kill crunch',
    'cron run nightly -n shop',
    'cron suspend nightly -n shop',
    'cron resume nightly -n shop',
    'job stop flaky',
    ...AGENT_CHANGES,
    'survey --plan',
  ],
};

const withPath = (word: string): string =>
  word.startsWith('@') ? join(import.meta.dirname, 'inputs', word.slice(1)) : word;

/** Changes before a command that would find nothing to work on in the stored objects. */
const PREPARATIONS: { readonly [line: string]: (served: ServedCluster) => void } = {
  'job stop unfinished': ({ api }) => {
    const job = {
      apiVersion: API_VERSION,
      kind: ADHOC_JOBS.kind,
      metadata: { namespace: 'default', name: 'unfinished' },
      spec: {
        role: 'batch',
        template: { image: 'busybox:1.36', resources: { cpus: '20m', mem: '16Mi' } },
      },
    };
    api.create(ADHOC_JOBS, job);
  },
  // Only some findings have details, and the stored objects cause none of them.
  doctor: ({ api }) => {
    const annotations = { 'mezzo.dev/rol': 'sim' };
    api.patch(NAMESPACES, { name: 'sim' }, 'merge', { metadata: { annotations } });
  },
  // A plan needs a namespace that has Pods and no role.
  'survey --plan': ({ api }) => {
    api.patch(NAMESPACES, { name: 'sim' }, 'merge', {
      metadata: { labels: null, annotations: null },
    });
  },
};

/** The exit code of each command, and the fields that it prints with `--output json`. */
export async function commandAnswers(served: ServedCluster, release: Release): Promise<Answers> {
  const answers: { [line: string]: Answer } = {};
  for (const line of COMMAND_LINES[release]) {
    PREPARATIONS[line]?.(served);
    const running = runCommand(served, [...line.split(' ').map(withPath), '--output=json']);
    // Only predictions wait for the clock; reports of usage and offers must not expire meanwhile.
    const answer = await (/^(what-if|doctor --admit)/.test(line)
      ? served.whileTimePasses(running)
      : running);
    answers[line] = {
      status: answer.exitCode ?? (answer.failed === true ? 1 : 0),
      type: 'application/json',
      fields: [...new Set(jsonFields(JSON.parse(written(answer, 'json'))))].toSorted(),
    };
  }
  return answers;
}
