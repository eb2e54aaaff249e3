/** Avro and Protobuf allow only letters, digits and `_` in names. Tables, columns and topics allow much more. */

/** The name that Confluent's converters give with `scrub.invalid.names`: `my-shop` is `my_shop`, and `ä` is `_C3_A4`. */
export function validName(name: string): string {
  const escaped = name.replace(/\W/gu, (character) =>
    ' .-*'.includes(character) ? '_' : Buffer.from(character).toString('hex').toUpperCase().replace(/../g, '_$&'),
  );
  return /^\D/.test(escaped) ? escaped : `x${escaped}`;
}

export function validFullName(name: string): string {
  return name.split('.').map(validName).join('.');
}

/** Keeps valid names, and keeps the others apart from them and from each other. */
export function validFieldNames(fields: readonly { readonly name: string }[]): string[] {
  const taken = new Set(fields.map(({ name }) => name));
  return fields.map(({ name }) => (validName(name) === name ? name : claimName(validName(name), taken)));
}

/** Returns the name, with a number if it is taken, and adds it to `taken`. */
export function claimName(wanted: string, taken: Set<string>): string {
  let name = wanted;
  for (let count = 2; taken.has(name); count++) name = `${wanted}${count}`;
  taken.add(name);
  return name;
}
