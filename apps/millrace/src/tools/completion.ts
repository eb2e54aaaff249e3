/** `millrace completion`: scripts for tab completion, made from the flags that `--help` prints. */
import type { Command, Option } from 'commander';
import { parseFlags, toolCommand } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { ToolError, type Tool } from '../cli/tool.js';
import { tools } from './table.js';

/** The flags of a tool or of one of its actions. */
export interface Completions {
  tool: string;
  summary: string;
  /** Empty for the tool itself. */
  action: string;
  flags: readonly Flag[];
}

interface Flag {
  /** With its hyphens. */
  name: string;
  description: string;
  /** Whether a value follows. */
  takesValue: boolean;
  takesFile: boolean;
  choices: readonly string[];
}

const shells: Readonly<Record<string, (all: readonly Completions[]) => string>> = { bash, zsh, fish };

const INSTALL = `Install it with one of these:
  bash  eval "$(millrace completion bash)"       in ~/.bashrc
  zsh   eval "$(millrace completion zsh)"        in ~/.zshrc, after compinit
  fish  millrace completion fish | source        in ~/.config/fish/config.fish`;

export const completionTool: Tool = {
  async run(args, io) {
    const command = completionCommand(io);
    parseFlags(command, args);
    const [shell = ''] = command.args;
    const script = Object.hasOwn(shells, shell) ? shells[shell] : undefined;
    if (script === undefined) throw new ToolError(`completion: expected bash, zsh or fish${shell === '' ? '' : `, got ${shell}`}`);
    io.write(script(await allCompletions(io)));
    return 0;
  },
  commands: (io) => ({ '': completionCommand(io), bash: completionCommand(io), zsh: completionCommand(io), fish: completionCommand(io) }),
};

function completionCommand(io: ToolIo): Command {
  return toolCommand('Print a script for tab completion.', io)
    .argument('[shell]', 'bash, zsh or fish')
    .addHelpText('after', `\n${INSTALL}`);
}

export async function allCompletions(io: ToolIo): Promise<Completions[]> {
  const all: Completions[] = [];
  for (const [tool, { summary, load }] of Object.entries(tools)) {
    for (const [action, command] of Object.entries((await load()).commands(io))) {
      const options = command.createHelp().visibleOptions(command);
      all.push({ tool, action, summary: action === '' ? summary : command.description(), flags: options.map(flagOf) });
    }
  }
  return all;
}

function flagOf({ long, short, description, required, optional, argChoices = [], flags }: Option): Flag {
  return {
    name: long ?? short ?? '',
    description: description.replaceAll(/\s+/g, ' '),
    takesValue: required || optional,
    takesFile: /<(file|path)>/.test(flags),
    choices: argChoices,
  };
}

/** Puts text in single quotes. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

/** The cases of a shell's `case "$tool $previous"`, for flags that a value follows. */
function valueCases(all: readonly Completions[], complete: { files: string; choices: (choices: readonly string[]) => string }): string {
  const cases = new Map<string, string[]>();
  for (const { tool, flags } of all) {
    for (const { name, takesValue, takesFile, choices } of flags) {
      if (!takesValue) continue;
      const action = takesFile ? complete.files : choices.length > 0 ? complete.choices(choices) : ':';
      const patterns = cases.get(action) ?? [];
      const pattern = quoted(`${tool} ${name}`);
      if (!patterns.includes(pattern)) patterns.push(pattern);
      cases.set(action, patterns);
    }
  }
  return [...cases].map(([action, patterns]) => `    ${patterns.join('|')}) ${action}; return ;;`).join('\n');
}

/** The cases of a shell's `case "$tool $action"`. Actions come first, because the pattern of their tool matches them too. */
function wordCases(all: readonly Completions[], words: (entry: Completions, actions: readonly Completions[]) => string): string {
  return all
    .toSorted((a, b) => Number(a.action === '') - Number(b.action === ''))
    .map((entry) => {
      const pattern = entry.action === '' ? `${quoted(`${entry.tool} `)}*` : quoted(`${entry.tool} ${entry.action}`);
      const actions = entry.action === '' ? all.filter(({ tool, action }) => tool === entry.tool && action !== '') : [];
      return `    ${pattern}) ${words(entry, actions)} ;;`;
    })
    .join('\n');
}

