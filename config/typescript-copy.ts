import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { minifySync, type Plugin } from 'vite'

const require = createRequire(import.meta.url)
const readTypeScriptFile = (file: string) =>
  readFileSync(require.resolve(`typescript-6/${file}`), 'utf8')

/**
 * Copies a minified TypeScript compiler and its licences into the package, where src/platform/compiler loads
 * it.
 */
export const typeScriptCopy: Plugin = {
  name: 'typescript-copy',
  generateBundle() {
    const name = `typescript-${JSON.parse(readTypeScriptFile('package.json')).version}.cjs`
    if (!readFileSync('src/platform/compiler/typescript.ts', 'utf8').includes(name))
      this.error(`src/platform/compiler/typescript.ts must name the installed version, ${name}.`)
    this.emitFile({ type: 'asset', fileName: `typescript/${name}`, source: minifyCached(name) })
    for (const notice of ['LICENSE.txt', 'ThirdPartyNoticeText.txt'])
      this.emitFile({
        type: 'asset',
        fileName: `typescript/${notice}`,
        source: readTypeScriptFile(notice),
      })
  },
}

/** Minifying takes seconds, so the result is cached for later builds. */
function minifyCached(name: string): string {
  const cacheFolder = 'node_modules/.cache/typescript-copy'
  const cachePath = `${cacheFolder}/${name}`
  if (!existsSync(cachePath)) {
    const source = readTypeScriptFile('lib/typescript.js')
    const { code, errors } = minifySync(name, source, { compress: false })
    if (errors.length > 0) throw new Error(errors[0]!.message)
    const licence = source.slice(0, source.indexOf('*/') + 2)
    mkdirSync(cacheFolder, { recursive: true })
    writeFileSync(`${cachePath}.${process.pid}`, `${licence}\n// Minified for lightcone.\n${code}`)
    renameSync(`${cachePath}.${process.pid}`, cachePath)
  }
  return readFileSync(cachePath, 'utf8')
}
