import { ok, type Result, refuse } from '../../../common/model/result.ts';
import { STAGE_PREFIX } from '../../../common/model/stages/names.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  FRAMEWORKS,
  GROUP,
  MAINTENANCE_WINDOWS,
  POD_SETS,
  POOLS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
  STAGES,
  VERSION,
} from '../../../common/schema/mezzoKinds.ts';
import { type ClusterCall, OBJECT_NAME as NAME } from './cluster.ts';

type Method = ClusterCall['method'];
interface Rule {
  readonly methods: readonly Method[];
  readonly path: RegExp;
  readonly query: readonly string[];
  /** A required field of the body, with its name for the error message. */
  readonly needs?: { readonly what: string; readonly in: (body: unknown) => boolean };
}

const PLURALS = [
  ROLES,
  QUOTAS,
  POOLS,
  RESERVATIONS,
  SERVICE_JOBS,
  CRON_JOBS,
  ADHOC_JOBS,
  FRAMEWORKS,
  AGENTS,
  MAINTENANCE_WINDOWS,
  STAGES,
].map(({ plural }) => plural);
const MEZZO = `apis/${GROUP}/${VERSION}/(?:namespaces/${NAME}/)?(?:${PLURALS.join('|')})`;
const POD = `api/v1/namespaces/${NAME}/pods/${NAME}`;
const POD_SET = `apis/${GROUP}/${VERSION}/namespaces/${NAME}/${POD_SETS.plural}/${NAME}`;
/** The previous templates of a job. */
const TEMPLATES = `apis/apps/v1/namespaces/${NAME}/controllerrevisions`;
const WRITE_QUERY = ['dryRun', 'fieldManager', 'fieldValidation', 'force'];

const whole = (path: string): RegExp => new RegExp(`^${path}$`);

/** All calls that pages may make to the API server. None is a watch: pages use the feed instead. */
const RULES: readonly Rule[] = [
  {
    methods: ['GET'],
    path: whole(MEZZO),
    query: ['limit', 'continue', 'labelSelector', 'fieldSelector'],
  },
  { methods: ['POST'], path: whole(MEZZO), query: WRITE_QUERY },
  { methods: ['GET'], path: whole(`${MEZZO}/${NAME}(?:/scale)?`), query: [] },
  { methods: ['PUT', 'PATCH'], path: whole(`${MEZZO}/${NAME}(?:/scale)?`), query: WRITE_QUERY },
  { methods: ['DELETE'], path: whole(`${MEZZO}/${NAME}`), query: ['dryRun', 'propagationPolicy'] },
  { methods: ['GET'], path: whole(TEMPLATES), query: ['labelSelector'] },
  // What a stage copies besides jobs. Secrets never pass through the console.
  {
    methods: ['GET'],
    path: whole(`api/v1/namespaces/${NAME}/(?:services|configmaps/${NAME})`),
    query: [],
  },
  {
    methods: ['POST'],
    path: whole(`api/v1/namespaces/${STAGE_PREFIX}${NAME}/(?:services|configmaps|serviceaccounts)`),
    query: WRITE_QUERY,
  },
  { methods: ['GET'], path: whole(`api/v1/namespaces/${NAME}/services/${NAME}`), query: [] },
  { methods: ['GET'], path: whole(POD), query: [] },
  { methods: ['GET'], path: whole(POD_SET), query: [] },
  {
    methods: ['DELETE'],
    path: whole(POD),
    query: [],
    // Without the uid, a new Pod of the same name could be deleted.
    needs: { what: 'preconditions.uid', in: hasUid },
  },
  {
    methods: ['POST'],
    path: whole('apis/authorization.k8s.io/v1/selfsubjectaccessreviews'),
    query: [],
  },
];

export interface KubeCallRequest {
  readonly method: string;
  /** Path without the console's own prefix. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly body: unknown;
}

/** Returns the call to forward to the API server, or the reason why the request is refused. */
export function decideKubeCall({
  method,
  path,
  query,
  body,
}: KubeCallRequest): Result<Pick<ClusterCall, 'method' | 'path'>, string> {
  const ofPath = RULES.filter((rule) => rule.path.test(path));
  const rule = ofPath.find((candidate) =>
    (candidate.methods as readonly string[]).includes(method),
  );
  if (rule === undefined)
    return refuse(`the console does not forward ${method} /${path}; use kubectl`);
  const unknown = [...query.keys()].find((name) => !rule.query.includes(name));
  if (unknown !== undefined)
    return refuse(`the console does not forward the parameter ${unknown} of ${method} /${path}`);
  if (rule.needs !== undefined && !rule.needs.in(body))
    return refuse(`${method} /${path} needs ${rule.needs.what} in its body`);
  const asked = query.size === 0 ? '' : `?${query.toString()}`;
  return ok({ method: method as Method, path: `/${path}${asked}` });
}

function hasUid(body: unknown): boolean {
  const { preconditions } = (body ?? {}) as {
    readonly preconditions?: { readonly uid?: unknown } | null;
  };
  return typeof preconditions?.uid === 'string' && preconditions.uid !== '';
}
