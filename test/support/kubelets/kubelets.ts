export * from '../../../sandbox/kubelets/kubelets.ts';
