/** Allow lists and block lists of fields. In a path, `*` is any name, `a*` a name that begins with a, and `**` all that is below. */
import type { Document, Value } from '../bson/values.js';

export type Projection = (document: Document) => Document;
type Path = readonly string[];

/** As in the Java connector, the name of a document alone allows none of its fields. */
export function allowList(list: string): Projection {
  const paths = pathsOf(list).map((path) => (path.length === 1 && /[^*]\*$/.test(path[0]!) ? [...path, '**'] : path));
  return (document) => allowed(document, paths);
}

/** As in the Java connector, `*` removes all values of its level that are not documents. */
export function blockList(list: string): Projection {
  const paths = pathsOf(list);
  return (document) => unblocked(document, paths);
}

export function withoutNulls(document: Document): Document {
  return new Map([...document].flatMap(([name, value]) => (value === null ? [] : [[name, inside(value, withoutNulls)]])));
}

function allowed(document: Document, paths: readonly Path[]): Document {
  if (paths.some(([first]) => first === '**')) return document;
  const kept: Document = new Map();
  for (const [name, value] of document) {
    const rests = restsOf(paths, name);
    if (rests.length > 0)
      kept.set(
        name,
        inside(value, (inner) => allowed(inner, rests)),
      );
  }
  return kept;
}

function unblocked(document: Document, paths: readonly Path[]): Document {
  if (paths.length === 0) return document;
  const kept: Document = new Map();
  if (paths.some(([first]) => first === '**')) return kept;
  const keepsOnlyDocuments = paths.some(([first]) => first === '*');
  const others = paths.filter((path) => path.length > 1 || path[0] !== '*');
  for (const [name, value] of document) {
    const rests = restsOf(others, name);
    if (rests.some((rest) => rest.length === 0) || (keepsOnlyDocuments && !(value instanceof Map))) continue;
    kept.set(
      name,
      inside(value, (inner) => unblocked(inner, rests)),
    );
  }
  return kept;
}

/** Returns what remains of the paths that lead through this field. */
function restsOf(paths: readonly Path[], name: string): Path[] {
  const parts = name.split('.').length;
  return paths.flatMap((path) => {
    const [first] = path;
    if (first === undefined) return [];
    if (first.endsWith('*')) return name.startsWith(first.slice(0, -1)) ? [path.slice(1)] : [];
    return path.slice(0, parts).join('.') === name ? [path.slice(parts)] : [];
  });
}

function inside(value: Value, project: Projection): Value {
  if (value instanceof Map) return project(value);
  return Array.isArray(value) ? value.map((element) => inside(element, project)) : value;
}

function pathsOf(list: string): Path[] {
  return list.split(',').flatMap((path) => (path.trim() === '' ? [] : [path.trim().split('.')]));
}
