const MAX_ENTRIES = 50_000;

/** A map that forgets the entry that was set longest ago when it is full. */
export class RecentMap<Value> extends Map<string, Value> {
  override set(key: string, value: Value): this {
    this.delete(key);
    if (this.size >= MAX_ENTRIES) this.delete(this.keys().next().value ?? '');
    return super.set(key, value);
  }
}
