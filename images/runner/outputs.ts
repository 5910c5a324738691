import { type ChildProcess, spawnSync } from 'node:child_process';
import { closeSync, constants, openSync, rmSync } from 'node:fs';
import { Socket, type SocketConstructorOpts } from 'node:net';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { LineSplitter } from './lineSplitter.ts';
import type { OutputWriter } from './taskLog.ts';

/** The standard output and error of one run. */
interface Outputs {
  readonly stdio: readonly (number | 'pipe')[];
  readonly attach: (child: ChildProcess) => void;
  /** Resolves when the output of the ended run has been written. */
  readonly drain: () => Promise<void>;
}

const STREAMS = [1, 2] as const;

/** A process that has left its group may keep the pipes open. Its output is still copied. */
const MAX_DRAIN_MS = 250;

/** All pipes are read into one buffer, because a buffer per read would multiply the memory. */
const buffer = Buffer.allocUnsafe(16 * 1024);

/**
 * The pipes that Node gives a child are sockets, on which `open("/dev/stdout")` fails. Node cannot
 * create real pipes, so the image's `mkfifo` does. Without it, the run gets the sockets.
 */
export function openOutputs(
  dir: string,
  searchPath: string | undefined,
  write: OutputWriter,
): Outputs {
  const streams = STREAMS.map((fd) => ({
    fd,
    path: join(dir, `pipe-${fd}`),
    lines: new LineSplitter((lines) => write(fd, lines)),
  }));
  const hasPipes =
    spawnSync(
      'mkfifo',
      streams.map(({ path }) => path),
      { stdio: 'ignore', env: { PATH: searchPath } },
    ).status === 0;
  const closings: Promise<void>[] = [];
  const follow = (source: Readable, lines: LineSplitter): void => {
    source.on('error', () => undefined).on('close', () => lines.flush());
    closings.push(new Promise((resolve) => void source.on('close', resolve)));
  };
  const writeEnds = (hasPipes ? streams : []).map(({ path, lines }) => {
    const readEnd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const writeEnd = openSync(path, constants.O_WRONLY);
    rmSync(path);
    const callback = (length: number): boolean => {
      lines.push(buffer.toString('latin1', 0, length));
      return true;
    };
    const options: SocketConstructorOpts = {
      fd: readEnd,
      writable: false,
      onread: { buffer, callback },
    };
    follow(new Socket(options), lines);
    return writeEnd;
  });
  return {
    stdio: hasPipes ? writeEnds : ['pipe', 'pipe'],
    attach({ stdout, stderr }) {
      for (const { fd, lines } of streams) {
        const socket = (fd === 1 ? stdout : stderr)?.setEncoding('latin1');
        if (socket)
          follow(
            socket.on('data', (text: string) => lines.push(text)),
            lines,
          );
      }
    },
    async drain() {
      for (const writeEnd of writeEnds) closeSync(writeEnd);
      await Promise.race([Promise.all(closings), sleep(MAX_DRAIN_MS)]);
      for (const { lines } of streams) lines.flush();
    },
  };
}
