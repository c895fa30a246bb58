// A sandbox has neither an inspector nor source maps. The compiler of an answer therefore writes the
// location of each function into it as a comment, and the answer runs as a script of its own, whose
// name marks its frames in stack traces.

import { parseFrames } from '../../../simulator/kernel/stack-frames.ts'

const answerFolder = 'answer/'

/** Returns the comment for a location such as `index.ts:12`. */
export function formatLocationComment(location: string): string {
  return `/*@${location.replace(/[^\w.:/-]/g, '_')}*/`
}

/** Returns the location of a student's function; `null` for any other. */
export function findAnswerLocation(handler: unknown): string | null {
  if (typeof handler !== 'function') return null
  return /\/\*@([\w./-]+:\d+)\*\//.exec(Function.prototype.toString.call(handler))?.[1] ?? null
}

/** Names the script of an answer. Its locations are then `file:line`. */
export function nameAnswerScript(script: string, file: string): string {
  return `${script}\n//# sourceURL=${answerFolder}${encodeURI(file)}\n`
}

/** Names the script of the engine or a judge like a file of lightcone, which is no user's code. */
export function nameGraderScript(script: string, name: 'engine' | 'judge'): string {
  return `${script}\n//# sourceURL=lightcone/dist/${name}.js\n`
}

/** Lists the distinct locations of the answer in a stack trace, innermost first. */
export function listAnswerLocations(stack: string | undefined): string[] {
  const frames = parseFrames(stack).filter(({ path }) => path.startsWith(answerFolder))
  return [...new Set(frames.map(({ location }) => location))]
}
