type Json = null | boolean | string | JsonNumber | Json[] | Map<string, Json>;
declare class JsonNumber {
  readonly text: string;
  constructor(text: string);
  get isInteger(): boolean;
  get fitsDouble(): boolean;
  get value(): number | bigint;
  toString(): string;
  toJSON(): never;
}
declare class TextFileError extends Error {
  readonly file: string;
  readonly line: number;
  constructor(file: string, line: number, cause: string);
}
type TextKind = 'text' | 'properties' | 'verbatim';
declare function decodeText(bytes: Uint8Array, file: string, kind?: TextKind): string;
declare function formatJson(text: string, indent?: number): string;
declare function jsonText(value: unknown): string;
declare function lineAt(text: string, index: number): number;
declare function parseJson(text: string): unknown;
declare function parseJsonFile(text: string, file: string): unknown;
declare function parseJsonKeepingDigits(text: string): unknown;
declare function plainJson(json: Json, numberOf?: (number: JsonNumber) => unknown): unknown;
declare function readJson(text: string): Json;
declare function shellWord(text: string, platform?: string | undefined): string;
declare function writeJson(value: unknown, indent?: number): string;
export type { Json };
export { JsonNumber };
export { TextFileError };
export type { TextKind };
export { decodeText };
export { formatJson };
export { jsonText };
export { parseJson };
export { parseJsonFile };
export { parseJsonKeepingDigits };
export { plainJson };
export { readJson };
export { shellWord };
export { writeJson };
export { TextFileError as './decode-text TextFileError' };
export type { TextKind as './decode-text TextKind' };
export { decodeText as './decode-text decodeText' };
export { lineAt as './decode-text lineAt' };
