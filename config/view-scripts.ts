import { readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { runInNewContext } from 'node:vm'
import type { Plugin } from 'vite'
import { bundle } from '../src/platform/runner/loader/bundle.ts'

const viewsFolder = fileURLToPath(new URL('../src/front-ends/viewer/views/', import.meta.url))

/**
 * Builds each protocol's view as a separate script, so that an HTML report embeds only the views
 * for its run's node kinds.
 */
export const viewScripts: Plugin = {
  name: 'lightcone-views',
  async generateBundle() {
    const files = readdirSync(viewsFolder).filter((file) => file.endsWith('-view.tsx'))
    const built = await Promise.all(
      files.sort().map(async (file) => {
        const code = await bundleView(file)
        const script = `(globalThis.lightconeViews??=[]).push((module,require)=>{${code}})`
        return { kinds: evaluateView(code, requireStub).kinds, script }
      }),
    )
    this.emitFile({ type: 'asset', fileName: 'views.json', source: JSON.stringify(built) })
  },
}

/**
 * A `require` that returns empty stubs for the allowed imports. This suffices to read a view's
 * `kinds`.
 */
function requireStub(name: string): object {
  if (name === 'preact/hooks' || name === 'preact/jsx-runtime') return {}
  throw new Error(`Expected views to import of Preact only preact/hooks and JSX, got ${name}.`)
}

/** Bundles a view and its imports as a CommonJS module, leaving Preact external. */
export async function bundleView(file: string): Promise<string> {
  const { code } = await bundle(
    { input: `${viewsFolder}${file}`, external: /^@?preact/, platform: 'browser' },
    { format: 'cjs', exports: 'default', minify: true, comments: false },
  )
  return code
}

/** Evaluates a bundled view in a new VM context and returns its exports. */
export function evaluateView(
  code: string,
  require: (name: string) => unknown,
): { readonly kinds: readonly string[] } {
  const module = { exports: { kinds: [] } }
  runInNewContext(code, { module, require })
  return module.exports
}
