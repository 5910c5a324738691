// Usage: isolated.ts SOCKET PORT COMMAND [ARG…], in a new network namespace.
// Runs the command, and relays this namespace's 127.0.0.1:PORT to the Unix socket.

import { execFileSync, spawn } from 'node:child_process';
import { startRelay } from './startRelay.ts';

const [path = '', port, command = '', ...args] = process.argv.slice(2);
execFileSync('ip', ['link', 'set', 'lo', 'up']);
await startRelay({ host: '127.0.0.1', port: Number(port) }, { path });
spawn(command, args, { stdio: 'inherit' }).on('exit', (code) => process.exit(code ?? 1));
