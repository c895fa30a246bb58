// Shared by the scenarios whose users send requests at fixed times. A user reports each response or
// event, and the script lists all of them in advance. A result that is missing, additional, wrong,
// early or late is a violation. All times are in ms.

import { type Context, ms, type Property, traceProperty } from 'lightcone'

/** The earliest and the latest time at which a result may occur. */
export type Interval = readonly [from: number, to: number]

export interface Expectation {
  /** Names a step or a stream of events. The results of one subject must occur in listed order. */
  readonly subject: string
  readonly value: unknown
  readonly due: Interval
}

type Result = { readonly type: 'result'; readonly subject: string; readonly value: unknown }

export function reportResult(ctx: Pick<Context, 'output'>, subject: string, value: unknown): void {
  ctx.output({ type: 'result', subject, value })
}

/** Sets a timer for each step whose time has not passed. The timer's key is the step's index. */
export function scheduleSteps<Timer extends string, Step>(
  ctx: Pick<Context<never, object, Timer>, 'now' | 'after'>,
  timer: Timer,
  steps: readonly Step[],
  getTime: (step: Step) => number | undefined,
): void {
  for (const [index, time] of steps.map(getTime).entries())
    if (time !== undefined && ms(time) >= ctx.now) ctx.after(ms(time) - ctx.now, timer, `${index}`)
}

const format = (value: unknown) =>
  JSON.stringify(value, (_key, field) =>
    field instanceof RegExp || typeof field === 'string' ? String(field).slice(0, 80) : field,
  )

const describe = (expected: Expectation | undefined) =>
  expected ? `${format(expected.value)} from ${expected.due.join(' to ')} ms` : 'nothing'

const hasSameJson = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b)

/** Returns the properties that compare the reported results with the expected ones. */
export function expectResults(expected: readonly Expectation[], matches = hasSameJson): Property[] {
  function takeNext(pending: Expectation[], subject: string): Expectation | undefined {
    const index = pending.findIndex((expectation) => expectation.subject === subject)
    return index < 0 ? undefined : pending.splice(index, 1)[0]
  }
  return [
    traceProperty<Expectation[], Result>('results match the script', {
      memory: () => [...expected],
      onOutput(pending, { at, value: { type, subject, value } }) {
        if (type !== 'result') return null
        const next = takeNext(pending, subject)
        return (
          (next && matches(next.value, value) && ms(next.due[0]) <= at && at <= ms(next.due[1])) ||
          `${subject}: expected ${describe(next)}, got ${format(value)} at ${at / ms(1)} ms`
        )
      },
    }),
    traceProperty<Expectation[], Result>('every expected result occurs', {
      memory: () => [...expected],
      onOutput(pending, { value: { subject } }) {
        takeNext(pending, subject)
        return null
      },
      atEnd: ([missing]) =>
        !missing || `${missing.subject}: expected ${describe(missing)}, got nothing`,
      liveness: true,
    }),
  ]
}
