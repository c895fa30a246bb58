// Shared with the build, which writes a CommonJS stand-in for each entry point. Jest loads these in
// its sandbox, and they fetch the real modules from outside it.

/** The export condition that selects the stand-ins. */
export const exportCondition = 'lightcone-jest'

/** The key, for `Symbol.for`, of the sandbox's global function that loads an entry point. */
export const loaderKey = 'lightcone.loadEntry'

export const missingPresetMessage =
  "lightcone cannot run inside Jest's sandbox. Add preset: 'lightcone' to Jest's configuration, or testEnvironment: 'lightcone/jest-environment' if it has another preset."
