/** Directories of schemas, Avro IDL, inference and container files. */
import { normalize } from 'node:path';
import { crc32, deflateRawSync } from 'node:zlib';
import { startBroker } from '@millrace/broker';
import { codecById, ensureCodec, ZSTD } from '@millrace/protocol/internal';
import { parseSchema } from '@millrace/schema';
import { startRegistry } from '@millrace/schema-registry';
import { SchemaRegistryClient } from '@millrace/serde/registry';
import { caseCount, firstSeed } from '@millrace/tests/settings/seeds.js';
import avsc from 'avsc';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { openContainer } from '../src/tools/console/avro-container.js';
import { readSchemaFile } from '../src/tools/schema/schema-type.js';
import { fakeIo } from './fake-io.js';
import { idlSamples } from './idl-samples.js';

let broker, registry, client;
beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent' });
  registry = await startRegistry({
    bootstrapServers: broker.bootstrapServers,
    properties: { 'kafkastore.timeout.ms': 60_000, 'millrace.log.level': 'silent' },
  });
  client = new SchemaRegistryClient({ urls: registry.url });
});
afterAll(() => registry.stop().then(() => broker.stop()));

async function run(command, files = {}, ...input) {
  const io = fakeIo({
    files,
    input,
    environment: { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers, SCHEMA_REGISTRY_URL: registry.url },
  });
  return { code: await runTool(command.split(' '), io), out: io.printed(), err: io.complaints.join('\n') };
}

const produce = (topic, flags, ...rest) => run(`console-producer --request-timeout-ms 30000 --topic ${topic} ${flags}`, ...rest);
const consume = async (topic) => (await run(`console-consumer --topic ${topic} --exit-at-end --schema-registry ${registry.url}`)).out;
const json = JSON.stringify;
const has = (text) => expect.stringContaining(text);
const record = (name, fields) =>
  json({ type: 'record', name, fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })) });
const below = (directory, files) => Object.fromEntries(Object.entries(files).map(([file, text]) => [`${directory}/${file}`, text]));
const runs = (short) => ({ seed: firstSeed(), numRuns: caseCount({ short, full: 2000 }) });

describe('a directory with invalid files', () => {
  const files = (type) => ({
    'a-broken.avsc': '{',
    'good.avsc': record('Good', { v: type }),
    'vendor/deep/bad.proto': 'syntax = "proto3"; message {',
    'z-broken.json': '{',
  });
  const both = { ...below('old', files('string')), ...below('new', files('boolean')) };

  test('is checked to its end, and fails', async () => {
    const { code, out, err } = await run('schema check new --against old', both);
    expect([code, out]).toEqual([1, has('good.avsc: not compatible')]);
    for (const file of ['new/a-broken.avsc', 'new/vendor/deep/bad.proto', 'old/z-broken.json']) expect(err).toContain(normalize(file));
    const verdicts = JSON.parse((await run('schema check old --against old --json', both)).out);
    expect(verdicts).toContainEqual({ file: 'a-broken.avsc', isCompatible: false, isCompared: false, messages: [has('a-broken.avsc')] });
  });

  test.each(['vendor', './vendor/', '**/bad.*'])('passes if they are excluded, as by %s', async (pattern) => {
    const flags = `--exclude ${pattern} --exclude *-broken.*`;
    expect(await run(`schema check old --against old ${flags}`, both)).toEqual({ code: 0, out: 'good.avsc: compatible\n', err: '' });
    expect((await run(`schema types old ${flags}`, both)).out).toContain('interface Good');
  });
});

test.each([
  [
    'a feature of an extension',
    {
      'a.proto':
        'edition = "2023"; option features.(pb.cpp).string_type = VIEW; message A { string v = 1 [features.(pb.cpp).string_type = CORD]; }',
    },
  ],
  ['a file URL', { 'a.json': json({ type: 'object', properties: { b: { $ref: 'file://b.json' } } }), 'b.json': '{"type":"string"}' }],
  ['NaN in IDL', { 'a.avdl': 'record A { double v = NaN; }' }],
  ['other scripts in IDL', { 'a.avdl': 'record Größe { int 名前; }' }],
])('schema check reads %s', async (_name, files) => {
  const { code, out, err } = await run('schema check s --against s', below('s', files));
  expect([code, out], err).toEqual([0, has(`${Object.keys(files)[0]}: compatible`)]);
});

