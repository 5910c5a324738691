export * from '../../../sandbox/fakeApi/kinds.ts';
