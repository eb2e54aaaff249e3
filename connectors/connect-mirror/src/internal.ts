/** What only Millrace's own packages need. Any release may change it. */
export { startMirrorMaker, type RunningMirrorMaker } from './mirror-maker.js';