test('console-producer finds the version of an IDL file that has other docs', async () => {
  await client.register('docs-value', {
    schema: json({ type: 'record', name: 'A', doc: '  One.\n  Two.', fields: [{ name: 'a', type: 'int' }] }),
  });
  const files = { 'a.avdl': '/**\n  One.\n  Two.\n*/ record A { int a; }' };
  expect(JSON.parse(await readSchemaFile(fakeIo({ files }), 'a.avdl')).doc).toBe('One.\nTwo.');
  expect((await produce('docs', '--value-schema a.avdl --reader-property auto.register=false', files, '{"a":1}')).code).toBe(0);
  expect(await consume('docs')).toBe('{"a":1}\n');
});

describe('schema check', () => {
  const jsonFile = (n, uses, isBroken, ref, more = {}) =>
    json({
      ...more,
      type: 'object',
      properties: { v: { type: isBroken ? 'boolean' : 'string' }, ...Object.fromEntries(uses.map((u) => [`u${u}`, { $ref: ref(u) }])) },
    });
  /** The file of type n, which uses other types. */
  const formats = {
    avsc: (n, uses, isBroken) =>
      record(`p${n % 2}.T${n}`, {
        v: isBroken ? 'boolean' : 'string',
        ...Object.fromEntries(uses.map((u) => [`u${u}`, ['null', u % 2 === n % 2 ? `T${u}` : `p${u % 2}.T${u}`]])),
      }),
    avdl: (n, uses, isBroken) =>
      `namespace p${n};\n${uses.map((u) => `import idl "../d${u}/t${u}.avdl";`).join('')} record T { ${isBroken ? 'boolean' : 'string'} v; ${uses.map((u) => `p${u}.T? u${u};`).join('')} }`,
    proto: (n, uses, isBroken) =>
      `syntax = "proto3"; // import "none";\n${uses.map((u) => `import "d${u}/t${u}.proto";`).join('')} message T${n} { ${isBroken ? 'bool' : 'string'} v = 9; ${uses.map((u) => `T${u} u${u} = ${u + 1};`).join('')} }`,
    json: (n, uses, isBroken) => jsonFile(n, uses, isBroken, (u) => `../d${u}/t${u}.json`),
    'schema.json': (n, uses, isBroken) => jsonFile(n, uses, isBroken, (u) => `id${u}#`, { $id: `https://schemas.example/id${n}` }),
  };

  test('fails exactly the files that reach a breaking change through their imports', async () => {
    const graphs = fc.tuple(...[0, 1, 2, 3].map((n) => fc.subarray([0, 1, 2].slice(0, n))));
    await fc.assert(
      fc.asyncProperty(fc.constantFrom(...Object.keys(formats)), graphs, fc.nat(4), async (format, graph, broken) => {
        const tree = (changed) =>
          Object.fromEntries(graph.map((uses, n) => [`d${n}/t${n}.${format}`, formats[format](n, uses, n === changed)]));
        const reaches = (n) => n === broken || graph[n].some(reaches);
        const { code, out, err } = await run('schema check new --against old --json', {
          ...below('old', tree(-1)),
          ...below('new', tree(broken)),
        });
        expect([err, code]).toEqual(['', broken < 4 ? 1 : 0]);
        expect(JSON.parse(out)).toMatchObject(graph.map((_, n) => ({ isCompared: true, isCompatible: !reaches(n) })));
      }),
      runs(60),
    );
  }, 300_000);

  const [good, bad] = [record('A', { id: 'int' }), record('A', { id: 'string' })];
  test.each([
    [{ 'new/b.avsc': bad }, '', 1, 'b.avsc: not compatible'],
    [{ 'new/a.avdl': 'record A { long id; }' }, '', 0, 'a.avdl: compatible'],
    [{ 'new/a.avdl': 'record A { long id; }' }, ' --level FULL', 1, 'a.avdl: not compatible'],
    [{ 'new/b.avsc': '"int"' }, '', 1, 'Nothing was compared'],
    [{ 'new/b.avsc': '"int"' }, ' --allow-new', 0, 'a.avsc: not compared, because it is only in old'],
    [{ 'new/a.avsc': good, 'new/b.avsc': '"int"' }, '', 0, 'b.avsc: not compared'],
    [{ 'new/a.avsc': good, 'new/b.avsc': '"int"' }, ' --strict', 1, 'b.avsc: not compared'],
    [{ 'new/package.json': '{"type":"module"}' }, '', 1, 'but found none'],
    [{ 'new/a.avsc': record('A', { id: 'Missing' }) }, '', 1, normalize('new/a.avsc: ')],
    [{ 'new/a.proto': 'import "b.proto";' }, '', 1, 'the import b.proto is neither in new'],
    [{ 'new/a.avsc': good, 'new/b.avsc': bad, 'new/c.avsc': '["A"]' }, '', 1, 'A has different definitions'],
    [{}, '', 1, 'new: no such file or directory'],
  ])('compares %j%s with a directory', async (files, flags, code, message) => {
    const result = await run(`schema check new --against old${flags}`, { 'old/a.avsc': good, ...files });
    expect([result.code, result.out + result.err]).toEqual([code, has(message)]);
  });

  test('says when the registry had nothing to compare', async () => {
    await client.register('free', { schema: good });
    await client.updateConfig({ compatibility: 'NONE' }, 'free');
    await client.register('grouped', { schema: good, metadata: { properties: { major: '1' } } });
    await client.updateConfig({ compatibilityGroup: 'major' }, 'grouped');
    await client.register('deleted', { schema: good });
    await client.deleteSubject('deleted');
    for (const subject of ['misspelt', 'free', 'grouped', 'deleted']) {
      const files = { 'a.avsc': bad, [`d/${subject}.avsc`]: bad };
      expect(await run(`schema check ${subject} a.avsc`, files)).toMatchObject({ code: 0, out: has(`${subject}: not compared, because`) });
      expect(await run(`schema check ${subject} a.avsc --strict --version latest`, files)).toMatchObject({
        code: 1,
        out: has('not compared'),
      });
      expect(await run('schema check d', files)).toMatchObject({ code: 1, out: has('not compared') });
    }
  });

  test.each([
    ['avsc', 'p0.T0'],
    ['proto', 'd0/t0.proto'],
    ['json', '../d0/t0.json'],
  ])('compares changed imports with the registry, and prints types: %s', async (format, name) => {
    const [part, main] = [`s/d0/t0.${format}`, `s/d1/${format}.${format}`];
    const tree = (isBroken) => ({ [part]: formats[format](0, [], isBroken), [main]: formats[format](1, [0], false) });
    await run(`schema register part-${format} ${part}`, tree(false));
    await run(`schema register ${format}-value ${main} --reference ${name}=part-${format}:1`, tree(false));
    expect(await run('schema check s', tree(false))).toEqual({
      code: 0,
      out: `d1/${format}.${format} (${format}-value): compatible\n`,
      err: '',
    });
    expect(await run('schema check s', tree(true))).toMatchObject({ code: 1, out: has('not compatible') });
    expect(await run('schema check s', { ...tree(false), 's/typo.avsc': '"int"' })).toMatchObject({
      code: 1,
      out: has('no subject typo or typo-value'),
    });
    expect((await run('schema types s', tree(true))).out).toMatch(/v\??: boolean/);
  });
});

