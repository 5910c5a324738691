import { useEffect, useRef, useState } from 'preact/hooks';
import { errorMessage } from '../../../../../common/model/errorMessage.ts';
import { parseKey } from '../../../../../common/model/keys.ts';
import type { RunEvents } from '../../../../wire.ts';
import { quoted } from '../../../actions/writes.ts';
import { CopyButton } from '../../../parts/copyButton.tsx';
import { Block } from '../../../parts/layout.tsx';
import { drawnText } from '../../../parts/text/drawnText.tsx';
import { endText, runInTask, withOutput } from './runInTask.ts';

interface RunState {
  readonly isRunning: boolean;
  readonly output: readonly RunEvents['output'][];
  /** Description of how the command ended. */
  readonly end: string;
}

/** Runs one command at a time. Leaving the page closes its connection. */
function useRun(pod: string, container: string | undefined) {
  const [ran, setRan] = useState<RunState>();
  const running = useRef<AbortController>(undefined);
  useEffect(() => () => running.current?.abort(), []);
  const run = async (command: string): Promise<void> => {
    const stop = new AbortController();
    running.current = stop;
    setRan({ isRunning: true, output: [], end: '' });
    const hear = (output: RunEvents['output']): void =>
      setRan((former) => former && { ...former, output: withOutput(former.output, output) });
    const asked = { pod, command, ...(container === undefined ? {} : { container }) };
    const end = await runInTask(asked, stop.signal, hear).then(endText, (error: unknown) =>
      stop.signal.aborted
        ? 'Stopped; the command may still be running in its container'
        : errorMessage(error),
    );
    setRan((former) => former && { ...former, isRunning: false, end });
  };
  return { ran, run, stop: () => running.current?.abort() };
}

/**
 * Form that runs commands in a task, one at a time. For anything more complex, users need kubectl.
 */
export function RunBlock(props: { readonly task: string; readonly container: string | undefined }) {
  const { task, container } = props;
  const { namespace, name } = parseKey(task);
  const [command, setCommand] = useState('');
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => field.current?.focus(), []);
  const { ran, run, stop } = useRun(task, container);
  const isRunning = ran?.isRunning === true;
  const inContainer = container === undefined ? '' : ` -c ${container}`;
  return (
    <Block title={container === undefined ? 'Run a command' : `Run a command in ${container}`}>
      <form
        class="filter"
        onSubmit={(event) => {
          event.preventDefault();
          if (!isRunning && command.trim() !== '') void run(command);
        }}
      >
        <input
          ref={field}
          class="field mono"
          type="text"
          aria-label="Command"
          placeholder="df -h /tmp"
          autocomplete="off"
          spellcheck={false}
          value={command}
          onInput={({ currentTarget }) => setCommand(currentTarget.value)}
        />
        {isRunning ? (
          <button type="button" class="button" onClick={stop}>
            Stop
          </button>
        ) : (
          <button type="submit" class="button main" disabled={command.trim() === ''}>
            Run
          </button>
        )}
        <CopyButton
          plain
          title="Copy as kubectl"
          text={`kubectl -n ${namespace} exec ${name}${inContainer} -- sh -c ${quoted(command)}`}
        />
      </form>
      {ran === undefined ? null : (
        <>
          <pre class="words output" role="log" aria-label="Output" tabIndex={0}>
            {ran.output.map(({ text, of }, index) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: pieces have no other name
              <span key={index} class={of === 'errors' ? 'fault' : undefined}>
                {drawnText(text)}
              </span>
            ))}
          </pre>
          <p class="muted" role="status">
            {isRunning ? 'Running …' : ran.end}
          </p>
        </>
      )}
    </Block>
  );
}