/** Also completes the scripts in bin/, such as kafka-topics.sh. */
function bash(all: readonly Completions[]): string {
  const names = Object.keys(tools);
  const withoutScript = ['start', 'schema', 'health', 'completion', 'produce', 'consume', 'profile'];
  const scripts = names.filter((name) => !withoutScript.includes(name)).map((name) => `kafka-${name}.sh`);
  const compgen = (what: string): string => `COMPREPLY=($(compgen ${what} -- "$cur"))`;
  return `# Tab completion for millrace in bash.
_millrace() {
  local cur=\${COMP_WORDS[COMP_CWORD]} previous=\${COMP_WORDS[COMP_CWORD-1]} tool=\${COMP_WORDS[0]##*/} at=1 action='' words=''
  COMPREPLY=()
  case $tool in
    kafka-*.sh) tool=\${tool#kafka-}; tool=\${tool%.sh} ;;
    *)
      if [ "$COMP_CWORD" -eq 1 ]; then ${compgen(`-W ${quoted(names.join(' '))}`)}; return; fi
      tool=\${COMP_WORDS[1]}; at=2 ;;
  esac
  if [ "$COMP_CWORD" -gt "$at" ]; then action=\${COMP_WORDS[at]}; fi
  case "$tool $previous" in
${valueCases(all, { files: compgen('-f'), choices: (choices) => compgen(`-W ${quoted(choices.join(' '))}`) })}
  esac
  case "$tool $action" in
${wordCases(all, ({ flags }, actions) => `words=${quoted([...actions.map(({ action }) => action), ...flags.map(({ name }) => name)].join(' '))}`)}
  esac
  # The scripts have no short commands, which come before the flags in the list.
  case \${COMP_WORDS[0]##*/} in kafka-topics.sh | kafka-groups.sh) words=--\${words#*--} ;; esac
  ${compgen('-W "$words"')}
}
complete -o default -F _millrace millrace ${scripts.join(' ')}
`;
}

function zsh(all: readonly Completions[]): string {
  const item = (name: string, description: string): string => quoted(`${name}:${description}`);
  return `#compdef millrace
# Tab completion for millrace in zsh.
_millrace() {
  local -a items
  local action=''
  if (( CURRENT == 2 )); then
    items=(${Object.entries(tools)
      .map(([name, { summary }]) => item(name, summary))
      .join(' ')})
    _describe tool items
    return
  fi
  if (( CURRENT > 3 )); then action=$words[3]; fi
  case "$words[2] $words[CURRENT-1]" in
${valueCases(all, { files: '_files', choices: (choices) => `compadd ${choices.join(' ')}` })}
  esac
  case "$words[2] $action" in
${wordCases(
  all,
  ({ flags }, actions) =>
    `items=(${[...actions.map(({ action, summary }) => item(action, summary)), ...flags.map(({ name, description }) => item(name, description))].join(' ')})`,
)}
  esac
  _describe option items || _files
}
compdef _millrace millrace
`;
}

function fish(all: readonly Completions[]): string {
  const lines = Object.entries(tools).map(
    ([name, { summary }]) => `complete -c millrace -n __fish_use_subcommand -f -a ${name} -d ${quoted(summary)}`,
  );
  for (const { tool, action, summary, flags } of all) {
    const isTool = `__fish_seen_subcommand_from ${tool}`;
    const where = action === '' ? isTool : `${isTool}; and __fish_seen_subcommand_from ${action}`;
    if (action !== '') lines.push(`complete -c millrace -n ${quoted(isTool)} -f -a ${action} -d ${quoted(summary)}`);
    for (const { name, description, takesValue, takesFile, choices } of flags) {
      const value = !takesValue ? '' : takesFile ? ' -r -F' : choices.length > 0 ? ` -x -a ${quoted(choices.join(' '))}` : ' -x';
      lines.push(`complete -c millrace -n ${quoted(where)} -l ${name.replace(/^--/, '')}${value} -d ${quoted(description)}`);
    }
  }
  return `# Tab completion for millrace in fish.\n${lines.join('\n')}\n`;
}
