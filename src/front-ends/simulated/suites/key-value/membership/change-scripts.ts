// The parts that the episodes on membership share.

import type { Tolerance } from '../../../../../protocols/conformance/fault-profiles.ts'
import type { Random } from '../../../../../simulator/kernel/random.ts'
import { drawSeed, restart, stop } from '../rough-scripts.ts'
import { all, cut, drawStop, put, slow } from '../step-builders.ts'
import type { BeginStep, Leaver, Role, Step } from '../steps.ts'

export const changed: readonly Role[] = ['changed']
export const unchanged: readonly Role[] = ['unchanged']
export const minority: readonly Role[] = ['minority']
export const rest: readonly Role[] = ['rest']
export const everyone = [...all, ...changed]

/** Enough keys that each server owns some. */
export const keyCount = 16

/** Shrinking removes whole steps. */
const keysPerStep = 4

export const start: BeginStep = { type: 'start-server' }
export const startOn = (side: 'minority' | 'rest'): BeginStep => ({ ...start, side })
export const leave = (node: Leaver): BeginStep => ({ type: 'select-leaver', node })
export const overlap = (step: BeginStep): Step => ({ ...step, overlaps: true })
export const request = (to: readonly Role[] = all): Step => ({ type: 'request-change', to })
export const awaitChange = (lasts: number): Step => ({ type: 'await-change', lasts })
export const complete: Step = { type: 'complete-changes' }
export const settle: Step = { type: 'settle', rotation: 0 }
export const findLeader: Step = { type: 'find-leader' }
export const divide = (...preferred: Role[]): Step => ({ type: 'divide', preferred })
export const cutOff = (roles: readonly Role[]): Step => cut(roles, everyone)
export const readAll = (to: readonly Role[]): Step => ({ type: 'read-all', to })
export const putMany = (to: readonly Role[], length: number): Step[] =>
  Array.from({ length }, () => put(to))

export function fill(count = keyCount): Step[] {
  return Array.from({ length: count / keysPerStep }, () => ({
    type: 'fill',
    to: all,
    count: keysPerStep,
  }))
}

/** Sends requests until no change is open. */
export function work(random: Random, to: readonly Role[], lasts: number): Step {
  return { type: 'await-change', lasts, load: { to, seed: drawSeed(random) } }
}

/** On slow links, many requests fall into a change. */
export function changeUnderLoad(random: Random, begin: BeginStep): Step[] {
  return [
    begin,
    slow,
    request(),
    work(random, everyone, 2),
    { type: 'complete-changes', load: { to: everyone, seed: drawSeed(random) } },
  ]
}

export function mayStopAny({ crashes, majorityCrashes }: Tolerance): boolean {
  return crashes === true && majorityCrashes !== false
}

export function restartAll(random: Random, tolerates: Tolerance): Step[] {
  if (!mayStopAny(tolerates)) return []
  return [stop(drawStop(random, tolerates), everyone), restart(everyone)]
}

/** Adds so many servers without faults. */
export function grow(length: number): Step[] {
  return Array.from({ length }, () => [start, request(), complete, settle]).flat()
}
