/** `kafka-metadata-shell`: shows the metadata of a cluster as a tree of files, from a snapshot or from the directory of the metadata log. */
import { nodeFiles } from '@millrace/platform';
import type { Command } from 'commander';
import { parseFlags, toolCommand, withJson } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import type { MetadataShell } from './shell-commands.js';

interface ShellOptions {
  snapshot?: string;
  directory?: string;
  json?: true;
}

export const metadataShellTool: Tool = {
  async run(args, io) {
    const command = shellCommand(io);
    const { snapshot, directory, json } = parseFlags<ShellOptions>(command, args);
    if ((snapshot === undefined) === (directory === undefined)) throw new ToolError('Expected either --snapshot or --directory');
    const { readDirectory, readSnapshotFile } = await import('./read-metadata.js');
    const commands = await import('./shell-commands.js');
    const files = nodeFiles();
    const metadata = snapshot === undefined ? readDirectory(directory ?? '', files) : readSnapshotFile(snapshot, files);
    const shell = new commands.MetadataShell(metadata, io, json === true);
    if (command.args.length > 0) return shell.run(command.args) ? 0 : 1;
    await interact(shell, io);
    return 0;
  },
  commands: (io) => ({ '': shellCommand(io) }),
};

function shellCommand(io: ToolIo): Command {
  return withJson(toolCommand('Show the metadata of a cluster as a tree of files.', io))
    .option('-s, --snapshot <file>', 'a snapshot of the metadata log (.checkpoint), or a segment (.log)')
    .option('-d, --directory <path>', 'the log directory of a controller or broker, or its __cluster_metadata-0')
    .argument('[command...]', 'ls, cat, tree, find and others; `help` lists them. Without a command, reads commands from standard input')
    .addHelpText('after', '\nExample: millrace metadata-shell --directory ./data cat /image/topics/byName/orders/0');
}

/** Runs the lines of standard input until it ends, or until `exit`. */
async function interact(shell: MetadataShell, io: ToolIo): Promise<void> {
  const prompt = (): void => (io.isTerminal ? io.write('>> ') : undefined);
  const removeInterrupt = io.onInterrupt(() => io.closeInput());
  const decoder = new TextDecoder();
  let text = '';
  if (io.isTerminal) io.out('[ Kafka Metadata Shell ]');
  prompt();
  const runLine = (line: string): void => {
    const words = line.split(/\s+/).filter((word) => word !== '');
    if (words.length > 0) shell.run(words);
    if (!shell.isExited) prompt();
  };
  for await (const chunk of io.input) {
    text += decoder.decode(chunk, { stream: true });
    const lines = text.split('\n');
    text = lines.pop() ?? '';
    for (const line of lines) {
      runLine(line);
      if (shell.isExited) break;
    }
    if (shell.isExited) break;
  }
  if (!shell.isExited && text !== '') runLine(text);
  io.closeInput();
  removeInterrupt();
}
