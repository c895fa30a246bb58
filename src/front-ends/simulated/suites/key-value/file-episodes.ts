// The episodes of rough runs that stop a server at each kind of change to its files (see
// `interruptions.ts`). Each keeps to kills or to power losses: a kill leaves unsynced data, which a
// restart may trust until the next power loss.

import type { Random } from '../../../../simulator/kernel/random.ts'
import {
  drawSeed,
  handOver,
  isolate,
  leaveBehind,
  listOthers,
  majority,
  readBack,
  repeat,
  restart,
  type Stop,
  stop,
  update,
} from './rough-scripts.ts'
import { type Episode, heal, poll, second } from './step-builders.ts'
import type { InterruptStep, Role, Step } from './steps.ts'

type Aim = Pick<InterruptStep, 'node' | 'by' | 'skips'>

/** How many kinds of change an episode tries at most. */
const kindsMax = { writes: 12, catchUp: 10, recovery: 6, tears: 4 }

/** A kill tries so many kinds both at the leader and at a follower, and the others at either. */
const kindsOfBothRoles = 4

const countTo = (length: number) => Array.from({ length }, (_, index) => index)

/**
 * Lists the `skips` of an episode. A power loss takes every other kind: it differs from a kill only
 * while something is unsynced, which then usually lasts for several changes.
 */
function drawSkips(random: Random, by: Stop, kindCount: number): number[] {
  const parity = random.int(0, 1)
  return countTo(kindCount).filter((skips) => by === 'kill' || skips % 2 === parity)
}

function interrupt(random: Random, aim: Aim, count: number, lasts: number): Step {
  return { type: 'interrupt', ...aim, to: majority, count, lasts, seed: drawSeed(random) }
}

const interruptWrites = (random: Random, aim: Aim) => interrupt(random, aim, 40, 4)

/**
 * The leader and the first follower hold the latest writes alone, and take turns as the victim.
 * `draw` stops it and cuts the other off, so that nobody can repair what the victim has lost.
 */
function dependOnVictims(
  random: Random,
  length: number,
  draw: (index: number, victim: Role, cutOffWitness: Step[]) => Step[],
): Step[] {
  const roles = random.shuffle(majority)
  return repeat(random, length, (index) => {
    const [victim, witness] = [roles[index % 2]!, roles[1 - (index % 2)]!]
    return [
      isolate('second'),
      ...update(random, majority, 2),
      ...draw(index, victim, [heal, isolate(witness)]),
      restart([victim]),
      poll(listOthers(witness), 'put'),
      readBack([victim, 'second']),
    ]
  })
}

function stopInWrites(random: Random, by: Stop): Step[] {
  const turns = drawSkips(random, by, kindsMax.writes).flatMap((skips) =>
    by === 'kill' && skips < kindsOfBothRoles ? [skips, skips] : skips,
  )
  return dependOnVictims(random, turns.length, (index, node, cutOffWitness) => [
    interruptWrites(random, { node, by, skips: turns[index]! }),
    ...cutOffWitness,
  ])
}

function stopInRecovery(random: Random, by: Stop): Step[] {
  return dependOnVictims(random, kindsMax.recovery, (skips, node, cutOffWitness) => [
    // A torn write gives the recovery something to repair.
    ...(by === 'crash' ? [interruptWrites(random, { node, by: 'tear', skips: 0 })] : []),
    stop(by, [node]),
    ...cutOffWitness,
    interrupt(random, { node, by, skips }, 0, 1),
  ])
}

function stopInCatchUp(random: Random, by: Stop): Step[] {
  const turns = drawSkips(random, by, kindsMax.catchUp)
  return repeat(random, turns.length, (index) => [
    ...leaveBehind(random, by, random.pick([10, 20])),
    restart(second),
    // Some stores repair a follower only when they next write to it.
    interrupt(random, { node: 'second', by, skips: turns[index]! }, 1, 4),
    ...handOver('second'),
  ])
}

function tearWrites(random: Random): Step[] {
  return dependOnVictims(random, 2 * kindsMax.tears, (index, node, cutOffWitness) => [
    interruptWrites(random, { node, by: 'tear', skips: index >> 1 }),
    // What is appended to a torn record may be lost at the next restart.
    ...(index % 2 === 0 ? [restart([node]), poll(majority, 'put'), stop('crash', [node])] : []),
    ...cutOffWitness,
  ])
}

function createEpisode(by: Stop, draw: (random: Random, by: Stop) => Step[]): Episode {
  return {
    needs: by === 'kill' ? ['crashes'] : ['crashes', 'powerLoss'],
    needsFiles: true,
    draw: (random) => draw(random, by),
  }
}

export const fileEpisodes = {
  'torn-writes': createEpisode('crash', tearWrites),
  'kills-in-catch-up': createEpisode('kill', stopInCatchUp),
  'power-loss-in-writes': createEpisode('crash', stopInWrites),
  'kills-in-writes': createEpisode('kill', stopInWrites),
  'power-loss-in-catch-up': createEpisode('crash', stopInCatchUp),
  'kills-in-recovery': createEpisode('kill', stopInRecovery),
  'power-loss-in-recovery': createEpisode('crash', stopInRecovery),
}
