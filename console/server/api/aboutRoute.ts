import type { About } from '../../wire.ts';
import { sendJson } from '../http/reply.ts';
import type { ApiContext, Handler } from './context.ts';

/** Serves the versions and the leader's health. */
export const aboutHandler =
  ({ version, health }: ApiContext): Handler =>
  async ({ request, response }) => {
    const about: About = { version: version ?? null, operator: (await health()) ?? null };
    await sendJson(request, response, about);
  };
