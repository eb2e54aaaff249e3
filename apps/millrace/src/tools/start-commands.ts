/** The commands that `millrace start` suggests, where the shells of Windows need other ones. */
import { shellWord } from '@millrace/text';
import { ownCommand } from '../cli/own-command.js';

const body = JSON.stringify({ schema: JSON.stringify({ type: 'string' }) });

/**
 * A command for the broker that was just started. It names even the default address, because the terminal into which it is pasted may
 * choose another cluster: the flag wins over `MILLRACE_BOOTSTRAP_SERVERS`, and is refused together with `MILLRACE_PROFILE`.
 */
export function commandFor(address: string, command: string): string {
  return `${ownCommand()} ${command} --bootstrap-server ${shellWord(address)}`;
}

/** PowerShell and cmd.exe have no common way to quote JSON, and PowerShell 5 gives the name `curl` to another command. */
export function registerCommands(registryUrl: string, platform: string = process.platform): string[] {
  const url = `${registryUrl}/subjects/greetings-value/versions`;
  if (platform !== 'win32') return [`curl -X POST -H 'Content-Type: application/json' --data '${body}' ${shellWord(url, platform)}`];
  return [
    `in PowerShell: Invoke-RestMethod -Method Post -ContentType application/json -Body '${body}' ${url}`,
    `in cmd.exe: curl -H "Content-Type: application/json" --data ${JSON.stringify(body)} ${url}`,
  ];
}

/** Starts with these flags, in the way that this process was started. PowerShell drops a `--` without quotes. */
export function startWith(flags: string): string {
  if (process.env['npm_lifecycle_event'] !== 'start') return `${ownCommand()} start ${flags}`;
  return `npm start ${process.platform === 'win32' ? '"--"' : '--'} ${flags}`;
}
