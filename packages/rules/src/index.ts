/** The form of a finding, as `millrace doctor --json` prints it. The rules themselves are not a public interface. */
export type { CheckName, ReportedFinding } from './finding.js';
