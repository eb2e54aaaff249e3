/** What the console and its search processes send each other. */

export interface FilterQuery {
  readonly key?: string | undefined;
  readonly header?: string | undefined;
  readonly text?: string | undefined;
  readonly expression?: string | undefined;
}

export interface SearchedPart {
  /** Null if the record has no such part. */
  readonly text: string | null;
  readonly isJson: boolean;
  /** The value, if a schema or a decoder knows more of its types than the text says. A `String` object stands for a decimal number. */
  readonly typed?: unknown;
}

export interface SearchedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly size: number;
  readonly key: SearchedPart;
  readonly value: SearchedPart;
  readonly headers: readonly (readonly [string, string])[];
}

export interface FilterRequest {
  readonly query: FilterQuery;
  readonly records: readonly SearchedRecord[];
}

/** A record does not match because it lacks a field, or because a field has another type than the expression needs. */
export interface Misfit {
  readonly isMissing: boolean;
  readonly message: string;
}

export type Verdict = boolean | Misfit;

/** There is a verdict for the first records, and for at least one. The others need another turn. */
export type FilterResponse = { readonly verdicts: readonly Verdict[] } | { readonly problem: string };

export class FilterError extends Error {}

/** The search process imports this file too, so a bundler puts this URL into a chunk, which is where the script is. */
export const filterScript = (): URL => new URL('./filter-process.js', import.meta.url);
