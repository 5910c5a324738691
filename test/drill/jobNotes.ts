import { DETACHED, KUBECONFIG, NAMED, OUR_KUBECONFIG, WAITS } from './commonNotes.ts';
import type { Course, Notes } from './guideSteps.ts';

/** The guides for job authors. */
export const JOB_COURSES: readonly Course[] = [
  { only: 'mezzo', reads: [['docs/guide/processes.md'], ['docs/guide/dependencies.md']] },
  { only: 'mezzo', reads: [['docs/guide/stages.md']] },
  {
    only: 'mezzo',
    reads: [
      ['docs/guide/jobs.md', 'Clean up'],
      ['docs/guide/sizing.md'],
      ['docs/guide/jobs.md'],
      ['docs/guide/updates.md'],
      ['docs/guide/templates.md'],
      ['docs/guide/batch.md'],
      ['examples/tours/job-preemption.md', 'A production job still starts'],
      ['docs/guide/pending.md'],
      ['examples/tours/job-preemption.md'],
      ['docs/guide/from-a-deployment.md'],
      ['docs/guide/gitops.md'],
    ],
  },
];

/** Creates a Deployment whose Pod fits on no node, and so stays behind the gate. */
const GATED_DEPLOYMENT = [
  'kubectl create namespace gated',
  'kubectl label namespace gated mezzo.dev/admit=true',
  'kubectl -n gated create deployment large --image=busybox:1.36 --replicas=0',
  'kubectl -n gated set resources deployment large --requests=cpu=64',
  'kubectl -n gated scale deployment large --replicas=1',
].join(' && ');

export const JOB_NOTES: { readonly [page: string]: Notes } = {
  'docs/guide/processes.md': {},
  'docs/guide/stages.md': {},
  'docs/guide/jobs.md': {
    values: { '--detach': DETACHED, [KUBECONFIG]: OUR_KUBECONFIG },
    commands: { 'npm run package…': { why: 'mezzo is on the PATH' } },
  },
  'docs/guide/dependencies.md': {
    commands: { 'mezzo job retry NAME': NAMED, 'mezzo job stop NAME': NAMED },
  },
  'docs/guide/pending.md': {
    values: {
      'pod NAME': 'pod large -n gated',
      'deployment/NAME': 'deployment/large -n gated',
      NAME: 'greedy',
      NODE: 'mezzo-node-1',
    },
    commands: {
      'mezzo what-if -f job.yaml': {
        first: 'kubectl apply view-last-applied sj/greedy > job.yaml',
      },
      'kubectl describe pod NAME': { first: GATED_DEPLOYMENT },
    },
  },
  'docs/guide/templates.md': {},
  'examples/tours/job-preemption.md': { commands: { 'sleep 20': WAITS } },
  'docs/guide/batch.md': { commands: { 'sleep 90': WAITS } },
  'docs/guide/sizing.md': {},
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
