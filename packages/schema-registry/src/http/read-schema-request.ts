import { invalidSchema } from '../core/registry-error.js';
import type { SchemaRequest } from '../core/schema-request.js';
import { JsonMembers } from '../records/json-members.js';
import type { SchemaReference } from '@millrace/schema';
import { readMetadata, readRuleSet, readTags } from '../records/read-contract.js';
import { WRAPPING_HINT } from './errors.js';

const schemaKeywords = ['type', '$schema', '$ref', 'properties', 'oneOf', 'anyOf', 'allOf'];

/** Reads the body of a registration, lookup or compatibility test. Unknown members are ignored. @throws TypeError */
export function readSchemaRequest(members: JsonMembers): SchemaRequest {
  const schema = members.optionalString('schema', `. ${WRAPPING_HINT}`);
  const schemaType = members.optionalString('schemaType');
  const references = readReferences(members);
  const metadata = readMetadata(members, 'metadata');
  const ruleSet = readRuleSet(members, 'ruleSet');
  const id = members.optionalInteger('id');
  const version = members.optionalInteger('version');
  const schemaTagsToAdd = readTags(members, 'schemaTagsToAdd');
  const schemaTagsToRemove = readTags(members, 'schemaTagsToRemove');
  const propagateSchemaTags = members.optionalBoolean('propagateSchemaTags');
  // A request without a schema means the latest version, so a bare schema would seem to be registered although it is ignored.
  if (
    (schema ?? metadata ?? ruleSet ?? schemaTagsToAdd ?? schemaTagsToRemove) === undefined &&
    schemaKeywords.some((word) => members.has(word))
  )
    throw invalidSchema(`Empty schema: the body itself looks like a schema. ${WRAPPING_HINT}`);
  return {
    ...(schema === undefined ? {} : { schema }),
    ...(schemaType === undefined ? {} : { schemaType }),
    ...(references === undefined ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    ...(id === undefined ? {} : { id }),
    ...(version === undefined ? {} : { version }),
    ...(schemaTagsToAdd === undefined ? {} : { schemaTagsToAdd }),
    ...(schemaTagsToRemove === undefined ? {} : { schemaTagsToRemove }),
    ...(propagateSchemaTags === undefined ? {} : { propagateSchemaTags }),
  };
}

/** Missing members are refused when the schema is parsed, with Confluent's code for an invalid reference. */
function readReferences(members: JsonMembers): SchemaReference[] | undefined {
  return members.optionalList('references', (item, place) => {
    const reference = new JsonMembers(item, place);
    return {
      name: reference.optionalString('name') as string,
      subject: reference.optionalString('subject') as string,
      version: reference.optionalInteger('version') as number,
    };
  });
}

export const schemaExample: object = {
  schema: '{"type":"record","name":"User","fields":[{"name":"name","type":"string"}]}',
  schemaType: 'AVRO',
};
