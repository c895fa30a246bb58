/** Whether it is what `context.skip()` of vitest, or `this.skip()` of mocha, throws to end a test. */
export function isSkipSignal(thrown: unknown): boolean {
  const { code, message } = Object(thrown)
  return code === 'VITEST_PENDING' || message === 'sync skip; aborting execution'
}
