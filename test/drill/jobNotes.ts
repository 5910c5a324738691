import { DETACHED, KUBECONFIG, NAMED, OUR_KUBECONFIG, WAITS } from './commonNotes.ts';
import type { Course, Notes } from './guideSteps.ts';

/** The guides for job authors. */
export const JOB_COURSES: readonly Course[] = [
  { only: 'mezzo', reads: [['docs/guide/processes.md'], ['docs/guide/dependencies.md']] },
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

export const JOB_NOTES: { readonly [page: string]: Notes } = {
  'docs/guide/processes.md': {},
  'docs/guide/stages.md': {},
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
