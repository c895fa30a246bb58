// The parts that the episodes of rough runs share.
//
// Damage to one server shows only if the cluster depends on that server. So most scripts end with a
// handover: the damaged server is left with a follower that lacks the latest write, and with no
// other. Under the usual election rules it then leads, and its copy is read.

import { without } from '../../../../protocols/problems/node-lists.ts'
import type { Random } from '../../../../simulator/kernel/random.ts'
import {
  all,
  cut,
  first,
  followers,
  heal,
  leader,
  poll,
  second,
  wait,
  write,
} from './step-builders.ts'
import type { Role, Step } from './steps.ts'

export type Stop = 'kill' | 'crash'

/** Shrinking removes whole steps, so many updates are divided into several. */
const updatesPerStep = 8

export const majority = [...leader, ...first]

export const listOthers = (role: Role): Role[] => without(all, role) as Role[]
export const isolate = (role: Role): Step => cut([role], listOthers(role))
export const restart = (nodes: readonly Role[]): Step => ({ type: 'restart', nodes })
export const readBack = (to: readonly Role[]): Step => ({ type: 'read-back', to })
export const drawSeed = (random: Random): number => random.int(1, 999_999)

export function stop(type: Stop, nodes: readonly Role[]): Step {
  return { type, nodes, ...(type === 'crash' && { losesUnsynced: true }) }
}

export function update(random: Random, to: readonly Role[], total: number): Step[] {
  return Array.from({ length: Math.ceil(total / updatesPerStep) }, (_, index) => ({
    type: 'update',
    to,
    count: Math.min(updatesPerStep, total - index * updatesPerStep),
    seed: drawSeed(random),
  }))
}

/** Joins scripts with the step that ends all faults. */
export function repeat(random: Random, length: number, draw: (index: number) => Step[]): Step[] {
  return Array.from({ length }, (_, index): Step[] => [
    ...(index > 0 ? [{ type: 'settle', rotation: random.int(0, 1) } as const] : []),
    ...draw(index),
  ]).flat()
}

/** Makes the cluster depend on the server that had this role, whichever leads by now. */
export function handOver(role: Role): Step[] {
  return [
    { type: 'settle', rotation: 0, second: role },
    // A new leader would revive a catch-up that is stuck.
    { type: 'exclude', role: 'first' },
    heal,
    cut(leader, first),
    write('leader'),
    cut(leader, second),
    poll(followers, 'put'),
    readBack([...second, ...first]),
  ]
}

/** The second follower misses updates. */
export function leaveBehind(random: Random, how: Stop | 'partition', count: number): Step[] {
  return [
    how === 'partition' ? isolate('second') : stop(how, second),
    ...update(random, majority, count),
    // Many stores compact their logs on a timer.
    wait(random.pick([0.4, 1])),
  ]
}
