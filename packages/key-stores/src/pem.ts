/** Keys and certificates as text. A setting may hold them in one line, because properties files make long values hard to read. */
import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto';
import { certificateOf, KeyStoreError, type Password } from './key-store.js';

export function isPem(text: string): boolean {
  return /-----BEGIN [A-Z0-9 ]+-----/.test(text);
}

/** @throws KeyStoreError */
export function pemCertificates(text: string): X509Certificate[] {
  return blocks(text, /^(X509 |TRUSTED )?CERTIFICATE$/).map(certificateOf);
}

/** @throws KeyStoreError */
export function pemPrivateKey(text: string, password: Password): KeyObject {
  const [key, second] = blocks(text, /PRIVATE KEY$/);
  if (key === undefined) throw new KeyStoreError('it contains no private key');
  if (second !== undefined) throw new KeyStoreError('it contains several private keys, expected one');
  const isEncrypted = key.includes('ENCRYPTED');
  if (isEncrypted && password.text === null) throw new KeyStoreError(`its private key is encrypted: set ${password.setting}`);
  try {
    return createPrivateKey({ key, ...(isEncrypted && { passphrase: password.text ?? '' }) });
  } catch (error) {
    const { message } = error as Error;
    // One of 256 wrong passwords leaves a valid padding. Then it is the decoder that fails, as it does for a damaged key.
    throw new KeyStoreError(
      isEncrypted && /decrypt|decoder|asn1|interrupted|passphrase/i.test(message)
        ? `${password.setting} is not the password of the private key, or the key is damaged`
        : `its private key cannot be read: ${message}`,
      { cause: error },
    );
  }
}

/** The blocks with a matching label, in lines of 64 characters as OpenSSL needs them. */
function blocks(text: string, label: RegExp): string[] {
  return [...text.matchAll(/-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \1-----/gs)].flatMap(([block, name = '', body = '']) => {
    if (!label.test(name)) return [];
    // Old encrypted keys begin with headers, which need their lines.
    if (body.includes(':')) return [block];
    const lines = body.replaceAll(/\s/g, '').match(/.{1,64}/g) ?? [];
    return [`-----BEGIN ${name}-----\n${lines.join('\n')}\n-----END ${name}-----\n`];
  });
}
