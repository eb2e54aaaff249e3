/** Random JSON Schemas and their values. Nothing here uses the code under test. */
import { JsonNumber } from '@millrace/serde';
import { Draws, objectOf, type Path, type RandomSchema, type Sample, type Tagging } from './draws.js';

interface Node {
  /** Tags are added to it. */
  readonly json: Record<string, unknown>;
  readonly isText: boolean;
  value(draws: Draws, path: Path, tagging: Tagging): Sample;
}

export class RandomJsonSchema implements RandomSchema {
  readonly schema: string;
  readonly imported: RandomSchema['imported'];
  readonly isEncryptable: boolean;
  readonly lacksTaggedField: boolean;
  readonly options: { readonly inexactNumbers?: 'keep' };
  readonly #root: Node;
  readonly #members: Node[] = [];
  readonly #definitions: Record<string, unknown> = {};
  #importedNode: Node | undefined;

  constructor(draws: Draws) {
    this.options = draws.oneIn(2) ? { inexactNumbers: 'keep' } : {};
    const imported = this.#object(draws, 3);
    this.#importedNode = imported;
    this.#root = this.#object(draws, 0);
    const tagged = draws.pick(this.#members);
    tagged.json['confluent:tags'] = ['PII'];
    const $schema = draws.pick(['http://json-schema.org/draft-07/schema#', 'https://json-schema.org/draft/2020-12/schema']);
    this.imported = { name: 'other.json', schema: JSON.stringify(imported.json) };
    this.schema = JSON.stringify({ $schema, ...this.#root.json, definitions: this.#definitions });
    this.lacksTaggedField = !`${this.schema}${this.schema.includes('other.json') ? this.imported.schema : ''}`.includes('PII');
    this.isEncryptable = tagged.isText && !this.lacksTaggedField;
  }

  sample(draws: Draws): Sample {
    return this.#root.value(draws, [], 'none');
  }

  #object(draws: Draws, depth: number): Node {
    const names = draws.shuffled(['id', 'note', 'constructor', 'size', 'a b', 'at']).slice(0, 1 + draws.below(depth === 0 ? 6 : 3));
    const members = names.map((name) => ({ name, node: this.#node(draws, depth + 1), isRequired: draws.oneIn(2) }));
    this.#members.push(...members.map(({ node }) => node));
    const properties = Object.fromEntries(members.map(({ name, node }) => [name, node.json]));
    const required = members.filter(({ isRequired }) => isRequired).map(({ name }) => name);
    return node({ type: 'object', properties, required }, false, ['text', []], (own, path, tagging) => {
      const present = members.filter(({ isRequired }) => isRequired || !own.oneIn(3));
      const samples = present.map(({ name, node: member }) => {
        const inner = 'confluent:tags' in member.json ? 'tagged' : tagging === 'none' ? 'none' : 'inside';
        return [name, member.value(own, [...path, name], inner)] as const;
      });
      return { given: objectOf(samples, 'given'), expected: objectOf(samples, 'expected'), forJava: null };
    });
  }

  #node(draws: Draws, depth: number): Node {
    const choice = draws.below(depth > 2 ? 8 : 13);
    if (choice < 8) return this.#leaf(choice);
    if (choice === 8) return this.#object(draws, depth);
    if (choice === 9) return { ...this.#importedNode!, json: { $ref: 'other.json' } };
    const inner = this.#node(draws, depth + 1);
    if (choice === 10) {
      const name = `d${Object.keys(this.#definitions).length}`;
      this.#definitions[name] = inner.json;
      return { ...inner, json: { $ref: `#/definitions/${name}` } };
    }
    if (choice === 11)
      return node({ type: 'array', items: inner.json }, inner.isText, [{}, [undefined]], (own, path, tagging) => {
        const items = own.some(3, (index) => inner.value(own, [...path, index], tagging));
        return { given: items.map(({ given }) => given), expected: items.map(({ expected }) => expected), forJava: null };
      });
    // The validator reports a problem inside of an alternative at the place of the alternatives.
    return node({ anyOf: [{ type: 'null' }, inner.json] }, inner.isText, [Number.NaN], (own, path, tagging) =>
      own.oneIn(3) ? same(null) : inner.value(new Draws(own.below(1e6)), path, tagging),
    );
  }

  #leaf(choice: number): Node {
    const isKept = this.options.inexactNumbers === 'keep';
    const exact = isKept ? [] : [2n ** 63n, new JsonNumber('0.12345678901234567890')];
    const instant = (own: Draws) => {
      const given = new Date(Number(own.whole(40)));
      return { given, expected: given.toISOString(), forJava: null };
    };
    const long = (own: Draws) => {
      const whole = own.whole(isKept ? 64 : 53);
      return same(Number.isSafeInteger(Number(whole)) ? Number(whole) : whole);
    };
    const decimal = (own: Draws) =>
      same(isKept && own.oneIn(2) ? new JsonNumber(`${own.whole(32) | 1n}.00000000000000000000007`) : own.finite() % 1e15 || 0);
    const text = (own: Draws, _path: Path, tagging: Tagging) => same(own.text(tagging));
    return [
      () => node({ type: 'string' }, true, [5, Buffer.of(1)], text),
      () => node({ type: ['string', 'null'] }, true, [5], (own, path, tagging) => (own.oneIn(3) ? same(null) : text(own, path, tagging))),
      () => node({ type: 'string' }, true, [5], instant),
      () => node({ type: 'boolean', default: true }, false, ['false', 0], (own) => same(own.oneIn(2))),
      () => node({ type: 'integer' }, false, [1.5, '7', Infinity, new JsonNumber('1.00000000000000000001'), ...exact], long),
      () => node({ type: 'number' }, false, ['high', Number.NaN, ...exact], decimal),
      () => node({ enum: ['new', 7] }, false, ['old'], (own) => same(own.pick(['new', 7]))),
      () =>
        node({}, false, [Number.NaN, -Infinity, /a/, Buffer.of(1), ...exact], (own, path, tagging) =>
          own.pick([instant, long, decimal, text])(own, path, tagging),
        ),
    ][choice]!();
  }
}

function node(json: Node['json'], isText: boolean, wrong: readonly unknown[], make: Node['value']): Node {
  return { json, isText, value: (draws, path, tagging) => draws.at(path, make(draws, path, tagging), wrong) };
}

function same(value: unknown): Sample {
  return { given: value, expected: value, forJava: null };
}
