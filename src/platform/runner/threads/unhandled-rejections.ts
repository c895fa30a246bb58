import { setImmediate } from 'node:timers/promises'
import { createRejectionError } from '../../../simulator/kernel/errors.ts'

/**
 * Returns the result of a worker's task once its promises have settled.
 * @throws UsageError if one of them was rejected and not handled.
 */
export async function failOnUnhandledRejection<Result>(
  work: () => Promise<Result>,
): Promise<Result> {
  const reasons: unknown[] = []
  const listener = (reason: unknown) => reasons.push(reason)
  process.on('unhandledRejection', listener)
  const result = await work().finally(async () => {
    await setImmediate()
    process.off('unhandledRejection', listener)
  })
  if (reasons.length > 0) throw createRejectionError(reasons[0])
  return result
}
