/** Nothing in a file shows that `schema export` wrote it, so the advice is conditional, and the verdict stays. */

/** What a registry reports if an export lacks the library's patterns, or has made a property with a default optional. */
const lostInExport: RegExp = /\b(?:PATTERN_ADDED|REQUIRED_ATTRIBUTE_ADDED)\b/;

export function exportAdvice(subject: string, reasons: readonly string[]): string | undefined {
  if (!reasons.some((reason) => lostInExport.test(reason))) return undefined;
  return `If \`schema export\` wrote the file, export it with --subject ${subject}, to keep the patterns and required properties that the subject has.`;
}
