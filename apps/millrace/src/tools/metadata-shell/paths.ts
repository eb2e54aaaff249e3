/** Finds nodes by paths such as `/image/topics/byName/orders-*`, with `*`, `?` and `{a,b}`. */
import { isDirectory, sortedEntries, type Directory, type MetadataNode } from './metadata-tree.js';

export interface FoundNode {
  /** Absolute. */
  path: string;
  name: string;
  node: MetadataNode;
}

/** The names of an absolute path, without `.` and `..`. */
export function pathNames(path: string, workingDirectory: string): string[] {
  const names: string[] = [];
  for (const name of (path.startsWith('/') ? path : `${workingDirectory}/${path}`).split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return names;
}

export function findNodes(root: Directory, path: string, workingDirectory: string): FoundNode[] {
  let found: FoundNode[] = [{ path: '/', name: '/', node: root }];
  for (const pattern of pathNames(path, workingDirectory)) {
    const isMatch = globMatcher(pattern);
    found = found.flatMap(({ path: parent, node }) => {
      if (!isDirectory(node)) return [];
      const entries = isMatch === null ? literalEntry(node, pattern) : sortedEntries(node).filter(([name]) => isMatch(name));
      return entries.map(([name, child]) => ({ path: `${parent === '/' ? '' : parent}/${name}`, name, node: child }));
    });
  }
  return found;
}

function literalEntry(directory: Directory, name: string): [string, MetadataNode][] {
  const node = directory.entries().get(name);
  return node === undefined ? [] : [[name, node]];
}

/** Null for a name without special characters. */
function globMatcher(glob: string): ((name: string) => boolean) | null {
  if (!/[*?{\\]/.test(glob)) return null;
  let isInGroup = false;
  const pattern = glob.replaceAll(/\\.|[^]/g, (part) => {
    if (part === '*') return '.*';
    if (part === '?') return '.';
    if (part === '{' && !isInGroup) return ((isInGroup = true), '(?:');
    if (part === '}' && isInGroup) return ((isInGroup = false), ')');
    if (part === ',' && isInGroup) return '|';
    return (part.length > 1 ? part.slice(1) : part).replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  });
  if (isInGroup) return (name) => name === glob;
  const expression = new RegExp(`^${pattern}$`, 's');
  return (name) => expression.test(name);
}
