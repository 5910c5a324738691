/**
 * Sets the state term of a filter. If the filter already has that state, removes the term instead.
 */
export function withState(filter: string, state: string): string {
  const term = `state:${state.toLowerCase()}`;
  const others = filter.split(/\s+/).filter((word) => word !== '' && !word.startsWith('state:'));
  const isChosen = filter.split(/\s+/).includes(term);
  return (isChosen ? others : [term, ...others]).join(' ');
}
