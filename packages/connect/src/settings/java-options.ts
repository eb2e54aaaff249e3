/** Apache's worker takes some settings only as system properties of Java, so people have them in their environment. */
export function systemProperty(environment: Readonly<Record<string, string | undefined>>, name: string): string | undefined {
  const words = `${environment['JAVA_TOOL_OPTIONS'] ?? ''} ${environment['KAFKA_OPTS'] ?? ''}`.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
  const prefix = `-D${name}=`;
  return words
    .map((word) => word.replaceAll(/["']/g, ''))
    .findLast((word) => word.startsWith(prefix))
    ?.slice(prefix.length);
}
