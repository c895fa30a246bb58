import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { minifySync, type Plugin } from 'vite'

const require = createRequire(import.meta.url)
const read = (file: string) => readFileSync(require.resolve(`typescript-6/${file}`), 'utf8')

/**
 * Puts a minified TypeScript and its licences into the package, where src/compiler looks for it.
 */
export const typeScriptCopy: Plugin = {
  name: 'typescript-copy',
  generateBundle() {
    const name = `typescript-${JSON.parse(read('package.json')).version}.cjs`
    if (!readFileSync('src/compiler/typescript.ts', 'utf8').includes(name))
      this.error(`src/compiler/typescript.ts must name the installed version, ${name}.`)
    this.emitFile({ type: 'asset', fileName: `typescript/${name}`, source: minifyOnce(name) })
    for (const notice of ['LICENSE.txt', 'ThirdPartyNoticeText.txt'])
      this.emitFile({ type: 'asset', fileName: `typescript/${notice}`, source: read(notice) })
  },
}

/** Minifying takes seconds, so the result is kept for later builds. */
function minifyOnce(name: string): string {
  const folder = 'node_modules/.cache/typescript-copy'
  const kept = `${folder}/${name}`
  if (!existsSync(kept)) {
    const source = read('lib/typescript.js')
    const { code, errors } = minifySync(name, source, { compress: false })
    if (errors.length > 0) throw new Error(errors[0]!.message)
    const licence = source.slice(0, source.indexOf('*/') + 2)
    mkdirSync(folder, { recursive: true })
    writeFileSync(`${kept}.${process.pid}`, `${licence}\n// Minified for lightcone.\n${code}`)
    renameSync(`${kept}.${process.pid}`, kept)
  }
  return readFileSync(kept, 'utf8')
}
