/** Lists the names that programs may import. Each is one line, after the entry that exports it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ts } from 'ts-morph';

export interface Package {
  readonly name: string;
  readonly directory: string;
  readonly exports: Readonly<Record<string, { readonly '@millrace/source'?: string }>>;
}

/** The README of an internal package has this sentence in its first lines, so that users and this check read the same declaration. */
const internalNotice = /^(?:.*\n){0,3}\*\*This package is internal\.\*\*/;

/** What the manual needs from internal packages, by entry. */
const publicParts: Readonly<Record<string, readonly string[]>> = {
  '@millrace/config': ['loadBrokerConfig'],
  '@millrace/metrics/agent': [],
  '@millrace/platform': ['nodePlatform', 'Platform', 'shareNameLookups'],
  '@millrace/remote-storage': ['CreateRemoteStore', 'ObjectContent', 'RemoteStore', 'StoreSettings'],
};

export function exportedNames(packages: readonly Package[]): string[] {
  return packages.flatMap(({ name, directory, exports }) => {
    const isInternal = internalNotice.test(readFileSync(join(directory, 'README.md'), 'utf8'));
    return Object.entries(exports).flatMap(([subpath, { '@millrace/source': source }]) => {
      const entry = `${name}${subpath.slice(1)}`;
      if (source === undefined || subpath.startsWith('./internal') || (isInternal && !(entry in publicParts))) return [];
      // The messages of the protocol are generated from Kafka's definitions, and need no record.
      if (subpath.includes('*')) return [entry];
      const names = namesIn(join(directory, source));
      if (!isInternal && names.includes('*')) throw new Error(`${entry} has \`export *\`; a public package lists its exports by name`);
      return [entry, ...names.filter((one) => !isInternal || publicParts[entry]!.includes(one)).map((one) => `${entry} ${one}`)];
    });
  });
}

function namesIn(file: string): string[] {
  const { statements } = ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest);
  return statements.flatMap((statement): string[] => {
    if (ts.isExportAssignment(statement)) return ['default'];
    if (ts.isExportDeclaration(statement)) {
      const clause = statement.exportClause;
      if (clause === undefined) return ['*'];
      return (ts.isNamedExports(clause) ? clause.elements : [clause]).map(({ name }) => name.text);
    }
    const modifiers = ts.canHaveModifiers(statement) ? ts.getModifiers(statement) : undefined;
    if (modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) !== true) return [];
    const declarations = ts.isVariableStatement(statement)
      ? statement.declarationList.declarations
      : [statement as ts.DeclarationStatement];
    return declarations.map(({ name }) => (name as ts.Identifier).text);
  });
}
