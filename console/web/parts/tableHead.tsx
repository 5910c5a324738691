/**
 * The head of a table, from each column's title and its CSS classes. A column with an empty title
 * gets a plain cell, so that a screen reader announces no empty header.
 */
export const TableHead = ({ of }: { readonly of: { readonly [title: string]: string } }) => (
  <thead>
    <tr>
      {Object.entries(of).map(([title, classes]) =>
        title === '' ? (
          <td key={title} />
        ) : (
          <th key={title} scope="col" class={classes}>
            {title}
          </th>
        ),
      )}
    </tr>
  </thead>
);
