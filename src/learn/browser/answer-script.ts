import { transform } from 'sucrase'

/**
 * Compiles a student's answer to a script that sets the global `answer`, or `problem` if evaluating
 * it throws. The global `lightconeModules` holds the modules that it may import.
 * @throws Error if the source has a syntax error.
 */
export function compileAnswer(text: string): string {
  const { code } = transform(text, {
    transforms: ['typescript', 'imports'],
    disableESTransforms: true,
  })
  return [
    'globalThis.answer = {}',
    'globalThis.problem = null',
    `try { ((exports, require) => { ${code}`,
    '})(answer, (name) => {',
    '  const known = lightconeModules[name]',
    "  const problem = `': an answer imports 'lightcone', and nothing else.`",
    "  if (known === undefined) throw `It imports '` + name + problem",
    '  return known',
    '}) } catch (error) { problem = String(error) }',
  ].join('\n')
}

/** Formats a parser error: `Unexpected token (line 3, column 5)`. */
export function formatParseError(error: unknown): string {
  const { message } = error as Error
  return message
    .replace(/^.*?SyntaxError: /, '')
    .replace(/ ?\((\d+):(\d+)\)$/, ' (line $1, column $2)')
}
