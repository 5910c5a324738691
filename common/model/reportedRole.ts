interface WithRole {
  readonly role?: string;
}

/** Returns the role of a job's new tasks, as the operator last reported it. */
export function reportedRoleOf(job: {
  readonly spec: WithRole | { readonly jobTemplate: { readonly spec: WithRole } };
  readonly status?: object | undefined;
}): string {
  const { role = '*' } = 'jobTemplate' in job.spec ? job.spec.jobTemplate.spec : job.spec;
  const status: WithRole = job.status ?? {};
  return role === '*' ? (status.role ?? role) : role;
}
