/** Request headers: the media types of bodies and responses, and the request ID. */
import { randomUUID } from 'node:crypto';

export const DEFAULT_TYPE = 'application/vnd.schemaregistry.v1+json';

/** Preferred type first, with Confluent's weights. */
const produced: readonly { type: string; weight: number }[] = [
  { type: DEFAULT_TYPE, weight: 1 },
  { type: 'application/vnd.schemaregistry+json', weight: 0.9 },
  { type: 'application/json', weight: 0.5 },
];
const consumed: ReadonlySet<string> = new Set([...produced.map(({ type }) => type), 'application/octet-stream']);
/** Later parts of an Accept header are ignored. */
const MAX_ACCEPTED_TYPES = 32;

/** Returns the best accepted type, or undefined if none is accepted. */
export function negotiatedType(accept: string | undefined): string | undefined {
  if (accept === undefined || accept.trim() === '' || accept === '*/*') return DEFAULT_TYPE;
  if (accept === DEFAULT_TYPE) return DEFAULT_TYPE;
  let best: string | undefined;
  let bestWeight = 0;
  for (const part of accept.split(',', MAX_ACCEPTED_TYPES)) {
    const [range = '', ...parameters] = part.split(';').map((text) => text.trim().toLowerCase());
    const quality = qualityOf(parameters);
    for (const { type, weight } of produced) {
      if (!matches(range, type) || quality * weight <= bestWeight) continue;
      best = type;
      bestWeight = quality * weight;
    }
  }
  return best;
}

export const consumedTypes: readonly string[] = [...consumed];

/** Returns the caller's request ID if there is exactly one and it is printable, otherwise a new one. */
export function requestId(header: string | string[] | undefined): string {
  return typeof header === 'string' && /^[\x21-\x7e]{1,256}$/.test(header) ? header : randomUUID();
}

function matches(range: string, type: string): boolean {
  // A lone `*` is not standard, but Confluent's registry accepts it.
  return range === type || range === '*/*' || range === '*' || range === 'application/*';
}

function qualityOf(parameters: readonly string[]): number {
  const text = parameters.find((parameter) => parameter.startsWith('q='))?.slice(2);
  const quality = text === undefined ? 1 : Number(text);
  return Number.isFinite(quality) ? Math.min(Math.max(quality, 0), 1) : 0;
}