test('schema check finds a breaking change in an indirect import of a registered Protobuf schema', async () => {
  const proto = (name, type, imported) =>
    `syntax = "proto3"; ${imported ? `import "${imported}.proto";` : ''} message ${name} { ${type} v = 1; }`;
  const files = { 'p/a.proto': proto('A', 'string'), 'p/b.proto': proto('B', 'A', 'a'), 'p/top.proto': proto('Top', 'B', 'b') };
  for (const args of ['inner p/a.proto', 'middle p/b.proto --reference a.proto=inner:1', 'top p/top.proto --reference b.proto=middle:1'])
    await run(`schema register ${args}`, files);
  for (const command of ['schema check p', 'schema check top p/top.proto']) {
    expect(await run(command, files)).toMatchObject({ code: 0, out: has(': compatible') });
    expect(await run(command, { ...files, 'p/a.proto': proto('A', 'bool') })).toMatchObject({ code: 1, out: has('not compatible') });
  }
});

describe('Avro IDL', () => {
  const normal = (schema) => parseSchema('AVRO', { schema, isNew: true }).normalize().canonicalString;
  test.each(Object.entries(idlSamples.schemas))('reads %s as Apache Avro does', async (file, schema) => {
    expect(normal(await readSchemaFile(fakeIo({ files: idlSamples.files }), file))).toBe(normal(schema));
  });

  test('is registered, and used by console-producer', async () => {
    const files = {
      'two.avdl': 'protocol P { record A { int a; } record B { int b; } }',
      'one.avdl': 'record A { decimal(9,2) a; }',
      'bad.avdl': 'record A {\n int a\n}',
    };
    expect((await run('schema register idl two.avdl', files)).err).toContain('It has A, B');
    expect((await run('schema register idl bad.avdl', files)).err).toBe('bad.avdl, line 2: not valid Avro IDL: expected ;, got "}"');
    await run('schema register idl two.avdl --record B', files);
    expect((await client.latestVersion('idl')).schema).toBe(record('B', { b: 'int' }));
    await produce('idl', '--value-schema one.avdl', files, '{"a":12.30}');
    expect(await consume('idl')).toBe('{"a":"\\u0004Î"}\n');
  });
});

