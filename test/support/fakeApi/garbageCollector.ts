export * from '../../../sandbox/fakeApi/garbageCollector.ts';
