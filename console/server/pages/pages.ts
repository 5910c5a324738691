import { readdirSync, readFileSync } from 'node:fs';
import { extname, join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { RequestHandler } from 'express';
import { sendRefusal, takesGzip } from '../http/reply.ts';

interface Asset {
  readonly type: string;
  readonly plain: Buffer;
  readonly zipped: Buffer;
  /** The file name contains a content hash, so browsers may cache it indefinitely. */
  readonly isForever: boolean;
}

const TYPES: { readonly [extension: string]: string } = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.json': 'application/json; charset=utf-8',
  '.txt': 'text/plain; charset=utf-8',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.map': 'application/json; charset=utf-8',
};
const HASHED = /-[A-Z0-9]{8}\.[a-z0-9]+(?:\.map)?$/;
const INDEX = '/index.html';

/**
 * Reads the files of a folder into a map, keyed by path. They are read only once, so that requests
 * need no disk access.
 */
export function readAssets(folder: string): ReadonlyMap<string, Asset> {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  return new Map(
    entries
      .filter((entry) => entry.isFile() && extname(entry.name) in TYPES)
      .map((entry) => {
        const path = join(entry.parentPath, entry.name);
        const plain = readFileSync(path);
        const asset: Asset = {
          type: TYPES[extname(entry.name)] ?? '',
          plain,
          zipped: gzipSync(plain, { level: 9 }),
          isForever: HASHED.test(entry.name),
        };
        return [`/${relative(folder, path)}`, asset];
      }),
  );
}

/** Serves static files. Any other path returns `index.html`, whose script renders the page. */
export function pagesHandler(assets: ReadonlyMap<string, Asset>): RequestHandler {
  return (request, response) => {
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      sendRefusal(response, 405, `${request.method} is not allowed for ${request.path}`);
      return;
    }
    // Only a known extension marks a file request. A dot is not enough, because agent names in page
    // paths may contain dots.
    const isPage = !(extname(request.path) in TYPES);
    const asset = assets.get(isPage ? INDEX : request.path);
    if (asset === undefined) {
      const why = isPage ? 'the pages were not built' : 'there is no such file';
      sendRefusal(response, 404, `${request.path}: ${why}`);
      return;
    }
    const isZipped = takesGzip(request);
    const body = isZipped ? asset.zipped : asset.plain;
    response.writeHead(200, {
      'Content-Type': asset.type,
      'Content-Length': body.length,
      'Cache-Control': asset.isForever ? 'public, max-age=31536000, immutable' : 'no-cache',
      Vary: 'Accept-Encoding',
      ...(isZipped ? { 'Content-Encoding': 'gzip' } : {}),
    });
    response.end(request.method === 'HEAD' ? undefined : body);
  };
}

/** Headers of every reply: pages load only from this server, and no other site may embed them. */
export const SECURITY_HEADERS = {
  'Content-Security-Policy': [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; '),
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
} as const;
