export * from '../../../sandbox/fakeApi/fakeKubeClient.ts';
