/** Selects what an ENCRYPT rule encrypts, and refuses a value in which something that is tagged would stay in clear text. */
import { isWellFormed } from '@millrace/serialization';
import type { PlacedField } from '../rules/field-visitor.js';
import { RuleError, type RuleContext } from '../rules/rule-context.js';
import { fieldTags, mapFields, type FieldTags } from '../rules/tagged-fields.js';
import { illFormedString, mismatch } from '../serde-error.js';

type Content = string | Uint8Array;

/** `change` gets the string or the bytes that are stored, also for a logical type, as in Confluent's clients. */
export function overEncryptedFields(
  value: unknown,
  context: RuleContext,
  change: (content: Content) => Promise<Content>,
): Promise<unknown> {
  const tags = fieldTags(context);
  const isWriting = context.mode === 'WRITE';
  return mapFields(value, context, async (field, fieldValue) => {
    if (!isTagged(field, tags)) {
      if (isWriting) checkNotWithinTagged(field, tags, context);
      return fieldValue;
    }
    if (field.type !== 'STRING' && field.type !== 'BYTES') {
      if (!isWriting) return fieldValue;
      throw new RuleError(context.rule, `field ${field.fullName} has the type ${field.type}, but only strings and bytes can be encrypted`);
    }
    const content = contentOf(field, fieldValue, context);
    if (!isWriting && isNotCiphertext(field, content)) return fieldValue;
    const changed = await change(content);
    return field.stored === undefined ? changed : field.stored.valueFor(changed);
  });
}

/** A reader without the key may go on with the ciphertext. That of a decimal would be read as a wrong number. */
export async function checkReadableAsCiphertext(value: unknown, context: RuleContext, failure: Error): Promise<void> {
  const tags = fieldTags(context);
  await mapFields(value, context, async (field, fieldValue) => {
    if (field.stored === undefined || field.type !== 'BYTES' || !isTagged(field, tags) || field.isDefault?.() === true) return fieldValue;
    const advice = "read its ciphertext with logicalTypes: 'none'";
    const what = `the ${field.stored.logicalType} in field ${field.fullName}`;
    throw new RuleError(context.rule, `cannot decrypt ${what}: ${failure.message}; ${advice}`, failure);
  });
}

function isTagged(field: PlacedField, { tagsOf, isWanted }: FieldTags): boolean {
  return field.isWhole !== true && isWanted(tagsOf(field));
}

/** Confluent's clients apply a tag only to the strings and bytes of the field itself, so they could not decrypt anything else. */
function checkNotWithinTagged(field: PlacedField, { tagsOf, isWanted }: FieldTags, { rule }: RuleContext): void {
  for (let outer: PlacedField | undefined = field; outer !== undefined; outer = outer.enclosing) {
    const isOnField = outer !== field && outer.isWhole !== true && isWanted(tagsOf(outer));
    // A tag on a whole document describes it, like one on an Avro record.
    const isOnType = (outer === field || outer.isWhole !== true) && isWanted(outer.nearbyTags ?? []);
    if (!isOnField && !isOnType) continue;
    const reason =
      outer === field
        ? `the tag is on the type or the items of ${field.fullName}; put it on a field`
        : `${outer.fullName} is tagged, but ${field.fullName} inside of it is not; tag the fields that have strings and bytes`;
    throw new RuleError(rule, `a value would stay in clear text: ${reason}`);
  }
}

function contentOf(field: PlacedField, value: unknown, { rule }: RuleContext): Content {
  const content = field.stored === undefined ? value : field.stored.base();
  if (field.type === 'BYTES' && content instanceof Uint8Array) return content;
  if (field.type !== 'STRING' || typeof content !== 'string') throw mismatch(field.type.toLowerCase(), content);
  if (!isWellFormed(content)) throw new RuleError(rule, `field ${field.fullName}: ${illFormedString().message}`);
  return content;
}

/** A writer that does not set a field leaves it empty in Protobuf, and may write its default in Avro. Ciphertext is neither. */
function isNotCiphertext(field: PlacedField, content: Content): boolean {
  return content.length === 0 || field.isDefault?.() === true;
}
