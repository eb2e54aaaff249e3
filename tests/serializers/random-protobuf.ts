/** Random `.proto` files, their values, and later versions of them. Nothing here uses the code under test. */
import { Draws, objectOf, type Path, type RandomSchema, type Sample, type Tagging } from './draws.js';

interface Message {
  /** The full name. */
  readonly name: string;
  readonly fields: readonly Field[];
}

interface Field {
  readonly name: string;
  readonly number: number;
  /** A scalar, `enum`, the short name of a well-known type, or a message. */
  readonly type: string | Message;
  readonly label: '' | 'optional' | 'required' | 'repeated' | 'oneof' | 'map';
  readonly key: string;
  isTagged?: boolean;
}

const wholes = ['int32', 'sint32', 'uint32', 'fixed32', 'sfixed32', 'int64', 'sint64', 'uint64', 'fixed64', 'sfixed64'];
const scalars = [...wholes, 'bool', 'bool', 'float', 'double', 'string', 'string', 'string', 'bytes', 'bytes', 'enum'];
const wrapped: Readonly<Record<string, string>> = {
  ...{ BoolValue: 'bool', StringValue: 'string', BytesValue: 'bytes', FloatValue: 'float', DoubleValue: 'double' },
  ...{ Int32Value: 'int32', UInt32Value: 'uint32', Int64Value: 'int64', UInt64Value: 'uint64' },
};
const wellKnown = [...Object.keys(wrapped), 'Struct', 'Struct', 'Timestamp', 'Timestamp', 'Duration'];
const widened: Readonly<Record<string, string>> = {
  int32: 'int64',
  uint32: 'uint64',
  sint32: 'sint64',
  string: 'bytes',
  bool: 'int32',
  enum: 'int32',
};

/** `forJava` is Protobuf's text format. */
type TextSample = Sample<string>;

export class RandomProtobuf implements RandomSchema {
  readonly schema: string;
  readonly imported: { readonly name: string; readonly schema: string };
  readonly isEncryptable: boolean;
  readonly options = {};
  readonly rootName: string;
  readonly #isProto2: boolean;
  readonly #space: string;
  /** The root first. */
  readonly #messages: Message[];

