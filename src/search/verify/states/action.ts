/**
 * The types of step in the model checker. `tick` advances time, `disk` is an fsync completion or a
 * write-back, and `break` is a connection timing out.
 */
export const actions = {
  deliver: 0,
  duplicate: 1,
  drop: 2,
  timeout: 3,
  crash: 4,
  restart: 5,
  tick: 6,
  disk: 7,
  break: 8,
} as const

/** Whether steps of this type act on a message in flight. */
export function isMessageStep(type: number): boolean {
  return type <= actions.drop
}

/** Whether steps of this type are faults, which an execution need not take. */
export function isFault(type: number): boolean {
  return (
    type === actions.duplicate ||
    type === actions.drop ||
    type === actions.crash ||
    type === actions.break
  )
}

/**
 * Whether steps of this type are identified by a timer id. Disk steps and breaks are pseudo-timers.
 */
export function isTimerStep(type: number): boolean {
  return type === actions.timeout || type >= actions.disk
}

/**
 * One step. `detail` is a message id for message steps, and a timer id for timeouts, disk steps and
 * breaks. A tick has `node` -1.
 */
export interface Action {
  type: number
  node: number
  detail: number
}

/** An action, and which of its outcomes is taken (see `draws.ts`). */
export interface Move extends Action {
  readonly outcome: number
}
