/**
 * Runs `steps/main.js`. It uses internal modules, while its models import `lightcone`, so both are
 * bundled from the source into one copy of the engine.
 */
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build } from 'rolldown'

const file = resolve('node_modules/.cache/bench-steps.mjs')

function resolveId(id: string): string | null {
  const [name, entry] = id.split('/')
  if (name !== 'lightcone') return null
  return resolve(entry === undefined ? 'src/lightcone.ts' : `src/entries/${entry}.ts`)
}

/** Some modules locate files relative to themselves, which the bundle would change. */
function preserveModuleUrl(code: string, path: string): string {
  return code.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href))
}

await build({
  input: 'bench/steps/main.js',
  platform: 'node',
  external: [/^rolldown/],
  plugins: [{ name: 'source', resolveId, transform: preserveModuleUrl }],
  output: { file },
})
await import(pathToFileURL(file).href)
