import { readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { runInNewContext } from 'node:vm'
import { rolldown } from 'rolldown'
import type { Plugin } from 'vite'

const folder = fileURLToPath(new URL('../src/viewer/views/', import.meta.url))

/**
 * Builds the view of each protocol as a script of its own: a page carries those of its run's kinds
 * of node.
 */
export const views: Plugin = {
  name: 'lightcone-views',
  async generateBundle() {
    const files = readdirSync(folder).filter((file) => file.endsWith('-view.tsx'))
    const built = await Promise.all(
      files.sort().map(async (file) => {
        const code = await viewCode(file)
        const script = `(globalThis.lightconeViews??=[]).push((module,require)=>{${code}})`
        return { kinds: viewFrom(code, ofPage).kinds, script }
      }),
    )
    this.emitFile({ type: 'asset', fileName: 'views.json', source: JSON.stringify(built) })
  },
}

/** What a view may require, without what it does: only its kinds are asked for. */
function ofPage(name: string): object {
  if (name === 'preact/hooks' || name === 'preact/jsx-runtime') return {}
  throw new Error(`Expected views to import of Preact only preact/hooks and JSX, got ${name}.`)
}

/** The module of a view and all that it imports but Preact, which it requires. */
export async function viewCode(file: string): Promise<string> {
  const build = await rolldown({
    input: `${folder}${file}`,
    external: /^@?preact/,
    platform: 'browser',
  })
  const { output } = await build.generate({
    format: 'cjs',
    exports: 'default',
    minify: true,
    comments: false,
  })
  await build.close()
  return output[0].code
}

export function viewFrom(
  code: string,
  require: (name: string) => unknown,
): { readonly kinds: readonly string[] } {
  const module = { exports: { kinds: [] } }
  runInNewContext(code, { module, require })
  return module.exports
}
