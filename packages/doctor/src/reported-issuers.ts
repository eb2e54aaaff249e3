/** Adds the CAs that the nodes report to the certificates that their handshakes have shown. */
import type { LoginReport } from '@millrace/config';
import type { CertificateFacts } from '@millrace/rules';

export function withReportedIssuers(presented: readonly CertificateFacts[], reports: readonly LoginReport[]): CertificateFacts[] {
  const certificates = presented.map((certificate) => ({ ...certificate, listeners: [...certificate.listeners] }));
  for (const { nodeId, issuers = [] } of reports) {
    for (const { listener, subject, fromMs, untilMs, fingerprint } of issuers) {
      const place = { nodeId, name: listener };
      const known = certificates.find((certificate) => certificate.fingerprint === fingerprint);
      if (known !== undefined) known.listeners.push(place);
      else certificates.push({ name: subject, fingerprint, validFromMs: fromMs, validToMs: untilMs, isIssuer: true, listeners: [place] });
    }
  }
  return certificates;
}
