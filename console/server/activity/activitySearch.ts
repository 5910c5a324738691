import { isWithin } from '../../../common/model/rolePaths.ts';
import type { ActivityEntry } from '../../wire.ts';
import { jobName } from '../../words/jobKey.ts';
import { Refused } from '../http/reply.ts';

type Known = Record<'agents' | 'roles', ReadonlyMap<string, unknown>> & {
  readonly jobs: ReadonlyMap<string, { readonly role: string }>;
};

const SEARCH = /^(?:(role|node):|(?![a-z]+:))((?=.{1,512}$)[^/]+(?:\/[^/]+)*)$/;
const HELP = 'write a name such as shop/checkout, role:eng/web or node:node-7';

/**
 * Translates a search into parameters for the journal, and a test for the entries that it returns.
 * The journal cannot look up nodes or sub-roles, so those searches read all entries. Throws `Refused`.
 */
export function searchFor(text: string, { agents, roles, jobs }: Known) {
  if (text.trim() === '') return { parameters: {}, isFound: () => true };
  const [, field, name] = SEARCH.exec(text.trim()) ?? [];
  if (name === undefined) throw new Refused(400, `this search cannot be read; ${HELP}`);
  const isNode = field === 'node' || (field === undefined && agents.has(name));
  const isRole = field === 'role' || (field === undefined && roles.has(name));
  const [namespace, ...rest] = name.split('/');
  const indexed = [{ subject: name }, { namespace }][rest.length] ?? { job: name };
  const isFound = ({ namespace: own, subject, job, role, message, details }: ActivityEntry) =>
    (isNode && [subject, details['agent'], ...message.split(/[\s,;:()]/)].includes(name)) ||
    (isRole && isWithin(role || (jobs.get(job)?.role ?? ''), name)) ||
    (field === undefined &&
      [subject, job, jobName(job), `${own}/${subject}`, `${own}/${details['pod']}`].includes(name));
  return { parameters: isNode || isRole ? {} : indexed, isFound };
}
