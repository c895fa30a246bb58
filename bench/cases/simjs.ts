import { createRequire } from 'node:module'
import { nanosecondsPer } from '../stopwatch.ts'

interface Entity {
  send(message: string, delay: number, to: unknown): void
}

interface Simjs {
  readonly Sim: new () => {
    addEntity(entity: unknown, name: string, ...args: unknown[]): unknown
    simulate(until: number): void
  }
  readonly Entity: new (...args: unknown[]) => Entity
}

/** The npm package exports its API only on a browser's `window`. */
function loadSimjs(): Simjs {
  const browser = globalThis as unknown as { window?: { Sim?: Simjs } }
  browser.window ??= {}
  createRequire(`${process.cwd()}/`)('simjs')
  return browser.window.Sim!
}

/** Ping-pong of 50 pairs, written as in the simjs manual. */
export function pingPongInSimjs(): number {
  const { Sim, Entity } = loadSimjs()
  let hits = 0
  class Player extends Entity {
    start(partner?: Player): void {
      if (partner) this.send('ball', 1, partner)
    }
    onMessage(sender: unknown): void {
      hits++
      this.send('ball', 1, sender)
    }
  }
  return nanosecondsPer(() => {
    hits = 0
    const simulation = new Sim()
    for (let pair = 0; pair < 50; pair++) {
      const first = simulation.addEntity(Player, `first of ${pair}`)
      simulation.addEntity(Player, `second of ${pair}`, first)
    }
    simulation.simulate(4_000)
    return hits
  })
}
