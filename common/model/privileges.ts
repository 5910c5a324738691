/**
 * Privileges that exceed the restricted Pod Security level. The framework's principal needs a
 * permission for each, and the API server must admit the Pod when that principal creates it.
 */
export const PRIVILEGES = ['privileged', 'host-path', 'host-network', 'capabilities'] as const;

export type Privilege = (typeof PRIVILEGES)[number];

/**
 * Resource of the permission: verb `use` on `taskprivileges.mezzo.dev`, with the privilege as
 * resource name.
 */
export const PRIVILEGE_RESOURCE = 'taskprivileges';
