import { type InputOptions, type OutputOptions, rolldown } from 'rolldown'

/**
 * Bundles a user's file and its imports, except lightcone and Node.js built-ins, into one module.
 * @throws Error if bundling fails.
 */
export async function bundleUserCode(
  path: string,
  { plugins, minify = false }: Pick<InputOptions, 'plugins'> & Pick<OutputOptions, 'minify'>,
): Promise<string> {
  const build = await rolldown({
    input: path,
    platform: 'node',
    external: [/^lightcone(\/|$)/, /^node:/],
    onLog: () => undefined,
    plugins,
  })
  try {
    const { output } = await build.generate({ format: 'es', minify })
    return output[0].code
  } finally {
    await build.close()
  }
}
