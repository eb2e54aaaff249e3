// The build copies the driver into the package: see scripts/copy-driver.mjs. Tests without a build use the development dependency.
const copy = `${__dirname}/dist/driver/dist/index.cjs`;
exports.DatabaseSync = require(require('node:fs').existsSync(copy) ? copy : '@photostructure/sqlite').DatabaseSync;