  /** @param space a package that no other schema uses */
  constructor(draws: Draws, space: string) {
    this.#isProto2 = draws.oneIn(3);
    this.#space = space;
    const messages: Message[] = [];
    // The imported message has the same short name as another one.
    for (const name of [`${space}.other.Line`, `${space}.main.Line`, `${space}.main.Part`, `${space}.main.Root`])
      messages.unshift({ name, fields: this.#fields(draws, messages, name.endsWith('Root') ? 8 : 3) });
    const tagged = draws.pick(messages.flatMap(({ fields }) => fields));
    tagged.isTagged = true;
    this.isEncryptable = tagged.type === 'string' || tagged.type === 'bytes';
    this.#messages = messages;
    this.rootName = messages[0]!.name;
    this.imported = { name: `${space}/other.proto`, schema: this.#file('other', messages.slice(-1)) };
    this.schema = this.#file('main', messages.slice(0, -1));
  }

  sample(draws: Draws): TextSample {
    return this.#message(this.#messages[0]!, draws, [], 'none');
  }

  /** A reader's file: fields are added, removed, renamed, moved and widened. */
  evolved(draws: Draws): string {
    const evolve = ({ name, fields }: Message): Message => {
      const kept = fields
        .filter(() => !draws.oneIn(5))
        .map((field): Field => {
          const type = typeof field.type === 'string' && draws.oneIn(2) ? (widened[field.type] ?? field.type) : field.type;
          const label = field.label === 'required' ? 'optional' : field.label;
          return { ...field, type, label, ...(draws.oneIn(4) && { name: `${field.name}_renamed` }) };
        });
      return {
        name,
        fields: draws.shuffled([...kept, { name: 'added', number: 5000, type: draws.pick(scalars), label: 'optional', key: '' }]),
      };
    };
    return this.#file('main', this.#messages.slice(0, -1).map(evolve));
  }

  #fields(draws: Draws, others: readonly Message[], limit: number): Field[] {
    const names = draws
      .shuffled(['id', 'unit_price', 'note', 'value', 'size', 'paid_at', 'kind', 'extra'])
      .slice(0, 1 + draws.below(limit));
    return names.map((name, index) => ({
      name,
      number: draws.pick([1, 20, 3000]) + index,
      type: others.length > 0 && draws.oneIn(4) ? draws.pick(others) : draws.pick(draws.oneIn(3) ? wellKnown : scalars),
      label: draws.pick([
        this.#isProto2 ? 'optional' : '',
        this.#isProto2 ? 'required' : '',
        'optional',
        'repeated',
        'oneof',
        'map',
      ] as const),
      key: draws.pick(['string', 'string', 'bool', ...wholes]),
    }));
  }

  #file(name: 'main' | 'other', messages: readonly Message[]): string {
    const imports = ['confluent/meta', ...['wrappers', 'struct', 'timestamp', 'duration'].map((file) => `google/protobuf/${file}`)];
    if (name === 'main') imports.push(`${this.#space}/other`);
    return [
      `syntax = "proto${this.#isProto2 ? 2 : 3}"; package ${this.#space}.${name};`,
      ...imports.map((file) => `import "${file}.proto";`),
      ...messages.map((message) => this.#messageText(message)),
      name === 'other' ? 'enum State { ZERO = 0; ONE = 1; LOW = -5; }' : '',
    ].join('\n');
  }

  #messageText({ name, fields }: Message): string {
    const line = ({ label, type, key, ...field }: Field) => {
      const simple = type === 'enum' ? `.${this.#space}.other.State` : typeof type === 'string' ? type : `.${type.name}`;
      const element = wellKnown.includes(simple) ? `.google.protobuf.${simple}` : simple;
      const start = label === 'map' ? `map<${key}, ${element}>` : `${label === 'oneof' ? '' : label} ${element}`;
      return `${start} ${field.name} = ${field.number}${field.isTagged === true ? ' [(.confluent.field_meta).tags = "PII"]' : ''};\n`;
    };
    const cases = fields.filter(({ label }) => label === 'oneof');
    const others = fields.filter(({ label }) => label !== 'oneof');
    return `message ${name.split('.').at(-1)} {\n${others.map(line).join('')}${cases.length > 0 ? `oneof choice { ${cases.map(line).join('')} }` : ''}}`;
  }

  #message({ name: $typeName, fields }: Message, draws: Draws, path: Path, tagging: Tagging): TextSample {
    const cases = fields.filter(({ label }) => label === 'oneof');
    const chosen = draws.pick([undefined, ...cases, ...cases]);
    const given: Record<string, unknown> = {};
    const expected: Record<string, unknown> = { $typeName, ...(cases.length > 0 && { choice: { case: undefined } }) };
    let forJava = '';
    for (const field of fields) {
      if (field.label === 'oneof' && field !== chosen) continue;
      const local = field.name.replace(/_(.)/, (_, letter: string) => letter.toUpperCase());
      if (field.label !== 'required' && field !== chosen && draws.oneIn(4)) {
        expected[local] = absent(field);
        continue;
      }
      const name = field === chosen || draws.oneIn(2) ? local : field.name;
      const inner = field.isTagged === true ? 'tagged' : tagging === 'none' ? 'none' : 'inside';
      const sample = this.#field(field, draws, [...path, name], inner);
      forJava += sample.forJava;
      if (field === chosen) expected['choice'] = { case: local, value: sample.expected };
      else expected[local] = sample.expected;
      if (field === chosen && draws.oneIn(2)) given['choice'] = { case: local, value: sample.given };
      else given[name] = sample.given;
    }
    return { given: draws.oneIn(3) ? { $typeName, ...given } : given, expected, forJava };
  }

