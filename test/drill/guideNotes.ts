import { ADOPTION_COURSES, ADOPTION_NOTES } from './adoptionNotes.ts';
import {
  BUILD,
  CLUSTER,
  DETACHED,
  INSTALL,
  KUBECONFIG,
  OUR_KUBECONFIG,
  PUSH,
  RETAG,
} from './commonNotes.ts';
import type { Course, Notes } from './guideSteps.ts';
import { JOB_COURSES, JOB_NOTES } from './jobNotes.ts';
import { RUNBOOKS } from './runbookNotes.ts';
import { TOUR_COURSES, TOUR_NOTES } from './tourNotes.ts';

export const COURSES: readonly Course[] = [
  ...ADOPTION_COURSES,
  { reads: [['README.md', 'Install it on your cluster']] },
  {
    only: 'cluster',
    reads: [
      ['README.md'],
      ['examples/tours/idle-cpu.md'],
      ['docs/guide/journal.md'],
      ['docs/guide/troubleshooting.md'],
      ...Object.keys(RUNBOOKS).map((page) => [page] as const),
    ],
  },
  {
    only: 'cluster',
    reads: [
      ['docs/guide/install.md', 'Uninstall'],
      ['docs/guide/production.md', 'Remove gates by hand'],
      ['docs/guide/monitoring.md'],
      ['docs/guide/production.md'],
      ['docs/guide/upgrade.md'],
      ['docs/guide/install.md'],
    ],
  },
  ...JOB_COURSES,
  ...TOUR_COURSES,
];

export const NOTES: { readonly [page: string]: Notes } = {
  ...RUNBOOKS,
  ...ADOPTION_NOTES,
  ...JOB_NOTES,
  ...TOUR_NOTES,
  'docs/guide/production.md': {},
  'docs/guide/monitoring.md': {
    // Port 8081 may be in use.
    values: { '}" 8081': '}" $FREE_PORT:8081', '127.0.0.1:8081': '127.0.0.1:$FREE_PORT' },
  },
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
  'docs/guide/install.md': {
    values: { 'node NODE': 'node mezzo-node-1', 'NAME-': 'cpu-model.id-' },
    commands: {
      'docker build…': BUILD,
      'docker push…': PUSH,
      'helm install mezzo…': INSTALL,
    },
  },
  'docs/guide/upgrade.md': {
    commands: {
      'kubectl delete deployment mezzo-operator…': {
        why: 'this cluster runs the current release',
        instead: 'kubectl delete deployment mezzo-operator -n mezzo-system --dry-run=server',
      },
      'helm upgrade mezzo…': { first: RETAG },
      'kubectl apply --server-side --force-conflicts -f crds/': {
        why: 'here Helm manages the CRDs, and would name the conflict in "Install again"',
        instead: 'kubectl apply --server-side --force-conflicts -f crds/ --dry-run=server',
      },
    },
  },
  'docs/guide/journal.md': {
    values: {
      PASSWORD: 'secret',
      // Port 8443 may be in use.
      'service/mezzo 8443': 'service/mezzo $FREE_PORT:8443',
      '127.0.0.1:8443': "127.0.0.1:'$FREE_PORT'",
    },
    commands: {
      'mezzo task history hello': { first: 'kubectl scale sj/hello --replicas=2' },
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
      'kubectl -n mezzo-system get pods -l app.kubernetes.io/part-of=mezzo': {
        first: 'kubectl delete sj hello && kubectl apply -f local-cluster/examples/',
      },
      'kubectl describe mmw NAME': { first: 'mezzo agent drain mezzo-node-2' },
    },
  },
};
