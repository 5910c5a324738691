/** Returns each way to choose one item of every list. */
export const combinations = <Item>(
  lists: readonly (readonly Item[])[],
): readonly (readonly Item[])[] =>
  lists.reduce<readonly (readonly Item[])[]>(
    (all, list) => all.flatMap((chosen) => list.map((item) => [...chosen, item])),
    [[]],
  );
