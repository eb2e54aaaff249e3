/** The text of `consume --format`, whose fields are those of kcat. */
import { ToolError } from '../../cli/tool.js';

export type TemplateField = 'topic' | 'partition' | 'offset' | 'key' | 'headers' | 'timestamp' | 'value';
export type TemplatePart = { readonly text: string } | { readonly field: TemplateField };

const codes: ReadonlyMap<string, TemplatePart> = new Map<string, TemplatePart>([
  ['%t', { field: 'topic' }],
  ['%p', { field: 'partition' }],
  ['%o', { field: 'offset' }],
  ['%k', { field: 'key' }],
  ['%h', { field: 'headers' }],
  ['%T', { field: 'timestamp' }],
  ['%s', { field: 'value' }],
  // This is rpk's code for the value.
  ['%v', { field: 'value' }],
  ['%%', { text: '%' }],
  ['\\n', { text: '\n' }],
  ['\\r', { text: '\r' }],
  ['\\t', { text: '\t' }],
  ['\\\\', { text: '\\' }],
]);

/** @throws ToolError for an unknown code */
export function parseTemplate(template: string): TemplatePart[] {
  const expected = `expected one of ${[...codes.keys()].join(' ')}`;
  // rpk's `-f json` would print that word for each record.
  if (!/[%\\]/.test(template)) throw new ToolError(`--format '${template}' has no field: ${expected}. For JSON, use --json.`);
  // rpk's modifiers, as in `%v{hex}`, count as a part of the code, so that they are refused.
  return template.split(/(%v\{[^}]*\}|[%\\].?)/su).map((piece, index) => {
    const part = index % 2 === 0 ? { text: piece } : codes.get(piece);
    if (part === undefined) throw new ToolError(`--format has the unknown code ${piece}: ${expected}`);
    return part;
  });
}
