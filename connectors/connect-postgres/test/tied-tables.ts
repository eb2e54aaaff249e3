/** Two tables whose rows depend on each other, and seeded changes that a copy can follow only once and in order. */
import type { Random } from '@millrace/platform';
import type { Client } from 'pg';

export const TIED_TABLES = `
  CREATE TABLE folders (id int PRIMARY KEY, parent int REFERENCES folders ON DELETE CASCADE ON UPDATE CASCADE, name int UNIQUE, body text NOT NULL);
  CREATE TABLE files (id int PRIMARY KEY, folder int NOT NULL REFERENCES folders ON DELETE CASCADE ON UPDATE CASCADE, name int, UNIQUE (folder, name));
  ALTER TABLE folders ALTER body SET STORAGE EXTERNAL`;

export const TIED_ROWS = 'SELECT id, parent, name, md5(body) FROM folders UNION ALL SELECT *, NULL FROM files ORDER BY 4, 1';

/** Keys and names are few, so that they are freed and taken again all the time. */
export async function changeTiedRows(client: Client, random: Random, count: number): Promise<void> {
  const any = (): number => random.below(40);
  const folder = (): string => `(SELECT id FROM folders WHERE id = ${any()})`;
  const addFolder = (): string => `INSERT INTO folders VALUES (${any()}, ${folder()}, ${any()}, repeat('${random.uuid()}', 120))`;
  const changes = [
    addFolder,
    addFolder,
    addFolder,
    () => `UPDATE folders SET name = ${any()} WHERE id = ${any()}`,
    () => `UPDATE folders SET parent = ${folder()} WHERE id = ${any()}`,
    () => `UPDATE folders SET id = ${any()} WHERE id = ${any()}`,
    () => `DELETE FROM folders WHERE id = ${any()}`,
    () => `INSERT INTO files VALUES (${any()}, ${any()}, ${random.below(3)})`,
    () => `UPDATE files SET folder = ${any()} WHERE id = ${any()}`,
  ];
  const attempts = Array.from(
    { length: count },
    () => `BEGIN ${changes[random.below(changes.length)]!()}; EXCEPTION WHEN integrity_constraint_violation THEN END;`,
  );
  while (attempts.length > 0) await client.query(`DO $$ BEGIN ${attempts.splice(0, 1 + random.below(30)).join(' ')} END $$`);
}
