type Attached<Key, Value> = {
  get(key: Key): Value | undefined;
  has(key: Key): boolean;
  set(key: Key, value: Value): void;
};

/** A subclass adds its private fields to the object that is passed to this constructor. */
const Carrier = function (key: object) {
  return key;
} as unknown as new (
  key: object,
) => object;

/**
 * Like a WeakMap, but stores each value in a private field of its key, where no copy, comparison
 * or JSON sees it. Use it for one entry per Pod: a WeakMap of that size lengthens the pause of every
 * full garbage collection, and each lookup misses the processor's cache several times.
 * Assumes: the map lives as long as the process, because a value is freed only with its key.
 */
export function attached<Key extends object, Value>(): Attached<Key, Value> {
  const ofFrozen = new WeakMap<object, Value>();
  return class Field extends Carrier {
    #value: Value;

    constructor(key: Key, value: Value) {
      super(key);
      this.#value = value;
    }

    static get(key: object): Value | undefined {
      return #value in key ? key.#value : ofFrozen.get(key);
    }

    static has(key: object): boolean {
      return #value in key || ofFrozen.has(key);
    }

    static set(key: Key, value: Value): void {
      if (#value in key) key.#value = value;
      else if (Object.isExtensible(key)) void new Field(key, value);
      else ofFrozen.set(key, value);
    }
  };
}
