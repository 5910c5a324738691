import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { amountOf, type Resources, resources } from '../../common/model/resources.ts';
import { createSeededRng } from '../../common/model/seededRng.ts';
import { shuffled } from '../../test/support/slowAllocator/shuffle.ts';

export interface TraceNode {
  readonly size: Resources;
  readonly model: string;
}

export interface TraceTask {
  /** A fraction of a GPU is rounded up to a whole one. */
  readonly size: Resources;
  /** The thousandths of GPUs that the task asks for, without that rounding. */
  readonly gpuMillis: number;
  /** The GPU models that the task accepts. Unset means any. */
  readonly models?: readonly string[] | undefined;
}

export const LISTS = ['default', 'multigpu50', 'gpuspec33'] as const;
const NODE_FILE = 'openb_node_list_gpu_node.csv';
const fileOf = (list: string): string => `openb_pod_list_${list}.csv`;
export const TRACE_FILES = [NODE_FILE, ...LISTS.map(fileOf)];

interface CsvRow {
  text(column: string): string;
  count(column: string): number;
}

function readRows(path: string): readonly CsvRow[] {
  const lines = readFileSync(path, 'utf8').trim().split(/\r?\n/);
  const [columns = [], ...rows] = lines.map((line) => line.split(','));
  return rows.map((cells, at) => {
    const text = (column: string): string => cells[columns.indexOf(column)] ?? '';
    const count = (column: string): number => {
      if (/^\d+$/.test(text(column))) return Number(text(column));
      throw new Error(
        `${path}:${at + 2}: ${column} is not a whole number; use the unchanged trace`,
      );
    };
    return { text, count };
  });
}

const sizeIn = (row: CsvRow, gpuColumn: string): Resources =>
  resources({
    cpus: row.count('cpu_milli'),
    mem: row.count('memory_mib') * 2 ** 20,
    gpus: row.count(gpuColumn) * 1000,
  });

export const readNodes = (directory: string): readonly TraceNode[] =>
  readRows(join(directory, NODE_FILE)).map((row) => ({
    size: sizeIn(row, 'gpu'),
    model: row.text('model'),
  }));

export function readTasks(directory: string, list: string): readonly TraceTask[] {
  const path = join(directory, fileOf(list));
  const tasks = readRows(path).map((row) => ({
    size: sizeIn(row, 'num_gpu'),
    gpuMillis: row.count('num_gpu') * row.count('gpu_milli'),
    models: row.text('gpu_spec') === '' ? undefined : row.text('gpu_spec').split('|'),
  }));
  if (tasks.some(({ gpuMillis }) => gpuMillis > 0)) return tasks;
  throw new Error(`${path}: no task asks for a GPU; use the unchanged trace`);
}

export const gpuMillisOf = (nodes: readonly TraceNode[]): number =>
  nodes.reduce((sum, { size }) => sum + amountOf(size, 'gpus'), 0);

/** Returns the shuffled tasks, and then random copies, until they ask for `gpuMillis`. */
export function drawArrivals(
  tasks: readonly TraceTask[],
  gpuMillis: number,
  seed: number,
): readonly TraceTask[] {
  const rng = createSeededRng(`${seed}`);
  const order = shuffled(tasks, rng);
  const arrivals: TraceTask[] = [];
  for (let asked = 0; asked < gpuMillis; ) {
    const at = arrivals.length < order.length ? arrivals.length : rng.int(order.length);
    const task = order[at] as TraceTask;
    arrivals.push(task);
    asked += task.gpuMillis;
  }
  return arrivals;
}
