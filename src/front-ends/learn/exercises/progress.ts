export const progressFormat = 'lightcone-progress/1'

/** A student's progress, by exercise name. */
export interface Progress {
  readonly format: typeof progressFormat
  readonly done: readonly string[]
  /** Number of hints revealed per exercise. */
  readonly hints: Readonly<Record<string, number>>
}
