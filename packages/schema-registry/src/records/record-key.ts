/** The keys of records as JSON. Their members must keep this order, because compaction compares bytes. */
import type { DekAlgorithm } from '../core/encryption-key.js';
import type { RegistryRecord } from '../core/registry-record.js';
import { GLOBAL_SCOPE } from '../core/mode.js';
import { jacksonText } from './jackson-text.js';
import { JsonMembers } from './json-members.js';
import { algorithmNamed } from './read-key.js';

/**
 * Precedes the JSON of keys that only Millrace writes. Confluent's registry skips keys that are not JSON, but stops reading at a
 * JSON key of an unknown type.
 */
const OWN_PREFIX = 'millrace:';

/** A record without its value. */
export type RecordKey = {
  readonly [Kind in RegistryRecord['keytype']]: Omit<Extract<RegistryRecord, { keytype: Kind }>, 'value'>;
}[RegistryRecord['keytype']];

export function keyText(key: RecordKey): string {
  switch (key.keytype) {
    case 'SCHEMA':
      return jacksonText({ keytype: 'SCHEMA', subject: key.subject, version: key.version, magic: 1 });
    case 'CONFIG':
    case 'MODE':
      // The global scope has no subject.
      return jacksonText({ keytype: key.keytype, ...(key.subject === GLOBAL_SCOPE ? {} : { subject: key.subject }), magic: 0 });
    case 'DELETE_SUBJECT':
    case 'CLEAR_SUBJECT':
      return jacksonText({ keytype: key.keytype, ...(key.subject === GLOBAL_SCOPE ? {} : { subject: key.subject }), magic: 0 });
    case 'CONTEXT':
      return jacksonText({ keytype: 'CONTEXT', tenant: key.tenant, context: key.context, magic: 0 });
    case 'MILLRACE_EXPORTER':
    case 'MILLRACE_EXPORTER_STATUS':
    case 'MILLRACE_KEK':
      return OWN_PREFIX + jacksonText({ keytype: key.keytype, name: key.name, magic: 0 });
    case 'MILLRACE_EXPORTER_DELETION': {
      const { keytype, name, subject, version, id, guid } = key;
      return OWN_PREFIX + jacksonText({ keytype, name, subject, version, id, guid, magic: 0 });
    }
    case 'MILLRACE_DEK':
      return (
        OWN_PREFIX +
        jacksonText({
          keytype: key.keytype,
          kekName: key.kekName,
          subject: key.subject,
          algorithm: key.algorithm,
          version: key.version,
          magic: 0,
        })
      );
    case 'NOOP':
      return jacksonText({ keytype: 'NOOP', magic: 0 });
    case 'ASSOC':
      return jacksonText({
        keytype: 'ASSOC',
        tenant: key.tenant,
        resourceName: key.resourceName,
        resourceNamespace: key.resourceNamespace,
        resourceType: key.resourceType,
        associationType: key.associationType,
        subject: key.subject,
        magic: 0,
      });
  }
}

/** Returns undefined for an unknown key type. @throws SyntaxError, TypeError if members of a known type are missing */
export function readKey(text: string): RecordKey | undefined {
  const key = new JsonMembers(JSON.parse(text.startsWith(OWN_PREFIX) ? text.slice(OWN_PREFIX.length) : text), '');
  const keytype = key.string('keytype');
  switch (keytype) {
    case 'SCHEMA':
      return { keytype, subject: key.string('subject'), version: key.integer('version') };
    case 'CONFIG':
    case 'MODE':
    case 'CLEAR_SUBJECT':
      // Old releases wrote `"subject":null` for the global scope.
      return { keytype, subject: key.optionalString('subject') ?? GLOBAL_SCOPE };
    case 'DELETE_SUBJECT':
      return { keytype, subject: key.string('subject') };
    case 'CONTEXT':
      return { keytype, tenant: key.optionalString('tenant') ?? 'default', context: key.string('context') };
    case 'MILLRACE_EXPORTER':
    case 'MILLRACE_EXPORTER_STATUS':
      return { keytype, name: key.string('name') };
    case 'MILLRACE_EXPORTER_DELETION':
      return {
        keytype,
        name: key.string('name'),
        subject: key.string('subject'),
        version: key.integer('version'),
        id: key.integer('id'),
        guid: key.string('guid'),
      };
    case 'MILLRACE_KEK':
      return { keytype, name: key.string('name') };
    case 'MILLRACE_DEK':
      return {
        keytype,
        kekName: key.string('kekName'),
        subject: key.string('subject'),
        algorithm: readAlgorithm(key.string('algorithm')),
        version: key.integer('version'),
      };
    case 'NOOP':
      return { keytype };
    case 'ASSOC':
      return {
        keytype,
        tenant: key.optionalString('tenant') ?? 'default',
        resourceName: key.string('resourceName'),
        resourceNamespace: key.string('resourceNamespace'),
        resourceType: key.string('resourceType'),
        associationType: key.string('associationType'),
        subject: key.string('subject'),
      };
    default:
      return undefined;
  }
}

function readAlgorithm(word: string): DekAlgorithm {
  const algorithm = algorithmNamed(word);
  if (algorithm === undefined) throw new TypeError(`unknown algorithm '${word}'`);
  return algorithm;
}
