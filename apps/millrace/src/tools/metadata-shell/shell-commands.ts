/** The commands of the metadata shell. */
import type { ToolIo } from '../../cli/io.js';
import { printJson } from '../../cli/output.js';
import { isDirectory, metadataTree, sortedEntries, type Directory, type MetadataNode } from './metadata-tree.js';
import { findNodes, type FoundNode } from './paths.js';
import type { ReadMetadata } from './read-metadata.js';

interface ShellCommand {
  usage: string;
  summary: string;
  /** Returns whether it succeeded. */
  run(shell: MetadataShell, args: readonly string[]): boolean;
}

export class MetadataShell {
  readonly root: Directory;
  readonly io: ToolIo;
  readonly isJson: boolean;
  readonly history: string[] = [];
  workingDirectory = '/';
  isExited = false;

  constructor(metadata: ReadMetadata, io: ToolIo, isJson: boolean = false) {
    this.root = metadataTree(metadata);
    this.io = io;
    this.isJson = isJson;
  }

  /** Runs one command and returns whether it succeeded. */
  run(words: readonly string[]): boolean {
    const [name = '', ...args] = words;
    this.history.push(words.join(' '));
    const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
    if (command !== undefined) return command.run(this, args);
    this.io.err(`Unknown command ${name}. Expected one of ${Object.keys(commands).join(', ')}`);
    return false;
  }

  /** The nodes that the paths name. Prints an error for a path without any. */
  find(command: string, paths: readonly string[]): { found: FoundNode[]; isComplete: boolean } {
    let isComplete = true;
    const found = paths.flatMap((path) => {
      const nodes = findNodes(this.root, path, this.workingDirectory);
      if (nodes.length > 0) return nodes;
      isComplete = false;
      this.io.err(`${command}: ${path}: no such file or directory.`);
      return [];
    });
    return { found, isComplete };
  }
}

const here = ['.'];

const commands: Readonly<Record<string, ShellCommand>> = {
  cat: {
    usage: 'cat <path>…',
    summary: 'Show the contents of metadata files.',
    run(shell, args) {
      let { found, isComplete } = shell.find('cat', args);
      for (const { path, node } of found) {
        if (!isDirectory(node)) continue;
        shell.io.err(`cat: ${path}: Is a directory`);
        isComplete = false;
      }
      const files = found.filter(({ node }) => !isDirectory(node));
      if (shell.isJson) printValues(shell, files);
      else for (const { node } of files) printTree(shell.io, node, '');
      return isComplete && args.length > 0;
    },
  },
  cd: {
    usage: 'cd [path]',
    summary: 'Set the current working directory.',
    run(shell, [path = '/']) {
      const { found, isComplete } = shell.find('cd', [path]);
      const [target] = found;
      if (target === undefined) return isComplete;
      if (isDirectory(target.node)) shell.workingDirectory = target.path;
      else shell.io.err(`cd: ${path}: not a directory.`);
      return isDirectory(target.node);
    },
  },
  exit: {
    usage: 'exit',
    summary: 'Exit the metadata shell.',
    run: (shell) => (shell.isExited = true),
  },
  find: {
    usage: 'find [path]…',
    summary: 'Search for nodes in the directory hierarchy.',
    run(shell, args) {
      const { found, isComplete } = shell.find('find', args.length === 0 ? here : args);
      const paths = found.flatMap(({ path, node }) => allPaths(path, node));
      if (shell.isJson) printJson(shell.io, paths);
      else for (const path of paths) shell.io.out(path);
      return isComplete;
    },
  },
  help: {
    usage: 'help',
    summary: 'Display this help message.',
    run(shell) {
      for (const { usage, summary } of Object.values(commands)) shell.io.out(`${usage.padEnd(16)}${summary}`);
      return true;
    },
  },
  history: {
    usage: 'history',
    summary: 'Print command history.',
    run(shell) {
      shell.history.forEach((line, index) => shell.io.out(`${String(index + 1).padStart(5)}  ${line}`));
      return true;
    },
  },
  ls: {
    usage: 'ls [path]…',
    summary: 'List metadata nodes.',
    run(shell, args) {
      const { found, isComplete } = shell.find('ls', args.length === 0 ? here : args);
      const files = found.filter(({ node }) => !isDirectory(node)).map(({ name }) => name);
      const directories = found.flatMap(({ path, name, node }) =>
        isDirectory(node) ? [{ path, name, names: sortedEntries(node).map(([entry]) => entry) }] : [],
      );
      if (shell.isJson) printJson(shell.io, Object.fromEntries(directories.map(({ path, names }) => [path, names])));
      else printLists(shell.io, files, directories);
      return isComplete;
    },
  },
  man: {
    usage: 'man <command>',
    summary: 'Show the help text for a specific command.',
    run(shell, [name = '']) {
      const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
      if (command === undefined) shell.io.err(`man: unknown command ${name}. Type help to get a list of commands.`);
      else shell.io.out(`${name}: ${command.summary}\n\nusage: ${command.usage}`);
      return command !== undefined;
    },
  },
  pwd: {
    usage: 'pwd',
    summary: 'Print the current working directory.',
    run(shell) {
      shell.io.out(shell.workingDirectory);
      return true;
    },
  },
  tree: {
    usage: 'tree <path>…',
    summary: 'Show the contents of metadata nodes in a tree structure.',
    run(shell, args) {
      const { found, isComplete } = shell.find('tree', args.length === 0 ? here : args);
      if (shell.isJson) printValues(shell, found);
      else for (const { node } of found) printTree(shell.io, node, '');
      return isComplete;
    },
  },
};

function allPaths(path: string, node: MetadataNode): string[] {
  if (!isDirectory(node)) return [path];
  return [path, ...sortedEntries(node).flatMap(([name, child]) => allPaths(`${path === '/' ? '' : path}/${name}`, child))];
}

function printTree(io: ToolIo, node: MetadataNode, indent: string): void {
  if (!isDirectory(node)) return io.out(`${indent}${node.text}`);
  for (const [name, child] of sortedEntries(node)) {
    io.out(`${indent}${name}:`);
    printTree(io, child, `${indent}  `);
  }
}

/** The lists of several directories each have the name of the directory above them. */
function printLists(io: ToolIo, files: readonly string[], directories: readonly { name: string; names: readonly string[] }[]): void {
  for (const name of files) io.out(name);
  const hasTitles = files.length > 0 || directories.length > 1;
  const shown = directories.filter(({ names }) => names.length > 0);
  for (const [index, { name, names }] of shown.entries()) {
    if (hasTitles) io.out(`${files.length > 0 || index > 0 ? '\n' : ''}${name}:`);
    for (const entry of names) io.out(entry);
  }
}

/** By path, so that the output has the same form for one path and for several. */
function printValues({ io }: MetadataShell, found: readonly FoundNode[]): void {
  printJson(io, Object.fromEntries(found.map(({ path, node }) => [path, valueOf(node)])));
}

function valueOf(node: MetadataNode): unknown {
  return isDirectory(node) ? Object.fromEntries(sortedEntries(node).map(([name, child]) => [name, valueOf(child)])) : node.value;
}
