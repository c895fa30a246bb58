// Tells the user's code that only reads a node's state from the code of the node's step.

/** Whether the running code is a condition of a test, or exposes the state of a program. */
export let isObserving = false

export function runAsObserver<Result>(body: () => Result): Result {
  const wasObserving = isObserving
  isObserving = true
  try {
    return body()
  } finally {
    isObserving = wasObserving
  }
}
