import { streamItem } from '../print.ts';
import { escapeControls } from '../terminal.ts';

/** The start of a line of `kubectl logs --prefix`, without and with `--timestamps`. */
const PREFIX = /^\[pod\/(\S+-(\d+)-\d+|\S+)\/(\S+)\] ?/;
const TIMED_PREFIX = new RegExp(`${PREFIX.source}(?:(\\d{4}-\\S+) ?)?`);

/** A line of a task's log. A message of kubectl itself has only `text`. */
export interface LogLine {
  readonly pod?: string;
  readonly instance?: number;
  readonly container?: string;
  readonly timestamp?: string;
  readonly text: string;
  /** Set for the later parts of a line that was split. */
  readonly isContinued?: true;
}

function parseLine(line: string, hasTimestamps: boolean): LogLine {
  const match = (hasTimestamps ? TIMED_PREFIX : PREFIX).exec(line);
  if (match === null) return { text: line };
  const [prefix, pod = '', instance, container = '', timestamp] = match;
  const time = timestamp === undefined ? {} : { timestamp };
  const number = instance === undefined ? {} : { instance: Number(instance) };
  return { pod, ...number, container, ...time, text: line.slice(prefix.length) };
}

/** A longer line is printed in parts. */
const MAX_LINE_LENGTH = 16 * 2 ** 20;

/** Parses kubectl's output. Text after a carriage return becomes a line of the same task. */
export async function* logLines(
  chunks: AsyncIterable<string> | Iterable<string>,
  hasTimestamps: boolean,
): AsyncIterable<LogLine> {
  let text = '';
  let continued: LogLine | undefined;
  const current = (): LogLine =>
    continued ? { ...continued, text, isContinued: true } : parseLine(text, hasTimestamps);
  for await (const chunk of chunks)
    for (const piece of chunk.split(/([\r\n])/)) {
      const isEnd = piece === '\n' || piece === '\r';
      if (!isEnd) text += piece;
      if (!isEnd && text.length < MAX_LINE_LENGTH) continue;
      const line = current();
      if (text !== '') yield line;
      continued = piece === '\n' ? undefined : line;
      text = '';
    }
  if (text !== '') yield current();
}

const COLOURS = [36, 33, 32, 35, 34, 96, 93, 92, 95, 94] as const;
/** Name of the main container in a job that uses `template`. */
const MAIN_CONTAINER = 'task';

export interface LogStyle {
  /** Unset for the Pods of another controller, whose lines are labelled with the Pod's name. */
  readonly job: string | undefined;
  readonly output?: unknown;
  /** Files and pipes get the text unchanged, as from `kubectl logs`. */
  readonly isTerminal?: boolean;
  readonly isColoured?: boolean;
}

/** Labels a line with its job and instance, and with its container if that is a sidecar. */
export function formatLine(
  { isContinued: _isContinued, ...line }: LogLine,
  { job, output, isTerminal, isColoured }: LogStyle,
): string {
  const { instance, ...unnumbered } = line;
  if (output === 'json' || output === 'yaml')
    return streamItem(job === undefined ? unnumbered : line, output);
  const { pod, container, timestamp } = line;
  const raw = timestamp === undefined ? line.text : `${timestamp} ${line.text}`;
  const text = isTerminal ? escapeControls(raw) : raw;
  if (job === undefined && pod !== undefined) return `${pod} ${container} ${text}`;
  if (instance === undefined) return text;
  const label = `${job}/${instance}${container === MAIN_CONTAINER ? '' : ` ${container}`}`;
  const colour = COLOURS[instance % COLOURS.length];
  return isColoured ? `\x1b[${colour}m${label}\x1b[0m ${text}` : `${label} ${text}`;
}