describe('schema infer', () => {
  test('gives a schema with which console-producer writes the lines exactly', async () => {
    const lines =
      '{"id":9007199254740993,"total":5,"user":{"tags":[]}}\r\n\r\n{"id":2,"total":19.99,"user":{"tags":["a"]},"constructor":true}\n';
    const { out } = await run('schema infer a.jsonl --name shop.Order', { 'a.jsonl': lines });
    expect(JSON.parse(out).fields.slice(2)).toMatchObject([
      { type: { name: 'shop.OrderUser' } },
      { type: ['null', 'boolean'], default: null },
    ]);
    await produce('inferred', '--value-schema a.avsc', { 'a.avsc': out }, lines);
    expect(await consume('inferred')).toBe(
      '{"id":9007199254740993,"total":5.0,"user":{"tags":[]},"constructor":null}\n{"id":2,"total":19.99,"user":{"tags":["a"]},"constructor":{"boolean":true}}\n',
    );
    expect((await run('schema infer', {}, '{}\n{')).err).toContain('standard input, line 2: expected one JSON value per line');
  });

  test('gives a valid schema that fits every line', async () => {
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 3 },
        fc.constantFrom(null, 1, 0.1, 'a', true),
        fc.array(tie('value'), { maxLength: 2 }),
        fc.dictionary(fc.constantFrom('a', 'A', 'b', 'a_b', 'x-y'), tie('value'), { maxKeys: 2 }),
      ),
    }));
    const filled = (item) => JSON.parse(json(item, (_, member) => member ?? undefined));
    await fc.assert(
      fc.asyncProperty(fc.array(fc.record({ value }), { minLength: 1, maxLength: 4 }), async (lines) => {
        const { out, err } = await run('schema infer', {}, lines.map((line) => json(line)).join('\n'));
        expect(err).not.toContain('standard input');
        const type = avsc.Type.forSchema(JSON.parse(parseSchema('AVRO', { schema: out, isNew: true }).canonicalString));
        for (const line of lines) expect(filled(type.fromBuffer(type.toBuffer(line)))).toEqual(filled(line));
      }),
      runs(60),
    );
  }, 300_000);
});

