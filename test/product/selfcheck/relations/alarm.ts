/** A relation that does not hold. */
export interface Alarm {
  /** What is wrong, in the same words for every input. */
  readonly name: string
  readonly detail?: unknown
}

export type Alarms = Generator<Alarm, void>

/** Relation 1: turns any error into an alarm. All generated input is valid. */
export function* catchErrors(stage: string, alarms: Alarms): Alarms {
  try {
    yield* alarms
  } catch (error) {
    yield { name: `${stage} throws`, detail: (error as Error).stack }
  }
}

/** @throws The error itself, unless it is how a front end reports a failed test. */
export function requireTestFailure(thrown: unknown): Error {
  const error = thrown as Error
  const isFailure = ['Error', 'AssertionError'].includes(error.name)
  if (!isFailure || error.message.includes('Internal error')) throw error
  return error
}
