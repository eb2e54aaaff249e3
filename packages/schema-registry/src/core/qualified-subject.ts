/** The registry's rules for subjects and contexts. Their syntax is shared with the clients. */
import { contextOf, contextPrefix, parseSubject, subjectText, WILDCARD_CONTEXT, type QualifiedSubject } from '@millrace/schema/internal';

export { contextNamed, DEFAULT_CONTEXT, qualifiedWithin } from '@millrace/schema/internal';
export { contextOf, contextPrefix, parseSubject, subjectText, type QualifiedSubject };

/** Holds config and mode for all contexts. It has no schemas. */
export const GLOBAL_CONTEXT = '.__GLOBAL';
const reservedNames: ReadonlySet<string> = new Set(['__GLOBAL', '__EMPTY']);

/** Returns the only spelling that is stored: `:.:a` becomes `a`. */
export function normalizedSubject(text: string): string {
  return text.startsWith(':') ? subjectText(parseSubject(text)) : text;
}

/** Whether the text names a whole context, like `:.orders:`. */
export function isWholeContext(subject: string): boolean {
  return subject.startsWith(':.') && parseSubject(subject).name === '';
}

/** Whether a subject is in a scope: all contexts (empty or `:.__GLOBAL:`), one context, or one subject. */
export function isInScope(subject: string, scope: string): boolean {
  if (scope === '' || scope === contextPrefix(GLOBAL_CONTEXT)) return true;
  return isWholeContext(scope) ? contextOf(subject) === contextOf(scope) : subject === scope;
}

export function isWildcard({ context }: QualifiedSubject): boolean {
  return context === WILDCARD_CONTEXT;
}

export interface SubjectRules {
  /** Config and mode can be set for the global context. */
  readonly allowsGlobal?: boolean;
  readonly rejectsEmpty?: boolean;
}

export function hasControlCharacters(text: string): boolean {
  // eslint-disable-next-line no-control-regex
  return /[\u0000-\u001f\u007f-\u009f]/.test(text);
}

export function isValidSubject(text: string, { allowsGlobal = false, rejectsEmpty = false }: SubjectRules = {}): boolean {
  if (hasControlCharacters(text)) return false;
  const { context, name } = parseSubject(text);
  if (reservedNames.has(name)) return false;
  if (context === GLOBAL_CONTEXT && !allowsGlobal) return false;
  return !(rejectsEmpty && (name === '' || name === '*'));
}
