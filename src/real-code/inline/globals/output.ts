// Captures what the nodes of a `simulated()` test print. A test body runs hundreds of times, so
// only the output of the run that is reported reaches the terminal.

import { format } from 'node:util'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { findUserFrames } from '../../../simulator/kernel/stack-frames.ts'
import { consoleMethods } from '../../../simulator/simulation/simulated-console.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { type VirtualFunction, wrapFunctions } from '../node/wrappers.ts'

/**
 * What precedes a frame: the joint between the lines of a string in a logged object, or between the
 * items of a list, or a line break, which JSON escapes.
 */
const separator = /\\n['"`] \+\n *['"`]|['"],\s*['"]|\n|\\+n/
const frameText = / +at (?:(?!\\n)[^\n"])*?(?::\d+:\d+\)?|\(<anonymous>\))/
const frameEnd = /$|\\+n|\\*['"`]|,$| [{}]/
/** `console.log` cuts a long string within an object, often in the middle of a frame. */
const cutFrame = /(?: +at [^\n]*| +a?t?)(?=['"`]\.\.\. \d+ more character)/
const framePattern = new RegExp(
  `(?:${separator.source})(${frameText.source}(?=${frameEnd.source})|${cutFrame.source})`,
  'gm',
)

/** The simulator is below each callback, and the run that is reported has very deep stack traces. */
export function omitInternalFrames(text: string): string {
  return text.replace(framePattern, (match, frame) =>
    findUserFrames(frame).length > 0 ? match : '',
  )
}

function capture({ run, instance, name, describer }: Incarnation, formatText: () => string): void {
  if (run.output === null) return
  const text = omitInternalFrames(formatText())
  // Not added to the run's event log, whose indexes must be the same in runs that discard their
  // output.
  run.output.push({ at: instance.environment.now, node: name, text })
  describer?.output.push(text)
}

const log: VirtualFunction = (node, args: unknown[]) => capture(node, () => format(...args))

/** A failure is reported, because the output of its run is probably discarded. */
const assert: VirtualFunction = (node, [isTrue, ...args]: unknown[]) => {
  if (isTrue) return
  capture(node, () => `Assertion failed: ${format(...args)}`)
  emitDiagnostic({
    code: 'hidden-failure',
    case: 'console-assert',
    subject: 'console.assert',
    message:
      'a console.assert failed, but it only prints, so its run went on unchecked. Use expect or node:assert.',
  })
}

const write: VirtualFunction = (node, [chunk, ...rest]: [string | Uint8Array, ...unknown[]]) => {
  capture(node, () => Buffer.from(chunk).toString().replace(/\n$/, ''))
  const callback = rest.at(-1)
  if (typeof callback === 'function') process.nextTick(callback)
  return true
}

export function wrapOutput(): void {
  wrapFunctions(console, 'console.', { ...fromKeys(consoleMethods, () => log), assert })
  wrapFunctions(process.stdout, 'process.stdout.', { write })
  wrapFunctions(process.stderr, 'process.stderr.', { write })
  // winston writes to the streams of `console`, which under a test runner are not the process's.
  for (const name of ['_stdout', '_stderr'])
    wrapFunctions(Reflect.get(console, name) ?? {}, `console.${name}.`, { write })
}
