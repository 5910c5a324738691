export * from '../../../sandbox/fakeApi/errors.ts';
