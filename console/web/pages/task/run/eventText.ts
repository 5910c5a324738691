export interface TextEvent {
  readonly name: string;
  readonly data: string;
}

/**
 * Parses server-sent events from a response body. `EventSource` cannot be used here, because it
 * cannot send a request body.
 */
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
