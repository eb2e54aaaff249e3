import { expect, test } from 'vitest';
import {
  avroDeserializer,
  avroSerializer,
  jsonDeserializer,
  jsonSerializer,
  protobufDeserializer,
  protobufSerializer,
} from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const registry = new FakeRegistry().client();
type Create = (options: unknown) => unknown;
const serializers = { avroSerializer, jsonSerializer, protobufSerializer };
const deserializers = { avroDeserializer, jsonDeserializer, protobufDeserializer };

test.each(Object.entries({ ...serializers, ...deserializers }))('%s refuses unknown options and what is not an object', (name, create) => {
  const made = (options: unknown) => () => (create as Create)(options);
  expect(made({ registry, useLatestversion: true })).toThrow(
    `${name}(): unknown option 'useLatestversion'. Did you mean 'useLatestVersion'?`,
  );
  expect(made({ registry, colour: 'red' })).toThrow(`${name}(): unknown option 'colour'. Known options: `);
  expect(made(undefined)).toThrow(`${name}(): expected an object of options such as { registry`);
  expect(made({ registry: 'http://localhost:8081' })).toThrow('registry: expected a SchemaRegistryClient');
  expect(made({ registry: { urls: 'http://localhost:8081' } })).toThrow('registry: expected a SchemaRegistryClient');
  expect(made({ registry, useLatestVersion: true, colour: undefined })).not.toThrow();
});

test.each(Object.entries(serializers))('%s suggests autoRegister for its misspellings and for the name in Java', (name, create) => {
  for (const given of ['autoregister', 'auto.register.schemas', 'autoRegisterSchemas'])
    expect(() => (create as Create)({ registry, [given]: false })).toThrow(
      `${name}(): unknown option '${given}'. Did you mean 'autoRegister'?`,
    );
});

test.each([{ autoRegister: 'false' }, { useLatestVersion: 'true' }, { validate: 'false' }])('refuses the text in %j', (options) => {
  expect(() => jsonSerializer({ registry, schema: {}, ...options })).toThrow('expected true or false, got the text');
});
