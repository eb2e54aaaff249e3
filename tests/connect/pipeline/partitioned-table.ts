/** A partitioned table loses the rows of a partition, or gets those of another table. The log has no rows for either. */
import type { Application, Column } from './application.js';

export function usePartitionedTable(app: Application): void {
  const id: Column = { name: 'id', type: 'int', isRequired: true, role: 'serial' };
  const isMysql = app.dialect === 'mysql';
  const partitions = 'PARTITION low VALUES LESS THAN (5000), PARTITION high VALUES LESS THAN MAXVALUE';
  const table = app.createTable([id], [id], 0, isMysql ? `PARTITION BY RANGE (id) (${partitions})` : 'PARTITION BY RANGE (id)');
  const { name } = table;
  const high = app.newName('hidden');
  const bounds = 'FOR VALUES FROM (5000) TO (MAXVALUE)';
  if (!isMysql) app.run(`CREATE TABLE ${app.newName('hidden')} PARTITION OF ${name} DEFAULT`);
  if (!isMysql) app.run(`CREATE TABLE ${high} PARTITION OF ${name} ${bounds}`);
  app.awaitPublication(name);
  app.run(`INSERT INTO ${name} VALUES (1), (5001), (5002)`);
  app.compareAsIs([table]);
  app.disturb();
  const removals = isMysql
    ? [`ALTER TABLE ${name} DROP PARTITION high`, `ALTER TABLE ${name} TRUNCATE PARTITION high`]
    : [`DROP TABLE ${high}`, `TRUNCATE ${high}; DROP TABLE ${high}`, `ALTER TABLE ${name} DETACH PARTITION ${high}`];
  app.run(app.pick(removals));
  app.compareAsIs([table]);
  app.disturb();
  const filled = app.newName('hidden');
  app.run(`CREATE TABLE ${filled} (id int PRIMARY KEY)`);
  app.run(`INSERT INTO ${filled} VALUES (${isMysql ? 1 : 6001}), (${isMysql ? 2 : 6002})`);
  app.alter(table, isMysql ? `EXCHANGE PARTITION low WITH TABLE ${filled}` : `ATTACH PARTITION ${filled} ${bounds}`);
  app.compareAsIs([table]);
}
