import { randomBytes } from 'node:crypto';
import {
  mkdir,
  mkdtemp,
  readFile,
  readlink,
  rm,
  stat,
  symlink,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  brotliCompressSync,
  crc32,
  deflateRawSync,
  deflateSync,
  gzipSync,
  zstdCompressSync,
} from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { exec, tryExec } from '../../local-cluster/support/exec.ts';
import { proxyEnvironment } from './download.ts';
import { fetchAll } from './fetchAll.ts';
import type { FetchItem } from './fetchSpec.ts';

let dir: string;
let sandbox: string;
let server: Server;
let files: { [path: string]: Buffer | RequestListener | { readonly redirect: string } };

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mezzo-fetcher-'));
  sandbox = join(dir, 'sandbox');
  await mkdir(sandbox);
  files = {};
  server = createServer((request, response) => {
    const found = files[request.url ?? ''];
    if (found === undefined) response.writeHead(404).end();
    else if (Buffer.isBuffer(found)) response.end(found);
    else if (typeof found === 'function') found(request, response);
    else response.writeHead(302, { location: found.redirect }).end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterEach(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  await rm(dir, { recursive: true, force: true });
});

const urlOf = (path: string): string =>
  `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
const item = (path: string, more: Partial<FetchItem> = {}): FetchItem => ({
  url: urlOf(path),
  output: path.split('/').at(-1) ?? '',
  extract: true,
  executable: false,
  ...more,
});
const fetchItems = (items: readonly FetchItem[], more: object = {}): Promise<void> =>
  fetchAll({ sandbox, maxBytes: 1_000_000, items: [...items], ...more }, () => undefined);
const runFetcher = (items: readonly FetchItem[], env: Record<string, string> = {}) =>
  tryExec(process.execPath, [join(import.meta.dirname, 'main.ts')], {
    env: { ...env, MEZZO_FETCH: JSON.stringify({ sandbox, maxBytes: 20_000_000, items }) },
  });
const answer =
  (headers: Record<string, string | number>, content: Buffer): RequestListener =>
  (_request, response) =>
    response.writeHead(200, headers).end(content);
const textOf = (name: string): Promise<string> => readFile(join(sandbox, name), 'utf8');
const modeOf = async (name: string): Promise<number> =>
  (await stat(join(sandbox, name))).mode & 0o777;

/** Builds a tar entry by hand, so that tests can create entries that a real tar would not write. */
function tarEntry(name: string, type: string, content = '', link = ''): Buffer {
  const header = Buffer.alloc(512);
  header.write(name, 0);
  header.write('0000755\u0000', 100);
  header.write(`${content.length.toString(8).padStart(11, '0')}\u0000`, 124);
  header.write('        ', 148);
  header.write(type, 156);
  header.write(link, 157);
  header.write('ustar\u000000', 257);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${sum.toString(8).padStart(6, '0')}\u0000 `, 148);
  const body = Buffer.alloc(Math.ceil(content.length / 512) * 512);
  body.write(content);
  return Buffer.concat([header, body]);
}
const tar = (...entries: readonly Buffer[]): Buffer =>
  Buffer.concat([...entries, Buffer.alloc(1024)]);

function zip(
  entries: readonly { name: string; content: string; mode?: number; stored?: boolean }[],
): Buffer {
  const parts: Buffer[] = [];
  const directory: Buffer[] = [];
  let offset = 0;
  for (const { name, content, mode = 0o100644, stored = false } of entries) {
    const data = stored ? Buffer.from(content) : deflateRawSync(content);
    const nameBytes = Buffer.byteLength(name);
    const local = Buffer.alloc(30 + nameBytes);
    local.writeUInt32LE(0x04034b50, 0);
    local.writeUInt16LE(nameBytes, 26);
    local.write(name, 30);
    const entry = Buffer.alloc(46 + nameBytes);
    entry.writeUInt32LE(0x02014b50, 0);
    entry.writeUInt8(3, 5);
    entry.writeUInt16LE(stored ? 0 : 8, 10);
    entry.writeUInt32LE(crc32(content), 16);
    entry.writeUInt32LE(data.length, 20);
    entry.writeUInt32LE(Buffer.byteLength(content), 24);
    entry.writeUInt16LE(nameBytes, 28);
    entry.writeUInt16LE(mode, 40);
    entry.writeUInt32LE(offset, 42);
    entry.write(name, 46);
    parts.push(local, data);
    directory.push(entry);
    offset += local.length + data.length;
  }
  const bytes = directory.reduce((sum, record) => sum + record.length, 0);
  const end = Buffer.alloc(22);
  end.writeUInt32LE(0x06054b50, 0);
  end.writeUInt16LE(entries.length, 10);
  end.writeUInt32LE(bytes, 12);
  end.writeUInt32LE(offset, 16);
  return Buffer.concat([...parts, ...directory, end]);
}

