export * from '../../../sandbox/fakeApi/podSubresources.ts';
