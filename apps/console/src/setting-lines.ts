/** Settings as lines of `name=value`, for a text field. A name or value that a line would change is in quotes, with the escapes of JSON. */

const quoted = String.raw`"(?:[^"\\]|\\.)*"`;
const linePattern = new RegExp(String.raw`^(${quoted}|[^=]*?)\s*=\s*(.*)$`, 's');

export function settingLines(settings: readonly (readonly [string, string])[]): string {
  const written = (text: string, special: RegExp): string =>
    /^["\s]|\s$|[\r\n]/.test(text) || special.test(text) ? JSON.stringify(text) : text;
  return settings.map(([name, value]) => `${written(name, /=/)}=${written(value, /\0/)}`).join('\n');
}

/** `wrong` is the first line that is not a setting. */
export function settingsOf(text: string): { readonly settings: Record<string, string>; readonly wrong: string | null } {
  const lines = text.split('\n').flatMap((line) => line.trim() || []);
  const pairs = lines.map((line) => linePattern.exec(line)?.slice(1).map(unquoted));
  return { settings: Object.fromEntries(pairs.filter((pair) => pair !== undefined)), wrong: lines[pairs.indexOf(undefined)] ?? null };
}

function unquoted(text: string): string {
  try {
    return text.startsWith('"') ? (JSON.parse(text) as string) : text;
  } catch {
    return text;
  }
}
