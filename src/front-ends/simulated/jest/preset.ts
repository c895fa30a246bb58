import { libraryRequire } from '../../../platform/compiler/files.ts'

/** What `preset: 'lightcone'` adds to Jest's configuration. */
export default {
  testEnvironment: libraryRequire.resolve('lightcone/jest-environment'),
  // A test has hundreds of runs, and may start a database.
  testTimeout: 60_000,
}
