// `speed.ts` bundles the cases into a project that has one build of lightcone installed. They use
// only that package, so the same cases measure this checkout and a release.

import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const project = fileURLToPath(new URL('.', import.meta.url))
export const installed = join(project, 'node_modules/lightcone')
export const commandLine = join(installed, 'dist/cli/main.js')
