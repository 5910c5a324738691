export * from '../../../sandbox/fakeApi/mezzoKinds.ts';
