/**
 * Subjects and their contexts. `:.orders:payment-value` is subject `payment-value` of context `.orders`. A subject without a prefix
 * belongs to the default context, `.`, whose prefix is never written.
 */
export const DEFAULT_CONTEXT = '.';
/** The prefix `:*:` selects all contexts. */
export const WILDCARD_CONTEXT = '*';

export interface QualifiedSubject {
  readonly context: string;
  readonly name: string;
}

export function parseSubject(text: string): QualifiedSubject {
  if (text.startsWith(':*:')) return { context: WILDCARD_CONTEXT, name: text.slice(3) };
  if (!text.startsWith(':.')) return { context: DEFAULT_CONTEXT, name: text };
  const end = text.indexOf(':', 2);
  return end < 0 ? { context: text.slice(1), name: '' } : { context: text.slice(1, end), name: text.slice(end + 1) };
}

/** Returns `:.orders:` for `.orders`, and an empty text for the default context. */
export function contextPrefix(context: string): string {
  return context === DEFAULT_CONTEXT ? '' : `:${context}:`;
}

export function subjectText({ context, name }: QualifiedSubject): string {
  return contextPrefix(context) + name;
}

export function contextOf(subject: string): string {
  return parseSubject(subject).context;
}

/** References and aliases without a context belong to the context of the subject that contains them. */
export function qualifiedWithin(parent: string, subject: string): string {
  const own = parseSubject(subject);
  return own.context === DEFAULT_CONTEXT ? contextPrefix(contextOf(parent)) + own.name : subjectText(own);
}

/** Accepts `orders`, `.orders` and `:.orders:` for the same context. Returns undefined if the name contains a colon. */
export function contextNamed(text: string): string | undefined {
  const bare = text.replace(/^:/, '').replace(/:$/, '');
  if (bare.includes(':')) return undefined;
  return bare.startsWith('.') ? bare : `.${bare}`;
}
