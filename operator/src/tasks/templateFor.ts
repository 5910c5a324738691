/** What a task, or an entry of a REQUEST, says about its template. */
export interface TemplateWish {
  /** The name in `mezzo.dev/template`. */
  readonly template?: string | undefined;
  /** True if the task describes its container itself. An entry of a REQUEST cannot say so. */
  readonly hasOwnContainer?: boolean;
}

type Templates = readonly { readonly name: string; readonly default?: boolean | undefined }[];

/**
 * Returns the name of the template that a framework's task gets, or undefined if it gets none.
 * A task that names none gets the one with `default: true`, unless it has a container of its own.
 * The name `default` means nothing, because that would change the image, user and claims of the
 * tasks of a Framework that has such a template already.
 * Does not: check that a named template exists.
 */
export function templateFor(
  templates: Templates | undefined,
  { template, hasOwnContainer = false }: TemplateWish,
): string | undefined {
  if (template !== undefined && template !== '') return template;
  return hasOwnContainer ? undefined : templates?.find((it) => it.default === true)?.name;
}
