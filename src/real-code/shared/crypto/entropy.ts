// Programs and inline nodes share the code for keys and signatures. They differ in where its random
// bytes come from, and in how they refuse an operation.

export interface EntropySource {
  /** Returns bytes that follow from the run's seed. */
  draw(size: number): Buffer
  /** Ends the run, because an operation cannot follow the seed. */
  refuse(feature: string, advice: string): never
}

/** The source of the running code. */
export let entropy: EntropySource

export function setDefaultEntropy(source: EntropySource): void {
  entropy = source
}

export function withEntropy<Result>(source: EntropySource, work: () => Result): Result {
  const outer = entropy
  entropy = source
  try {
    return work()
  } finally {
    entropy = outer
  }
}
