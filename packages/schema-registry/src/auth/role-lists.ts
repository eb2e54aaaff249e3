/** Lists of roles and grants. Roles come from other systems, so a role in double quotes may contain commas and colons. */

/** Two double quotes stand for one. */
export const QUOTED = '"(?:[^"]|"")+"';

const item = new RegExp(String.raw`\s*(${QUOTED}(?=\s*(?:[,:]|$))[^,]*|[^,]+)`, 'g');
const quoted = new RegExp(`^${QUOTED}$`);

/** Splits at commas, except those in a quoted role at the start of an item. Leaves out empty items. */
export function listItems(text: string): string[] {
  return [...text.matchAll(item)].map((match) => match[1]!.trim()).filter((found) => found !== '');
}

export function unquoted(role: string): string {
  return quoted.test(role) ? role.slice(1, -1).replaceAll('""', '"') : role;
}

export function parseRoles(text: string): string[] {
  return listItems(text).map(unquoted);
}

/** `**` is Jetty's name for any authenticated user. */
export function isAnyRole(role: string): boolean {
  return role === '*' || role === '**';
}
