/**
 * A page for each public package, with its exports and their docstrings. TypeDoc cannot read TypeScript 7, so this uses the API of the
 * compiler. That API is not stable yet: run `npm run docs` after an update of TypeScript.
 */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { SyntaxKind } from 'typescript/unstable/ast';
import { API, SymbolFlags } from 'typescript/unstable/sync';
import { root } from '../../scripts/prepare.mjs';

const tsconfig = join(import.meta.dirname, 'api.tsconfig.json');
const packages = JSON.parse(readFileSync(tsconfig, 'utf8')).files.map((file) => file.split('/').at(-3));
const groups = [
  { title: 'Classes', kinds: [SyntaxKind.ClassDeclaration] },
  { title: 'Functions', kinds: [SyntaxKind.FunctionDeclaration] },
  { title: 'Constants', kinds: [SyntaxKind.VariableDeclaration] },
  { title: 'Types', kinds: [SyntaxKind.InterfaceDeclaration, SyntaxKind.TypeAliasDeclaration] },
];

/** Returns the text of each page by its path. */
export function apiPages() {
  const api = new API({ cwd: root });
  try {
    const project = api.updateSnapshot({ openProjects: [tsconfig] }).getProject(tsconfig);
    return new Map(packages.map((name) => [`docs/reference/api/${name}.md`, pageOf(name, exportsOf(name, project))]));
  } finally {
    api.close();
  }
}

function exportsOf(name, { program, checker }) {
  const module = checker.getSymbolAtLocation(program.getSourceFile(join(root, 'packages', name, 'src/index.ts')));
  return checker.getExportsOfModule(module).map((symbol) => {
    const target = symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
    const nodes = target.declarations.map((handle) => handle.resolve());
    return { name: symbol.name, nodes, owner: relative(root, nodes[0].getSourceFile().fileName).split(/[/\\]/)[1] };
  });
}

function pageOf(name, exports) {
  const { description } = JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'));
  const others = packages.filter((other) => other !== name && exports.some(({ owner }) => owner === other));
  // What the package declares comes first, because its readers look for Producer and not for KafkaError.
  const own = exports
    .filter(({ owner }) => !others.includes(owner))
    .toSorted((left, right) => (right.owner === name) - (left.owner === name) || left.name.localeCompare(right.name));
  return [
    '---\noutline: [2, 3]\n---',
    `# @millrace/${name}`,
    `${description} This page is generated from the docstrings. For examples, see the [README](../../../packages/${name}/README.md).`,
    others.length === 0 ? '' : `It also has exports of ${others.map((other) => `[@millrace/${other}](${other}.md)`).join(', ')}.`,
    ...groups.flatMap(({ title, kinds }) => {
      const entries = own.filter(({ nodes }) => kinds.includes(nodes[0].kind));
      return entries.length === 0 ? [] : [`## ${title}`, ...entries.flatMap(entryOf)];
    }),
  ].join('\n\n');
}

function entryOf({ name, nodes }) {
  const [node] = nodes;
  const heading = `### ${name}`;
  if (node.kind === SyntaxKind.VariableDeclaration)
    return [heading, docOf(node.parent.parent), block(`const ${node.type ? signatureOf(node) : node.getText()}`)];
  if (node.kind === SyntaxKind.FunctionDeclaration) return [heading, ...overloadsOf(nodes)];
  // The docstrings of fields are part of the text of a type.
  if (node.kind !== SyntaxKind.ClassDeclaration) return [heading, docOf(node), block(node.getText().replace(/^export /, ''))];
  const members = new Map();
  const isField = (member) => member.kind === SyntaxKind.PropertyDeclaration;
  for (const member of node.members.filter((one) => isPublic(one) && !isField(one))) {
    const key = member.name?.getText() ?? 'constructor';
    members.set(key, [...(members.get(key) ?? []), member]);
  }
  const head = node.getSourceFile().text.slice(node.getStart(), node.members.pos - 1);
  const fields = node.members
    .filter((member) => isPublic(member) && isField(member))
    .map((field) => `${commentOf(field) === '' ? '' : `  /**${commentOf(field)}*/\n`}  ${signatureOf(field)};\n`);
  return [
    heading,
    docOf(node),
    block(head.replace(/^export /, '').trim() + (fields.length === 0 ? '' : ` {\n${fields.join('')}}`)),
    ...[...members].flatMap(([key, list]) => [`#### \`${name}${key.startsWith('[') ? '' : '.'}${key}\``, ...overloadsOf(list)]),
  ];
}

function overloadsOf(nodes) {
  // The implementation of an overloaded function cannot be called.
  const callable = nodes.some((node) => !node.body) ? nodes.filter((node) => !node.body) : nodes;
  return callable.flatMap((node) => [block(signatureOf(node)), docOf(node)]);
}

function isPublic(member) {
  const isPrivate = /^(private|protected|static \{)/.test(member.getText()) || member.name?.kind === SyntaxKind.PrivateIdentifier;
  return !isPrivate && !docOf(member).includes('@internal');
}

/** A declaration without its body or value. */
function signatureOf(node) {
  const end = (node.body ?? (node.type && node.initializer))?.pos ?? node.end;
  const text = node
    .getSourceFile()
    .text.slice(node.getStart(), end)
    .replace(/^export |\s*[=;]?\s*$/g, '');
  return node.parent.kind === SyntaxKind.ClassDeclaration ? text.replaceAll('\n  ', '\n') : text;
}

function commentOf(node) {
  const before = node.getSourceFile().text.slice(node.pos, node.getStart());
  return [...before.matchAll(/\/\*\*([^]*?)\*\//g)].at(-1)?.[1] ?? '';
}

function docOf(node) {
  return commentOf(node)
    .replace(/^ *\* ?/gm, '')
    .replace(/\{@link ([^}]+)\}/g, '`$1`')
    .replace(/\s*@(throws|returns|example|param|deprecated|see)\b/g, (_, tag) => `\n\n**${tag[0].toUpperCase()}${tag.slice(1)}**`)
    .trim();
}

function block(text) {
  return `\`\`\`\`ts\n${text}\n\`\`\`\``;
}