describe('fetching files', () => {
  test('stores files under their names, and makes them executable only on request', async () => {
    files = { '/a/plain': Buffer.from('one'), '/tool': Buffer.from('two') };
    await fetchItems([item('/a/plain'), item('/tool', { output: 'bin/run', executable: true })]);
    expect(await textOf('plain')).toBe('one');
    expect(await modeOf('plain')).toBe(0o644);
    expect(await modeOf('bin/run')).toBe(0o755);
  });

  test('follows redirects, but rejects other hosts and redirect loops', async () => {
    files = {
      '/moved': { redirect: '/here' },
      '/here': Buffer.from('x'),
      '/away': { redirect: 'http://localhost:1/x' },
      '/round': { redirect: '/round' },
      '/file': { redirect: 'file:///etc/passwd' },
    };
    const allowedHosts = ['127.0.0.1'];
    await fetchItems([item('/moved')], { allowedHosts });
    expect(await textOf('moved')).toBe('x');
    await expect(fetchItems([item('/away')], { allowedHosts })).rejects.toThrow("host 'localhost'");
    await expect(fetchItems([item('/round')])).rejects.toThrow('redirections');
    await expect(fetchItems([item('/file')])).rejects.toThrow("redirected to 'file:'");
  });

  test('reports the URL of a missing file or an unreachable server', async () => {
    await expect(fetchItems([item('/none')])).rejects.toThrow(`${urlOf('/none')}: answered 404`);
    const dead = item('/x');
    await new Promise((resolve) => server.close(resolve));
    await expect(fetchItems([dead])).rejects.toThrow(/\/x: cannot reach .*ECONNREFUSED/);
  });

  test('the program survives a server that closes the connection after each file', async () => {
    // With `fetch`, the process died if the connection ended while 64 KiB were unread. The deep
    // folder delays the first read.
    const content = Buffer.alloc(65_536, 'x');
    files = { '/a': answer({ connection: 'close', 'content-length': content.length }, content) };
    const outputs = Array.from({ length: 10 }, (_, n) => `${n}/${'deep/'.repeat(20)}a`);
    const { stderr } = await runFetcher(outputs.map((output) => item('/a', { output })));
    expect(stderr).toBe('');
    for (const output of outputs) expect(await textOf(output)).toHaveLength(content.length);
  });

  test('fails if the server closes the connection in the middle of a file', async () => {
    files = { '/a': answer({ connection: 'close', 'content-length': 9 }, Buffer.from('abc')) };
    await expect(fetchItems([item('/a')])).rejects.toThrow(/reply of 127.0.0.1:\d+ is cut off/);
  });

  test('does not wait for the body of a redirect or of an error', async () => {
    files = {
      '/moved': (_, response) => response.writeHead(302, { location: '/busy' }).write('endless'),
      '/busy': (_, response) => response.writeHead(503).write('endless'),
    };
    const { stderr } = await runFetcher([item('/moved')]);
    expect(stderr).toContain('/moved: answered 503 Service Unavailable');
  });

  test('refuses a login in a URL, and does not repeat it', async () => {
    const url = urlOf('/a').replace('//', '//ana:secret@');
    files = { '/a': Buffer.from('x'), '/moved': { redirect: url } };
    for (const path of ['/a', '/moved'])
      await expect(fetchItems([item(path, path === '/a' ? { url } : {})])).rejects.toThrow(
        `${urlOf(path)}: a URL with a user or password is not supported`,
      );
  });

  test('uses a proxy only if Node is told to', async () => {
    files = { 'http://files.test/a': Buffer.from('by proxy') };
    const env = { http_proxy: urlOf(''), NODE_USE_ENV_PROXY: '1' };
    await runFetcher([item('/a', { url: 'http://files.test/a' })], env);
    expect(await textOf('a')).toBe('by proxy');
    expect(proxyEnvironment({ http_proxy: urlOf('') })).toEqual({});
    expect(proxyEnvironment({ NODE_OPTIONS: '--use-env-proxy' })).not.toEqual({});
  });

  test.each([
    ['gzip', gzipSync('text'), 'text'],
    ['X-Gzip', gzipSync('text'), 'text'],
    ['deflate', deflateSync('text'), 'text'],
    ['zstd', zstdCompressSync('text'), 'text'],
    ['gzip, br', brotliCompressSync(gzipSync('text')), 'text'],
    ['utf-8', Buffer.from('text'), 'text'],
  ])('stores a file with the Content-Encoding %s decoded', async (coding, content, expected) => {
    files = { '/a': answer({ 'content-encoding': coding }, content) };
    await fetchItems([item('/a')]);
    expect(await textOf('a')).toBe(expected);
  });

  test.each([
    ['gzip', gzipSync('some text').subarray(0, 14), 'is cut off or damaged'],
    ['gzip', Buffer.alloc(0), 'is cut off or damaged'],
    ['deflate', deflateRawSync('text'), 'is cut off or damaged'],
    ['gzip', gzipSync(Buffer.alloc(2_000_000)), 'more than 1000000 bytes'],
    ['gzip,'.repeat(5).concat('gzip'), gzipSync(''), 'too many content-encodings'],
  ])('refuses a bad file with the Content-Encoding %s', async (coding, content, message) => {
    files = { '/a': answer({ 'content-encoding': coding }, content) };
    await expect(fetchItems([item('/a')])).rejects.toThrow(message);
  });

  test('fails when the total size of the files exceeds the limit', async () => {
    files = { '/a': Buffer.alloc(600), '/b': Buffer.alloc(600) };
    await fetchItems([item('/a')], { maxBytes: 600 });
    await expect(fetchItems([item('/a'), item('/b')], { maxBytes: 1000 })).rejects.toThrow(
      /\/b: more than 1000 bytes/,
    );
  });
});

