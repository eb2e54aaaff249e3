import { shellWord } from '@millrace/text';

/** How a user runs this program again. After `npx <git URL>` it is only in the cache of npx, and `npx millrace` would fetch a package that is not ours. */
export function ownCommand(script: string = process.argv[1] ?? ''): string {
  return /[\\/]_npx[\\/]/.test(script) ? `node ${shellWord(script)}` : 'npx millrace';
}
