/** The user has not asked for an experimental or deprecated interface, and so gets no warning. */
export function withoutWarnings<Result>(use: () => Result): Result {
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    return use()
  } finally {
    process.emitWarning = emitWarning
  }
}