describe('unpacking archives', () => {
  test('unpacks archives made by the real tar, including long names and links', async () => {
    const source = join(dir, 'source');
    // Too long for one header field: ustar splits the name in two, and the other formats use an
    // extra record.
    const long = `${'m'.repeat(80)}/${'n'.repeat(60)}`;
    await mkdir(join(source, 'sub', long), { recursive: true });
    await writeFile(join(source, 'sub', long, 'deep'), 'deep');
    await writeFile(join(source, 'run.sh'), '#!/bin/sh\n', { mode: 0o755 });
    await symlink('run.sh', join(source, 'alias'));
    for (const format of ['gnu', 'pax', 'ustar']) {
      const path = join(dir, `${format}.tar.gz`);
      await exec('tar', ['--format', format, '-czf', path, '-C', source, '.']);
      files[`/${format}.tar.gz`] = await readFile(path);
      await fetchItems([item(`/${format}.tar.gz`)]);
      expect(await textOf(`sub/${long}/deep`)).toBe('deep');
      expect(await modeOf('run.sh')).toBe(0o755);
      expect(await readlink(join(sandbox, 'alias'))).toBe('run.sh');
      await rm(sandbox, { recursive: true });
      await mkdir(sandbox);
    }
  });

  test('unpacks zip and gz files', async () => {
    files = {
      '/a.zip': zip([
        { name: 'z/one', content: 'one'.repeat(10_000), mode: 0o100755 },
        { name: 'two', content: 'two', stored: true },
      ]),
      '/b.txt.gz': gzipSync('packed'),
    };
    await fetchItems([item('/a.zip'), item('/b.txt.gz')]);
    expect(await textOf('z/one')).toBe('one'.repeat(10_000));
    expect(await modeOf('z/one')).toBe(0o755);
    expect(await textOf('two')).toBe('two');
    expect(await textOf('b.txt')).toBe('packed');
  });

  test('ignores the padding after the end of an archive', async () => {
    const pad = (archive: Buffer): Buffer => Buffer.concat([archive], 10_240);
    files = {
      '/a.tar': pad(tar(tarEntry('a', '0', 'a'))),
      '/b.tgz': pad(gzipSync(tar(tarEntry('b', '0', 'b')))),
      '/c.zip': pad(zip([{ name: 'c', content: 'c' }])),
      '/d.zip': Buffer.concat([zip([{ name: 'd', content: 'd' }]), Buffer.from('rest')]),
    };
    await fetchItems(Object.keys(files).map((path) => item(path)));
    for (const name of 'abcd') expect(await textOf(name)).toBe(name);
  });

  test('unpacks the tar format of Unix V7', async () => {
    await writeFile(join(dir, 'old'), 'old');
    await exec('tar', ['--format', 'v7', '-cf', join(dir, 'a.tar'), '-C', dir, 'old']);
    files = { '/a.tar': await readFile(join(dir, 'a.tar')) };
    await fetchItems([item('/a.tar')]);
    expect(await textOf('old')).toBe('old');
  });

  test('reads the names in a zip archive as UTF-8, even if they are not marked', async () => {
    files = { '/a.zip': zip([{ name: 'café', content: 'x' }]) };
    await fetchItems([item('/a.zip')]);
    expect(await textOf('café')).toBe('x');
  });

  test('the fetcher program unpacks a large zip entry and prints only its success line', async () => {
    const content = randomBytes(3_000_000).toString('latin1');
    files = { '/a.zip': zip([{ name: 'large', content }]) };
    const { stdout, stderr } = await runFetcher([item('/a.zip')]);
    expect([stdout, stderr]).toEqual([`fetched ${urlOf('/a.zip')} as a.zip\n`, '']);
    expect((await textOf('large')) === content).toBe(true);
  });

  test.each(['gnu', 'pax'])('rejects sparse files in %s format', async (format) => {
    await writeFile(join(dir, 'holes'), '');
    await truncate(join(dir, 'holes'), 1_000_000);
    await exec('tar', ['--format', format, '-Scf', join(dir, 's.tar'), '-C', dir, 'holes']);
    files = { '/s.tar': await readFile(join(dir, 's.tar')) };
    await expect(fetchItems([item('/s.tar')])).rejects.toThrow(/sparse|neither file/);
  });

  test.each([
    ['/page.tgz', Buffer.from('<html>Please log in</html>')],
    ['/cut.gz', gzipSync('some text').subarray(0, 14)],
  ])('explains why %s cannot be decompressed', async (path, content) => {
    files = { [path]: content };
    await expect(fetchItems([item(path)])).rejects.toThrow(`${path}: the archive is damaged, or`);
  });

  test('leaves an archive packed when `extract` is false', async () => {
    files = { '/a.tar': tar(tarEntry('x', '0', 'x')) };
    await fetchItems([item('/a.tar', { extract: false })]);
    await expect(textOf('x')).rejects.toThrow('ENOENT');
  });

  test.each([
    ['a name that points to a parent folder', tar(tarEntry('../evil', '0', 'x')), 'leads out'],
    ['an absolute name', tar(tarEntry('/tmp/evil', '0', 'x')), 'leads out'],
    ['a link to a parent folder', tar(tarEntry('l', '2', '', '../..')), 'leads out'],
    ['an absolute link', tar(tarEntry('l', '2', '', '/etc')), 'leads out'],
    [
      'a file through a link',
      tar(tarEntry('d', '5'), tarEntry('l', '2', '', 'd'), tarEntry('l/x', '0', 'x')),
      "'l' is no folder",
    ],
    ['a hard link upwards', tar(tarEntry('h', '1', '', '../../etc/passwd')), 'leads out'],
    [
      'a hard link to a link',
      tar(tarEntry('l', '2', '', 'x'), tarEntry('h', '1', '', 'l')),
      'another link',
    ],
    ['a device', tar(tarEntry('dev', '3')), 'neither file'],
    ['an end that is missing', tarEntry('x', '0', 'y'.repeat(600)).subarray(0, 600), 'cut off'],
    ['a file in another format', Buffer.alloc(2048, 'x'), 'the archive is damaged'],
    ['other data after its end', Buffer.concat([tar(), Buffer.from('rest')]), 'is damaged'],
    ['one flipped bit', tar(tarEntry('y', '0', 'x')).fill('z', 0, 1), 'the archive is damaged'],
  ])('tar: rejects %s', async (_name, content, message) => {
    files = { '/a.tar': content };
    await expect(fetchItems([item('/a.tar')])).rejects.toThrow(message);
  });

  test.each([
    [
      'a name that points to a parent folder',
      zip([{ name: '../evil', content: 'x' }]),
      'leads out',
    ],
    ['a link', zip([{ name: 'l', content: '/etc', mode: 0o120777 }]), 'links are not unpacked'],
    ['damaged content', zip([{ name: 'a', content: 'x' }]).fill(255, 31, 32), 'is damaged'],
    [
      'a truncated archive',
      zip([{ name: 'a', content: 'x' }]).subarray(20),
      'the archive is damaged',
    ],
    ['a file in another format', Buffer.alloc(2048, 'x'), 'not a zip archive'],
  ])('zip: rejects %s', async (_name, content, message) => {
    files = { '/a.zip': content };
    await expect(fetchItems([item('/a.zip')])).rejects.toThrow(message);
  });

  test.each([
    ['/bomb.tar.gz', gzipSync(tar(tarEntry('x', '0', '0'.repeat(500_000))))],
    ['/bomb.zip', zip([{ name: 'x', content: '0'.repeat(500_000) }])],
    ['/bomb.gz', gzipSync('0'.repeat(500_000))],
  ])('stops unpacking %s when it exceeds the size limit', async (path, content) => {
    files = { [path]: content };
    await expect(fetchItems([item(path)], { maxBytes: 100_000 })).rejects.toThrow('more than');
  });
});

test.each([
  'md5:900150983cd24fb0d6963f7d28e17f72',
  'sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad',
])('accepts only the file with the checksum %s, and reports no query', async (checksum) => {
  files = { '/right': Buffer.from('abc'), '/wrong?key=1': Buffer.from('abd') };
  await fetchItems([item('/right', { checksum })]);
  await expect(fetchItems([item('/wrong?key=1', { checksum })])).rejects.toThrow(
    '/wrong: its checksum is',
  );
});