  #field(field: Field, draws: Draws, path: Path, tagging: Tagging): TextSample {
    const element = (place: Path) => this.#element(field, draws, place, tagging);
    if (field.label === 'repeated') {
      const items = draws.some(3, (index) => element([...path, index]));
      const forJava = items.map((item) => `${field.name}: ${item.forJava} `).join('');
      const sample = { given: items.map(({ given }) => given), expected: items.map(({ expected }) => expected), forJava };
      return draws.at(path, sample, [{}, 'ab']);
    }
    if (field.label !== 'map') {
      const sample = element(path);
      return { ...sample, forJava: `${field.name}: ${sample.forJava} ` };
    }
    const keys = field.key === 'string' ? draws.keys() : [...new Set(draws.some(3, () => String(scalar(field.key, draws, 'none').given)))];
    const members = keys.map((key) => [key, element([...path, key])] as const);
    const entry = (key: string, value: string) => `${field.name} { key: ${field.key === 'string' ? quoted(key) : key} value: ${value} } `;
    const forJava = members.map(([key, member]) => entry(key, member.forJava)).join('');
    const wrongKeys = field.key === 'string' ? ['half \ud83d'] : ['1.5', '01', 'yes', '18446744073709551616'];
    const wrong = [[], ...wrongKeys.map((key) => ({ [key]: this.#element(field, new Draws(1), [], 'none').given }))];
    return draws.at(path, { given: objectOf(members, 'given'), expected: objectOf(members, 'expected'), forJava }, wrong);
  }

  #element({ type, label }: Field, draws: Draws, path: Path, tagging: Tagging): TextSample {
    const inner = tagging === 'none' ? 'none' : 'inside';
    if (typeof type !== 'string') {
      const sample = this.#message(type, draws, path, inner);
      return draws.at(path, { ...sample, forJava: `{ ${sample.forJava} }` }, [
        'text',
        [],
        new Date(0),
        { $typeName: 'Other' },
        { unknown: 1 },
      ]);
    }
    if (!wellKnown.includes(type)) return draws.at(path, scalar(type, draws, tagging), wrongFor(type, this.#isProto2));
    const $typeName = `google.protobuf.${type}`;
    if (type === 'Struct') return draws.at(path, struct(draws, path, inner, 0), ['text', [], new Date(0)]);
    if (type === 'Timestamp' || type === 'Duration') {
      const [seconds, ms] = [draws.whole(32), draws.below(1000)];
      const plain = { seconds, nanos: ms * 1e6 };
      const given = type === 'Timestamp' && draws.oneIn(2) ? new Date(Number(seconds) * 1000 + ms) : plain;
      return draws.at(path, { given, expected: { $typeName, ...plain }, forJava: `{ seconds: ${seconds} nanos: ${plain.nanos} }` }, [
        5,
        'now',
      ]);
    }
    const { given: value, expected, forJava } = scalar(wrapped[type]!, draws, inner);
    const isBare = !['repeated', 'oneof', 'map'].includes(label);
    const given = draws.pick([value, { value }, { $typeName, value }]);
    const wrong = wrongFor(wrapped[type]!, false).flatMap((one) => [one, { value: one }]);
    return draws.at(path, { given, expected: isBare ? expected : { $typeName, value: expected }, forJava: `{ value: ${forJava} }` }, wrong);
  }
}

function absent({ label, type }: Field): unknown {
  if (label === 'repeated' || label === 'map') return label === 'map' ? {} : [];
  if (label !== '' || typeof type !== 'string' || wellKnown.includes(type)) return undefined;
  const zeros: Record<string, unknown> = { string: '', bytes: new Uint8Array(0), bool: false };
  return zeros[type] ?? (type.endsWith('64') ? 0n : 0);
}

function scalar(type: string, draws: Draws, tagging: Tagging): TextSample {
  const same = (value: unknown, forJava = String(value)) => ({ given: value, expected: value, forJava });
  if (type === 'bool') return same(draws.oneIn(2));
  if (type === 'enum') return same(draws.pick([0, 1, -5]));
  if (type === 'string' || type === 'bytes') {
    const value = type === 'string' ? draws.text(tagging) : new Uint8Array(draws.bytes(tagging));
    return same(value, quoted(value));
  }
  if (type === 'float' || type === 'double') {
    const value = type === 'float' ? Math.fround(draws.double()) : draws.double();
    return same(value, Object.is(value, -0) ? '-0.0' : String(value));
  }
  const whole = draws.whole(type.endsWith('64') ? 64 : 32, !/^[uf]/.test(type));
  return type.endsWith('64') ? { ...same(whole), given: draws.oneIn(3) ? String(whole) : whole } : same(Number(whole));
}

function wrongFor(type: string, isClosed: boolean): unknown[] {
  const byType: Record<string, unknown[]> = {
    bool: ['false', 0],
    enum: [2 ** 31, 'ONE', ...(isClosed ? [7] : [])],
    string: [5, 'half \ud83d', Buffer.of(1)],
    bytes: ['text', [256]],
    float: [1e39, 'high'],
    double: ['high', 1n],
  };
  const tooLarge = type.endsWith('64') ? [2n ** 64n, '18446744073709551616', 2 ** 53] : [2 ** 32, '7'];
  return [new Date(0), ...(byType[type] ?? [...tooLarge, 1.5, ...(/^[uf]/.test(type) ? [-1, -1n] : [])])];
}

function struct(draws: Draws, path: Path, tagging: Tagging, depth: number): TextSample {
  const members = draws.keys().map((key) => [key, structValue(draws, [...path, key], tagging, depth + 1)] as const);
  const forJava = members.map(([key, member]) => `fields { key: ${quoted(key)} value ${member.forJava} }`).join(' ');
  return { given: objectOf(members, 'given'), expected: objectOf(members, 'expected'), forJava: `{ ${forJava} }` };
}

function structValue(draws: Draws, path: Path, tagging: Tagging, depth: number): TextSample {
  const kind = draws.pick(['null', 'bool', 'number', 'string', ...(depth < 3 ? ['struct', 'list'] : [])]);
  let sample: TextSample;
  if (kind === 'null') sample = { given: null, expected: null, forJava: 'NULL_VALUE' };
  else if (kind === 'struct') sample = struct(draws, path, tagging, depth);
  else if (kind !== 'list') sample = scalar(kind === 'number' ? 'double' : kind, draws, tagging);
  else {
    const items = draws.some(2, (index) => structValue(draws, [...path, index], tagging, depth + 1));
    const forJava = `{ ${items.map((item) => `values ${item.forJava}`).join(' ')} }`;
    sample = { given: items.map(({ given }) => given), expected: items.map(({ expected }) => expected), forJava };
  }
  return draws.at(path, { ...sample, forJava: `{ ${kind}_value: ${sample.forJava} }` }, [new Date(0), 5n, Buffer.of(1), () => 1]);
}

function quoted(value: string | Uint8Array): string {
  return `"${Array.from(Buffer.from(value), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('')}"`;
}