describe('Avro container files', () => {
  const values = Array.from({ length: 12 }, (_, id) => ({ id, note: `größe ${id}` }));
  const syncMarker = Buffer.alloc(16, 0xfe);
  const codecs = {
    null: (rows) => rows,
    deflate: deflateRawSync,
    // One literal, and the checksum.
    snappy: (rows) => Buffer.from([rows.length, 4 * (rows.length - 1), ...rows, ...[24, 16, 8, 0].map((shift) => crc32(rows) >>> shift)]),
    zstandard: (rows) => Buffer.from(codecById(ZSTD).compress(rows)),
  };
  async function container(codec) {
    await ensureCodec(ZSTD);
    const compress = (rows, done) => done(null, (codecs[codec] ?? codecs.null)(rows));
    const encoder = new avsc.streams.BlockEncoder(JSON.parse(record('R', { id: 'long', note: 'string' })), {
      codec,
      syncMarker,
      blockSize: 50,
      codecs: { [codec]: compress },
    });
    for (const value of values) encoder.write(value);
    return Buffer.concat(await encoder.end().toArray());
  }

  test.each(Object.keys(codecs))('sends the records that avsc wrote with the codec %s', async (codec) => {
    const chunks = Array.from(await container(codec), (byte) => Uint8Array.of(byte));
    expect(await produce(codec, '--avro-container', {}, ...chunks)).toEqual({ code: 0, out: '', err: '' });
    expect(await consume(codec)).toBe(values.map((value) => `${json(value)}\n`).join(''));
  });

  test('notices every cut that is not between two blocks', async () => {
    const file = await container('null');
    for (let end = 0; end < file.length; end++) {
      const cut = file.subarray(0, end);
      const problem = await openContainer(fakeIo({ input: [cut] }).input)
        .then(async (opened) => {
          for await (const value of opened.values) expect(values).toContainEqual(value);
        })
        .catch((error) => error.message);
      expect(problem).toEqual(cut.subarray(-16).equals(syncMarker) ? undefined : has('truncated'));
    }
    expect(await produce('cut', '--avro-container', {}, file.subarray(0, -1))).toMatchObject({
      code: 1,
      err: has('corrupt after 8 records'),
    });
  });

  test('rejects a block above 256 MiB, an unknown codec and other input', async () => {
    const huge = [await container('null'), Buffer.of(2), avsc.Type.forSchema('long').toBuffer(2 ** 28 + 1), syncMarker];
    expect((await produce('wrong', '--avro-container', {}, ...huge)).err).toContain('expected 0 to 268435456 bytes');
    expect((await produce('wrong', '--avro-container', {}, await container('xz'))).err).toContain('the codec "xz" is not one of');
    expect((await produce('wrong', '--avro-container', {}, '{"id":1}')).err).toContain('does not begin with "Obj"');
  });
});

test('the registry explains a bare schema and a wrong content type', async () => {
  const post = async (subject, body, type = 'application/json') =>
    (await fetch(`${registry.url}/subjects/${subject}/versions`, { method: 'POST', body, headers: { 'content-type': type } })).json();
  await client.register('existing', { schema: '"int"' });
  for (const subject of ['absent', 'existing'])
    expect(await post(subject, record('A', {}))).toEqual({ error_code: 42201, message: has('a string in the member "schema"') });
  expect(await post('absent', 'syntax = "proto3";')).toEqual({ error_code: 400, message: has('a string in the member "schema"') });
  expect(await post('absent', '{}', 'application/x-www-form-urlencoded')).toEqual({ error_code: 415, message: has("-H 'Content-Type: ") });
});

