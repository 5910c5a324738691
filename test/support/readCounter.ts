/** Counts how many elements are read from lists, so that a test can bound work without a clock. */
export class ReadCounter {
  reads = 0;

  watch<T>(list: readonly T[]): readonly T[] {
    return new Proxy(list, {
      get: (target, key) => {
        if (typeof key === 'string' && /^\d+$/.test(key)) this.reads += 1;
        return Reflect.get(target, key);
      },
    });
  }
}
