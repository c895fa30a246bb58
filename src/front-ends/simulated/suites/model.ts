import { conformanceErrorName, findings } from '../../../simulator/trace/violation-text.ts'

/** What a suite knows of one problem. It sees each request, acknowledgement and read of a run. */
export interface Model {
  /** Whether the item has been submitted. */
  has(item: string): boolean
  /** Each returns the function to call on acknowledgement. */
  submit(item: string): () => void
  remove?(item: string): () => void
  /**
   * Takes the submitted items that a read returned. The reads of one node do not overlap.
   * @throws a violation of safety
   */
  observe(node: string, items: readonly string[]): void
  restart?(node: string): void
  /** Returns the violation that the run has if it ends with these reads. */
  checkEnd(reads: ReadonlyMap<string, readonly string[]>): Error | null
}

/**
 * Without a stack, an error's first line identifies it, so shrinking keeps the property.
 * @param essence The part of `details` that is announced, and repeated after a long timeline.
 */
export function createViolation(property: string, details: string, essence = details): Error {
  const error = new Error(`'${property}' is violated.\n${details}`)
  findings.set(error, { property, text: essence })
  return Object.assign(error, { name: conformanceErrorName, stack: '' })
}
