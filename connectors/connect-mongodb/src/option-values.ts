/** Options whose values are JSON, patterns or the names of Java classes. */
import { translateJavaPattern } from '@millrace/config/patterns';
import { ConfigError } from '@millrace/connect';
import { RE2JS } from 're2js';
import { readJson } from './bson/read-json.js';
import { asArray, asDocument, type Document, type Value } from './bson/values.js';

/** Puts the name of the option before any error. @throws ConfigError */
export function inOption<Result>(name: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw new ConfigError(`${name}: ${(error as Error).message}`);
  }
}

export function documentIn(text: string): Document {
  return asDocument(jsonIn(text || '{}'), 'the value');
}

export function documentsIn(text: string): Document[] {
  return asArray(jsonIn(text || '[]'), 'the value').map((element, index) => asDocument(element, `element ${index + 1}`));
}

/** The pattern runs in linear time. */
export function patternIn(text: string): RE2JS {
  return RE2JS.compile(translateJavaPattern(text, 're2').source);
}

/** Finds a class of the Java connector by its full name, or by the part after `javaPackage`. @throws ConfigError */
export function classIn<Choice>(option: string, name: string, javaPackage: string, choices: Readonly<Record<string, Choice>>): Choice {
  const prefix = `com.mongodb.kafka.connect.${javaPackage}.`;
  const short = name.startsWith(prefix) ? name.slice(prefix.length) : name;
  if (Object.hasOwn(choices, short)) return choices[short]!;
  throw new ConfigError(
    `${option}=${name}: Java classes cannot be loaded. Expected one of ${Object.keys(choices).join(', ')}, with or without ${prefix}`,
  );
}

/** The Java connector also accepts patterns whose backslashes are not escaped, and configs rely on that. */
function jsonIn(text: string): Value {
  try {
    return readJson(text);
  } catch (error) {
    if (!(error as Error).message.includes('unknown escape')) throw error;
    return readJson(text.replaceAll('\\', '\\\\'));
  }
}
