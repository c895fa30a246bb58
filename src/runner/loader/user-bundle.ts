import { type InputOptions, type OutputOptions, rolldown } from 'rolldown'

/**
 * A user's file with all of the user's own that it imports, as one module.
 * @throws Error when the code cannot be packed.
 */
export async function packedOwnCode(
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
