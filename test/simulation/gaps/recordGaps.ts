import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { digestOf, type Recording, SOURCE_ROOT, unreachedIn } from './gaps.ts';

const CORE = ['scheduler', 'placement', 'offers', 'capacity', 'sharing', 'guests'];

/**
 * Turns on V8's block coverage, and returns a function that adds a file to the folder with what this
 * process has not reached. Assumes: the operator is not loaded yet, because V8 adds its counters
 * when it compiles a function.
 */
export async function recordGaps(folder: string): Promise<(seeds: number) => Promise<void>> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  mkdirSync(folder, { recursive: true });
  const digests = new Map<string, string>();
  // A source file may be edited during a long run, so it is read as soon as it is loaded.
  registerHooks({
    load(url, context, nextLoad) {
      if (CORE.some((room) => url.startsWith(`${SOURCE_ROOT.href}${room}/`)))
        digests.set(url, digestOf(readFileSync(new URL(url), 'utf8')));
      return nextLoad(url, context);
    },
  });
  return async (seeds) => {
    const { result } = await session.post('Profiler.takePreciseCoverage');
    const files = result.flatMap(({ url, functions }) => {
      const [digest, path] = [digests.get(url), url.slice(SOURCE_ROOT.href.length)];
      const ranges = functions.flatMap((each) => each.ranges);
      return digest === undefined ? [] : { path, digest, unreached: unreachedIn(ranges) };
    });
    const recording: Recording = { seeds, files };
    writeFileSync(join(folder, `${randomUUID()}.json`), JSON.stringify(recording));
  };
}
