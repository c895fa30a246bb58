import { dirname } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type InputOptions, type OutputChunk, type OutputOptions, rolldown } from 'rolldown'
import { formatLicenceNotices } from './licence-notices.ts'

/** The input is a file (`input`) or the source of a module that exists only in memory. */
interface BundleOptions extends InputOptions {
  readonly source?: string
}

const entry = '\0entry'

/**
 * Bundles a module with its imports. Warnings are dropped, unless `onLog` handles them. A
 * bundle for browsers may be published, so it ends with the licence notices of its packages.
 * @throws BuildError if bundling fails.
 */
export async function bundle(
  { source, plugins, ...input }: BundleOptions,
  output: OutputOptions,
): Promise<OutputChunk> {
  const build = await rolldown({
    input: entry,
    onLog: () => {},
    ...input,
    plugins: [
      source !== undefined && {
        name: 'entry',
        resolveId: (id) => (id === entry ? id : null),
        load: (id) => (id === entry ? source : null),
      },
      plugins,
    ],
  })
  try {
    const notices: OutputOptions = { postFooter: (chunk) => formatLicenceNotices(chunk.moduleIds) }
    const options = input.platform === 'browser' ? { ...output, ...notices } : output
    return (await build.generate(options)).output[0]
  } finally {
    await build.close()
  }
}

/**
 * Bundles a user's file and its imports, except lightcone and Node.js built-ins, into one module.
 * @throws BuildError if bundling fails.
 */
export async function bundleUserCode(
  path: string,
  { plugins, minify = false }: Pick<InputOptions, 'plugins'> & Pick<OutputOptions, 'minify'>,
): Promise<string> {
  const external = [/^lightcone(\/|$)/, /^node:/]
  const input = { input: path, platform: 'node', external, plugins } as const
  return (await bundle(input, { format: 'es', minify })).code
}

/** Returns a module's code with its own location, which `import.meta` would lose in a bundle. */
export function inlineImportMeta(code: string, path: string): string {
  return code
    .replaceAll('import.meta.url', JSON.stringify(`${pathToFileURL(path)}`))
    .replaceAll('import.meta.dirname', JSON.stringify(dirname(path)))
}
