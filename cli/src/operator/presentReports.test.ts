import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { mezzoWith } from '../../../test/support/fakeKubectl.ts';

const statusOf = (message: string) => ({
  conditions: [{ type: 'Ready', status: 'False', message }],
});
const metadata = { name: 'web', namespace: 'apps', uid: 'a' };
const JOB = { kind: 'ServiceJob', metadata, spec: {}, status: statusOf('stored') };
const LEASE = { metadata: {}, spec: { holderIdentity: 'operator_1' } };
const POD = { metadata: { name: 'operator' }, spec: { containers: [] } };

/** Answers with a report on the job whose uid is the caller's token. It leaves `hangs` waiting. */
const operator = createServer(({ url, headers }, response) => {
  const uid = headers.authorization?.replace('Bearer ', '');
  const reports = [{ metadata: { ...metadata, uid }, status: statusOf('present') }];
  response.statusCode = url === '/api/why?kind=ServiceJob&namespace=apps&name=web' ? 200 : 404;
  if (uid !== 'hangs') response.end(JSON.stringify({ reports }));
});
beforeAll(() => new Promise<void>((resolve) => operator.listen(0, '127.0.0.1', resolve)));
afterAll(() => void operator.close());

const LATE = 'no answer from the operator; this is the stored status, which may be late\n';
const FORBIDDEN = 'echo forbidden >&2; exit 1';

test.each([
  { what: 'answers', stdout: 'present\n', stderr: '' },
  { what: 'knows an earlier job of that name', token: 'echo b', stderr: '' },
  { what: 'needs a token that the user may not create', token: FORBIDDEN },
  { what: 'needs a port forward that the user may not open', tunnel: FORBIDDEN },
  { what: 'is on a node that does not answer', tunnel: 'true' },
  { what: 'never answers', token: 'echo hangs' },
])(
  'job why ends soon if the operator $what',
  async ({ token = 'echo a', tunnel, stdout = 'stored\n', stderr = LATE }) => {
    const forward = `echo Forwarding from 127.0.0.1:${(operator.address() as AddressInfo).port}`;
    const script = `case "$1 $2" in
  'get servicejobs'*) echo '${JSON.stringify(JOB)}' ;;
  'get leases'*) echo '${JSON.stringify(LEASE)}' ;;
  'get pods'*) echo '${JSON.stringify(POD)}' ;;
  'create token') ${token} ;;
  port-forward*) ${tunnel ?? forward}; exec sleep 60 ;;
esac`;
    const result = await mezzoWith(script, { args: ['job', 'why', 'web'] });
    expect(result).toEqual({ code: 0, stdout, stderr });
  },
  20_000,
);
