/**
 * Returns the tab named in the URL, or the first tab if there is no such tab. A link made for
 * another kind of object may name a missing tab.
 */
export const chosenPart = <Part extends { readonly name: string }>(
  parts: readonly Part[],
  name: string,
): Part | undefined => parts.find((part) => part.name === name) ?? parts[0];
