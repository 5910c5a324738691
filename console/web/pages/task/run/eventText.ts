export interface TextEvent {
  readonly name: string;
  readonly data: string;
}

/** Reads server-sent events from the text of a reply: `EventSource` cannot send a body. */
export class EventText {
  #rest = '';

  /** Returns the events that this chunk completes. */
  push(piece: string): readonly TextEvent[] {
    const blocks = (this.#rest + piece).split('\n\n');
    this.#rest = blocks.pop() ?? '';
    return blocks.flatMap((block) => {
      const [, name] = /^event: (.*)$/m.exec(block) ?? [];
      const [, data = ''] = /^data: (.*)$/m.exec(block) ?? [];
      // Blocks without an event name are keep-alives.
      return name === undefined ? [] : [{ name, data }];
    });
  }
}
