/** Creates keys and certificates for TLS tests with openssl, in a temporary directory. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const hasOpenssl: boolean = spawnSync('openssl', ['version']).status === 0;

export interface CertificateOptions {
  /** Key and certificate of the issuer. Default: self-signed. */
  readonly issuer?: Certificate;
  /** Needs an issuer. */
  readonly isExpired?: boolean;
  /** Host names and addresses of a server. */
  readonly names?: readonly string[];
}

export interface Certificate {
  readonly key: string;
  readonly certificate: string;
  /** Key and certificates in one file. */
  readonly pem: string;
}

export class Certificates {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'certificates-'));

  remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  make(name: string, { issuer, isExpired = false, names = [] }: CertificateOptions = {}): Certificate {
    const files = { key: this.path(`${name}.key`), certificate: this.path(`${name}.crt`), pem: this.path(`${name}.pem`) };
    const extensions = this.#write(
      `${name}.ext`,
      names.length === 0
        ? `basicConstraints=CA:${issuer === undefined ? 'TRUE' : 'FALSE'}\n`
        : `basicConstraints=CA:FALSE\nsubjectAltName=${names.join(',')}\n`,
    );
    this.openssl(
      'req',
      '-new',
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:prime256v1',
      '-nodes',
      '-keyout',
      files.key,
      '-out',
      this.path(`${name}.csr`),
      '-subj',
      `/O=Millrace/CN=${name}`,
    );
    const signing = issuer === undefined ? ['-signkey', files.key] : ['-CA', issuer.certificate, '-CAkey', issuer.key, '-CAcreateserial'];
    const command = isExpired ? this.#signingInThePast(issuer!) : ['x509', '-req', ...signing, '-days', '2'];
    this.openssl(...command, '-in', this.path(`${name}.csr`), '-out', files.certificate, '-extfile', extensions);
    this.#write(`${name}.pem`, readFileSync(files.key, 'utf8') + readFileSync(files.certificate, 'utf8'));
    return files;
  }

  /** Writes key and certificate to a PKCS12 file. */
  pkcs12(name: string, { key, certificate }: Certificate, password: string): string {
    this.openssl('pkcs12', '-export', '-inkey', key, '-in', certificate, '-out', this.path(name), '-passout', `pass:${password}`);
    return this.path(name);
  }

  /** Writes a PEM file whose key is encrypted with a password. */
  encrypted(name: string, { key, certificate }: Certificate, password: string): string {
    this.openssl('pkcs8', '-topk8', '-in', key, '-out', this.path(`${name}.key`), '-passout', `pass:${password}`);
    return this.#write(name, readFileSync(this.path(`${name}.key`), 'utf8') + readFileSync(certificate, 'utf8'));
  }

  openssl(...args: readonly string[]): void {
    execFileSync('openssl', args, { stdio: 'pipe' });
  }

  /** Only `openssl ca` takes dates in all versions: newer ones of `x509` refuse a negative number of days. */
  #signingInThePast({ certificate, key }: Certificate): string[] {
    const files = `database=${this.#write('ca.index', '')}\nserial=${this.#write('ca.serial', '01')}\nnew_certs_dir=${this.directory}`;
    const config = this.#write(
      'ca.cnf',
      `[past]\n${files}\ndefault_md=sha256\npolicy=names\n[names]\norganizationName=supplied\ncommonName=supplied\n`,
    );
    const dates = ['-startdate', '200101000000Z', '-enddate', '200102000000Z'];
    return ['ca', '-batch', '-notext', '-config', config, '-name', 'past', '-cert', certificate, '-keyfile', key, ...dates];
  }

  #write(name: string, text: string): string {
    writeFileSync(this.path(name), text);
    return this.path(name);
  }
}
