import { equal } from '../../data/equal.ts'
import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'

interface Input {
  readonly f: string
}

/** Whether an output only repeats the input or one of its arguments, as in Jepsen's histories. */
function isEcho(input: Input, output: unknown): boolean {
  const { f: _, ...args } = input
  return equal(output, input) || Object.values(args).some((value) => equal(output, value))
}

/**
 * Reads the output of an operation that can be refused: whether it succeeded, or `null` if the
 * output does not say.
 * @throws UsageError for any other output, such as `{ ok: false }`, which could mean either.
 */
export function readSuccess(input: Input, output: unknown): boolean | null {
  if (typeof output === 'boolean') return output
  if (output === undefined || output === null || isEcho(input, output)) return null
  throw createOutputError(input, output, 'true, false or nothing')
}

/**
 * Checks the output of an update that the model always applies.
 * @throws UsageError for `false`, which may mean a refusal, or only that the key was new.
 */
export function checkUnconditionalOutput(input: Input, output: unknown): void {
  if (output !== false || isEcho(input, output)) return
  throw new UsageError(
    `Expected ${formatValue(input)} not to return false, because the model counts it as applied. Record a refused update as failed (ctx.fail), and an applied one without an output.`,
    { code: 'invalid-value' },
  )
}

export function createOutputError(input: Input, output: unknown, expected: string): UsageError {
  return new UsageError(
    `Expected the output of ${formatValue(input)} to be ${expected}, got ${formatValue(output)}. Record only the result, as in ctx.complete(operation, reply.result).`,
    { code: 'invalid-value' },
  )
}
