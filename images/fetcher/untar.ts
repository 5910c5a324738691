import type { Readable } from 'node:stream';
import { extract, type Header } from 'tar-stream';
import { Refusal, type Sandbox } from './sandbox.ts';

export async function untar(archive: Readable, sandbox: Sandbox): Promise<void> {
  // The format of Unix V7 has no magic bytes. Each header still has a checksum.
  const entries = extract({ allowUnknownFormat: true } as Parameters<typeof extract>[0]);
  archive.on('error', (error) => entries.destroy(error)).pipe(entries);
  for await (const entry of entries) {
    await unpack(entry.header, entry as AsyncIterable<Uint8Array>, sandbox);
    entry.resume();
  }
}

async function unpack(
  { name, type, linkname, mode, pax }: Header,
  content: AsyncIterable<Uint8Array>,
  sandbox: Sandbox,
): Promise<void> {
  if (Object.keys(pax ?? {}).some((key) => key.startsWith('GNU.sparse.')))
    throw new Refusal('sparse files are not unpacked; make the archive without --sparse');
  if (type === 'file' || type === 'contiguous-file')
    await sandbox.writeFile(name, content, mode & 0o755);
  else if (type === 'symlink') await sandbox.makeLink(name, linkname);
  else if (type === 'link') await sandbox.makeHardLink(name, linkname);
  else if (type !== 'directory') throw new Refusal(`'${name}' is neither file, folder nor link`);
  else if (!/^[./]*$/.test(name)) await sandbox.makeFolder(name);
}
