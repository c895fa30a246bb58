// A module hook that lets Node import the TypeScript files of src, compiled as in the build.

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { TsconfigCache, transformSync } from 'rolldown/utils'

const sources = new URL('../src/', import.meta.url).href
const tsconfigCache = new TsconfigCache()

export function load(url, context, nextLoad) {
  if (!url.startsWith(sources) || !url.endsWith('.ts')) return nextLoad(url, context)
  const path = fileURLToPath(url)
  const text = readFileSync(path, 'utf8')
  const options = { target: 'node26', sourcemap: true }
  const { code, map, errors } = transformSync(path, text, options, tsconfigCache)
  if (errors.length > 0) throw errors[0]
  const sourceMap = JSON.stringify({ version: 3, sources: [url], mappings: map.mappings })
  const source = `${code}\n//# sourceMappingURL=data:application/json;base64,${btoa(sourceMap)}`
  return { format: 'module', source, shortCircuit: true }
}
