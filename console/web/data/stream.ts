import type { LiveEvents } from '../../wire.ts';

interface Listener {
  readonly change: (changes: LiveEvents['change'], position: string) => void;
  readonly reset: () => void;
  readonly state: (state: LiveEvents['state']) => void;
  readonly open: () => void;
  /**
   * Called when the stream is interrupted. `isOver` is true if the server refused the stream, in
   * which case the browser will not reconnect.
   */
  readonly lost: (isOver: boolean) => void;
}

/**
 * Opens the page's event stream. A page has only one, because browsers allow just six connections
 * per server across all tabs.
 */
export function openStream(url: string, listener: Listener): () => void {
  const source = new EventSource(url);
  const on = <Name extends keyof LiveEvents>(
    name: Name,
    hear: (data: LiveEvents[Name], id: string) => void,
  ): void =>
    source.addEventListener(name, (event: MessageEvent<string>) =>
      hear(JSON.parse(event.data) as LiveEvents[Name], event.lastEventId),
    );
  on('change', listener.change);
  on('reset', listener.reset);
  on('state', listener.state);
  source.addEventListener('open', listener.open);
  source.addEventListener('error', () => listener.lost(source.readyState === EventSource.CLOSED));
  return () => source.close();
}
