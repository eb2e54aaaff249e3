/** Quotes the arguments of the commands that our programs suggest. */

/**
 * Leaves plain words alone. On Windows the result suits both PowerShell and cmd.exe, unless the text has a character that one of them
 * interprets between double quotes. Then it suits PowerShell.
 *
 * @param platform as `process.platform`. A browser has none, and gets the quotes of sh.
 */
export function shellWord(text: string, platform: string | undefined = currentPlatform()): string {
  if (platform !== 'win32') return /^[\w.,:=@%/+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
  // PowerShell reads a comma as a list, splits `-a.b` and `-a:b`, and keeps `--` from a script such as npx.
  if (/^(?!-[^-].*[.:]|--$)[\w.:=/\\+-]+$/.test(text)) return text;
  // It also takes typographic quotes for plain ones.
  return /["“”„$`%\n]|\\$/.test(text) ? `'${text.replaceAll(/['‘’‚‛]/g, '$&$&')}'` : `"${text}"`;
}

function currentPlatform(): string | undefined {
  return (globalThis as { process?: { platform?: string } }).process?.platform;
}
