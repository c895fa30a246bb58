// Gives a worker thread the main thread's `process.argv`.

/** Returns the option `argv` of a worker, to which Node.js prepends the worker's own script. */
export function listThreadArguments(): string[] {
  return process.argv.slice(1)
}

/** Removes that script. Call it once, in the worker. */
export function adoptThreadArguments(): void {
  process.argv.splice(1, 1)
}
