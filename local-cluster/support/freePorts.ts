import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

// This range is below the kernel's ephemeral ports, so that no outgoing connection takes a server's
// port while the server restarts. It is also outside the usual NodePort range.
const randomPort = (): number => randomInt(15_000, 29_900);
const ATTEMPTS = 200;

/**
 * Finds free TCP ports. While this process runs, no other caller on the machine gets them, so their
 * servers may start late or restart.
 */
export async function freePorts(count: number, pick = randomPort): Promise<readonly number[]> {
  const found: number[] = [];
  for (let attempt = 0; attempt < ATTEMPTS && found.length < count; attempt++) {
    const port = pick();
    if ((await claim(port)) && (await isFree(port))) found.push(port);
  }
  if (found.length < count)
    throw new Error(`could not find ${count} free TCP ports in ${ATTEMPTS} attempts`);
  return found;
}

/** Binds the UDP port of the same number as a lock, which the kernel releases when the process ends. */
async function claim(port: number): Promise<boolean> {
  const lock = createSocket('udp4').unref();
  try {
    await once(lock.bind(port, '127.0.0.1'), 'listening');
    return true;
  } catch {
    lock.close();
    return false;
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((done) => {
    const probe = createServer();
    probe.once('error', () => done(false));
    probe.listen(port, () => probe.close(() => done(true)));
  });
}
