/** Reads and changes built modules for the tarballs. It parses them, because comments and strings also have text that looks like an import. */
import { posix } from 'node:path';
import { ts } from 'ts-morph';

const parse = (code, file) =>
  ts.createSourceFile(file, code, { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone });

/** Returns `{ name, subpath, start, end }` of each specifier that names one of our packages, in their order. */
export function findImports(code, file) {
  if (!/(from|import)[ (]['"]@millrace\//.test(code)) return [];
  const source = parse(code, file);
  return specifierNodes(source).flatMap((specifier) => {
    const [, name, rest] = /^(@millrace\/[^/]+)(.*)$/.exec(specifier.text) ?? [];
    return name === undefined ? [] : { name, subpath: `.${rest}`, start: specifier.getStart(source), end: specifier.end };
  });
}

/**
 * Returns the specifier of each import of a module or of a declaration file, also of those in `import()`. TypeScript's `preProcessFile`
 * is faster, but misses the imports after a regular expression with a quote.
 */
export function specifiersOf(code, file) {
  return specifierNodes(parse(code, file)).map(({ text }) => text);
}

function specifierNodes(source) {
  const found = [];
  const visit = (node) => {
    const isImportCall = ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword;
    const specifier = isImportCall ? node.arguments[0] : ts.isImportTypeNode(node) ? node.argument.literal : node.moduleSpecifier;
    if (specifier !== undefined && ts.isStringLiteralLike(specifier)) found.push(specifier);
    ts.forEachChild(node, visit);
  };
  visit(source);
  return found;
}

/**
 * Returns `{ isExport, specifier, names, start, end }` of each statement that imports or re-exports by name, in their order. `names` maps
 * the names of this module to those of the other.
 */
export function findBindings(code, file) {
  return bindingsIn(parse(code, file));
}

/** Returns `{ specifier, name }` of each value that a module takes from another one and exports, by the name of that export. */
export function findReexports(code, file) {
  const source = parse(code, file);
  const imports = new Map();
  const reexports = new Map();
  for (const { isExport, specifier, names } of bindingsIn(source))
    for (const [local, name] of names) (isExport ? reexports : imports).set(local, { specifier, name });
  const lists = source.statements.filter((one) => ts.isExportDeclaration(one) && one.moduleSpecifier === undefined);
  for (const { name, propertyName = name } of lists.flatMap(({ exportClause }) => exportClause.elements))
    if (imports.has(propertyName.text)) reexports.set(name.text, imports.get(propertyName.text));
  return reexports;
}

function bindingsIn(source) {
  return source.statements.flatMap((statement) => {
    const { moduleSpecifier, importClause, exportClause } = statement;
    const elements = (exportClause ?? importClause?.namedBindings)?.elements;
    if (elements === undefined || moduleSpecifier === undefined || importClause?.name !== undefined) return [];
    const names = new Map(elements.map(({ name, propertyName = name }) => [name.text, propertyName.text]));
    const isExport = ts.isExportDeclaration(statement);
    return { isExport, specifier: moduleSpecifier.text, names, start: statement.getStart(source), end: statement.end };
  });
}

/**
 * Lets all copies of a module export the values of the copy that was loaded first. A project with several tarballs then has each class, symbol
 * and registry once, so `instanceof` and private fields work across packages. Lines and columns stay as the source map has them.
 */
export function shareExports(code, key) {
  const source = parse(code, key);
  const imported = new Set(bindingsIn(source).flatMap(({ isExport, names }) => (isExport ? [] : [...names.keys()])));
  const exported = [];
  let text = code;
  const blank = (node) => {
    const start = node.getStart(source);
    text = text.slice(0, start) + text.slice(start, node.end).replaceAll(/./g, ' ') + text.slice(node.end);
  };
  for (const statement of source.statements) {
    const modifier = (kind) => statement.modifiers?.find((one) => one.kind === kind);
    if (ts.isExportAssignment(statement) || modifier(ts.SyntaxKind.DefaultKeyword))
      throw new Error(`${key}: cannot share a default export`);
    if (ts.isExportDeclaration(statement) && statement.moduleSpecifier === undefined) {
      exported.push(...statement.exportClause.elements.map(({ name, propertyName = name }) => [propertyName.text, name.text]));
      blank(statement);
    } else if (modifier(ts.SyntaxKind.ExportKeyword)) {
      const list = statement.declarationList;
      if (list?.flags & ts.NodeFlags.Let) throw new Error(`${key}: cannot share "export let", because its value changes`);
      exported.push(...(list?.declarations ?? [statement]).flatMap(namesOf).map((name) => [name, name]));
      blank(modifier(ts.SyntaxKind.ExportKeyword));
    }
  }
  // Imported values are shared already. In the list below, they would force the user's bundler to keep their modules.
  const own = exported.map(([local]) => local).filter((local) => !imported.has(local));
  if (own.length === 0) return code;
  const sharedName = (local) => (imported.has(local) ? local : `$shared${own.indexOf(local)}`);
  const first = `(globalThis[Symbol.for('millrace.modules')] ??= {})['${key}'] ??= [${own.join(', ')}]`;
  const ending = `const [${own.map((_, index) => `$shared${index}`).join(', ')}] = ${first};
export { ${exported.map(([local, name]) => `${sharedName(local)} as ${name}`).join(', ')} };\n`;
  const mapAt = text.lastIndexOf('\n//# sourceMappingURL=');
  return mapAt < 0 ? `${text}\n${ending}` : `${text.slice(0, mapAt)}\n${ending}${text.slice(mapAt + 1)}`;
}

function namesOf({ name }) {
  if (name === undefined) return [];
  return ts.isIdentifier(name) ? [name.text] : name.elements.flatMap(namesOf);
}

/** How one file of a package imports another. */
export function specifierOf(importer, target) {
  const path = posix.relative(posix.dirname(`/${importer}`), `/${target}`);
  return path.startsWith('../') ? path : `./${path}`;
}
