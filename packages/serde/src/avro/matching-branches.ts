/** Chooses the branches of a reader's union that may read a type of the writer. */
import type { AvroNamedType, AvroTypeNode } from '@millrace/schema';

/**
 * Returns only the closest matches: a looser one would silently return a value of another type. Without a branch of the same kind,
 * all branches are candidates for a promotion, such as from int to long.
 *
 * @param siblings the branches of the writer's union, if the type is one of them
 */
export function matchingBranches(
  branches: readonly AvroTypeNode[],
  writer: AvroTypeNode,
  siblings: readonly AvroTypeNode[],
): readonly AvroTypeNode[] {
  const sameKind = branches.filter(({ kind }) => kind === writer.kind);
  if (!('name' in writer)) return sameKind.length > 0 ? sameKind : branches;
  const named = sameKind.filter((branch) => 'name' in branch);
  // `orders.Created` of the reader stands for `orders.Created` of the writer, and so not for its `users.Created`.
  const free = named.filter((branch) => !siblings.some((sibling) => 'name' in sibling && hasFullName(branch, sibling)));
  const closestFirst = [
    named.filter(({ name }) => name.full === writer.name.full),
    named.filter((branch) => hasFullName(branch, writer)),
    free.filter(({ name }) => name.name === writer.name.name),
    free.filter(({ aliases }) => aliases.some(({ name }) => name === writer.name.name)),
  ];
  return closestFirst.find((matches) => matches.length > 0) ?? [];
}

function hasFullName({ name, aliases }: AvroNamedType, writer: AvroNamedType): boolean {
  return name.full === writer.name.full || aliases.some(({ full }) => full === writer.name.full);
}
