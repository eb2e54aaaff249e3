/** Finds the ACLs that brokers accept, but that hardly match anything. Such an ACL may be meant, so the form only warns. */
import type { AclRow } from './api.js';

export function aclDoubts({ principal, resourceType, resourceName, patternType }: AclRow): string[] {
  const doubts: string[] = [];
  if (/^user:/i.test(principal) && !principal.startsWith('User:'))
    doubts.push('The letter case counts: brokers write the type of a principal as User.');
  if (resourceName.includes('*') && !(resourceName === '*' && patternType === 'literal')) {
    const prefix = resourceName.split('*')[0]!;
    const remedy = prefix === '' ? 'For all names, choose “exactly” and enter *.' : `Choose “all that begin with” and enter ${prefix}.`;
    doubts.push(`Here * is an ordinary character. ${remedy}`);
  } else if (resourceName.includes(',') && resourceType !== 'user')
    doubts.push('A comma does not separate names. Add the ACLs for each name.');
  else if (resourceType === 'topic' && /[^\w.*-]/.test(resourceName))
    doubts.push('No topic has such a name: it can have only ASCII letters, digits, dots, underscores and hyphens.');
  return doubts;
}
