import type {
  Manifest,
  Place,
  StageApi,
  StageKind,
} from '../../../../common/model/stages/types.ts';
import { signed } from '../../actions/signed.ts';
import { ApiError, callKube } from '../../data/api.ts';
import { KINDS, type Kind, kubePath } from '../../data/kinds.ts';

const POLL_MS = 500;
const WAIT_MS = 60_000;

const isMezzo = (kind: string): kind is Kind => Object.hasOwn(KINDS, kind);

const collectionPath = (kind: StageKind, namespace: string | undefined): string =>
  isMezzo(kind)
    ? kubePath({ kind, namespace })
    : `api/v1/namespaces/${namespace}/${kind.toLowerCase()}s`;

const objectPath = ({ kind, namespace, name }: Place): string =>
  `${collectionPath(kind, namespace)}/${name}`;

const onStatus =
  <T>(status: number, value: T) =>
  (error: unknown): T => {
    if (error instanceof ApiError && error.status === status) return value;
    throw error;
  };

/** The items of built-in kinds do not name their kind. */
async function list(kind: StageKind, namespace: string): Promise<readonly Manifest[]> {
  const { apiVersion, items } = await callKube<{ apiVersion: string; items: Manifest[] }>(
    collectionPath(kind, namespace),
  );
  return items.map((item) => ({ ...item, apiVersion, kind }));
}

export function consoleStageApi(): StageApi {
  const untilMs = Date.now() + WAIT_MS;
  return {
    find: (place) => callKube<Manifest>(objectPath(place)).catch(onStatus(404, undefined)),
    list: async (kinds, namespace) =>
      (await Promise.all(kinds.map((kind) => list(kind, namespace)))).flat(),
    create: (body) =>
      callKube(signed(collectionPath(body.kind, body.metadata.namespace)), {
        method: 'POST',
        body,
      }).then(() => true, onStatus(409, false)),
    patch: (place, body) =>
      callKube(signed(objectPath(place)), {
        method: 'PATCH',
        body,
        contentType: 'application/merge-patch+json',
      }),
    pause: () => new Promise((resolve) => setTimeout(() => resolve(Date.now() < untilMs), POLL_MS)),
  };
}
