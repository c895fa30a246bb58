import { constants } from 'node:fs'

/** The values on Linux. They overlap no flag that Node has on Windows. */
const syncFlags = { O_SYNC: 0o4010000, O_DSYNC: 0o10000 }

/** `fs.constants` of programs. They run on simulated Linux, so Windows gets `syncFlags` too. */
export const fileConstants: typeof constants =
  constants.O_SYNC === undefined ? { ...constants, ...syncFlags } : constants
