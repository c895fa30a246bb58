/** What one step does. */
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

/** Whether steps of a type are about a message under way. */
export function isOfMessage(type: number): boolean {
  return type <= actions.drop
}

/** Whether steps of a type are told apart by a timer, or by what a search keeps as one. */
export function isOfTimer(type: number): boolean {
  return type === actions.timeout || type >= actions.disk
}

/** One step: of messages `detail` is the envelope, of timeouts, disks and breaks the timer; a tick is of all nodes, and `node` -1. */
export interface Action {
  type: number
  node: number
  detail: number
}

/** Who knows of steps that need not be taken from the state being expanded. */
export interface Asleep {
  has(type: number, node: number, detail: number): boolean
}