describe('schema register with a directory', () => {
  const proto = (name, fields, ...imports) =>
    `syntax = "proto3"; ${imports.map((file) => `import "${file}";`).join(' ')} message ${name} { ${fields} }`;
  const refs = (...paths) => json({ type: 'object', properties: Object.fromEntries(paths.map(($ref, at) => [`p${at}`, { $ref }])) });
  const register = async (files, flags = '') => {
    const { code, out, err } = await run(`schema register dir --json${flags}`, below('dir', files));
    expect([code, err]).toEqual([0, '']);
    return JSON.parse(out).map(({ subject, version }) => `${subject} ${version}`);
  };
  const unit = { type: 'enum', name: 'Unit', symbols: ['KM'] };

  test.each([
    [
      ['tour.Length', 'tour.Leg', 'a-tours-value'],
      (isWide) => ({
        'a-tours-value.avsc': record('tour.Tour', { leg: 'Leg', unit: 'Unit', total: 'Length' }),
        'parts/leg.avsc': record('tour.Leg', { unit: 'Unit' }),
        'parts/length.avsc': record('tour.Length', { unit, amount: isWide ? 'long' : 'int' }),
      }),
    ],
    [
      ['parts/length.proto', 'parts/leg.proto', 'b-tours-value'],
      (isWide) => ({
        'b-tours-value.proto': proto('Tour', 'Leg leg = 1;', 'parts/leg.proto', 'google/protobuf/timestamp.proto'),
        'parts/leg.proto': proto('Leg', 'Length length = 1;', 'parts/length.proto'),
        'parts/length.proto': proto('Length', `${isWide ? 'int64' : 'int32'} amount = 1;`),
      }),
    ],
    [
      ['parts/length.json', 'parts/leg.json', 'c-tours'],
      (isWide) => ({
        'c-tours.json': refs('parts/leg.json'),
        'parts/leg.json': refs('length.json'),
        'parts/length.json': json({ type: isWide ? 'number' : 'integer' }),
      }),
    ],
    [
      ['parts/z.json', 'd-tours-value'],
      (isWide) => ({
        'd-tours-value.json': refs('https://shop.example/length'),
        'parts/z.json': json({ $id: 'https://shop.example/length', type: isWide ? 'number' : 'integer' }),
      }),
    ],
    [
      ['e-tours-value'],
      (isWide) => ({ 'e-tours-value.avdl': `record Stage { ${isWide ? 'long' : 'int'} km; } record Race { Stage stage; }` }),
    ],
  ])('registers %j in this order, and again only after a change', async (subjects, filesOf) => {
    for (const flags of ['', ' --exclude parts'])
      expect(await register(filesOf(false), flags)).toEqual(subjects.map((name) => `${name} 1`));
    expect(await run('schema check dir --strict', below('dir', filesOf(true)))).toMatchObject({ code: 0 });
    expect(await register(filesOf(true))).toEqual(subjects.map((name) => `${name} 2`));
  });

  test('uses a subject that exists, unless it belongs to another file', async () => {
    await client.register('vans-value', { schema: '"int"' });
    expect(await register({ 'vans.avsc': '"long"' })).toEqual(['vans-value 2']);
    expect(await register({ 'vans.avsc': '"string"', 'vans-value.avsc': '"long"' })).toEqual(['vans-value 2', 'vans 1']);
  });

  test.each([
    [{ 'x.json': refs('y.json'), 'y.json': refs('x.json') }, 'x.json imports y.json imports x.json'],
    [{ 'x/twin.avsc': '"int"', 'y/twin.avsc': '"long"' }, 'would both be registered in subject twin'],
    [{ 'r.json': refs('n.json', 'x/m.json'), 'x/m.json': refs('n.json'), 'n.json': refs(), 'x/n.json': refs() }, 'stands for both'],
    [{ 'z.avsc': '{' }, 'z.avsc'],
  ])('registers nothing of a directory with a mistake (%#)', async (files, message) => {
    expect(await run('schema register dir', below('dir', { 'a-first.avsc': '"int"', ...files }))).toEqual({
      code: 1,
      out: '',
      err: has(message),
    });
    expect(await client.subjects()).not.toContain('a-first');
  });
});

test('--strict-formats compares only with the latest version, also at a transitive level', async () => {
  await client.updateConfig({ compatibility: 'BACKWARD_TRANSITIVE' }, 'narrowed');
  for (const format of [undefined, 'uuid'])
    await client.register('narrowed', { schemaType: 'JSON', schema: json({ type: 'string', format }) });
  const check = (format) =>
    run('schema check narrowed a.json --strict-formats --type JSON', { 'a.json': json({ type: 'string', title: 'ID', format }) });
  expect([await check('uuid'), await check('email')]).toMatchObject([{ code: 0 }, { code: 1 }]);
});
