import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generateHistory } from '../cases/histories.ts'
import {
  type Build,
  buildFolder,
  inLightcone,
  inPorcupine,
  inRust,
  inSpin,
  inTlc,
} from './programs.ts'

/** One workload, implemented for lightcone and for its peers. */
export interface Comparison {
  readonly title: string
  /** The arguments of all programs. */
  readonly getArgs: () => readonly (string | number)[]
  /** The amount of work that each program must report. */
  readonly count: number
  readonly ours: Build
  readonly peers: Readonly<Record<string, Build>>
}

const formatCount = (count: number) => count.toLocaleString('en')

const pingPong: Comparison = {
  title: 'Ping-pong of 10 nodes, 2,000,000 messages',
  getArgs: () => [5, 200_000],
  count: 2_000_000,
  ours: inLightcone('ping-pong'),
  peers: { madsim: inRust('madsim-ping-pong'), turmoil: inRust('turmoil-ping-pong') },
}

function elections(seeds: number): Comparison {
  return {
    title: `Elections and heartbeats, ${formatCount(seeds)} seeds of 2,000 events`,
    getArgs: () => [seeds, 2_000],
    count: seeds * 2_000,
    ours: inLightcone('election'),
    peers: { madsim: inRust('madsim-election') },
  }
}

function commit(managers: number, states: number): Comparison {
  return {
    title: `Two-phase commit, ${formatCount(states)} states`,
    getArgs: () => [managers],
    count: states,
    ours: inLightcone('commit'),
    peers: { Stateright: inRust('stateright-commit'), Spin: inSpin, TLC: inTlc },
  }
}

function registers(keys: number): Comparison {
  return {
    title: `Linearizability, 200 times 10,000 operations of 5 clients on ${keys === 1 ? 'one key' : `${keys} keys`}`,
    getArgs() {
      const file = join(buildFolder, 'history.json')
      writeFileSync(
        file,
        JSON.stringify(
          generateHistory({ kind: 'register', operations: 10_000, clients: 5, keys }, 1),
        ),
      )
      return [file, 200]
    },
    count: 2_000_000,
    ours: inLightcone('registers'),
    peers: { Porcupine: inPorcupine },
  }
}

export const comparisons = [
  pingPong,
  elections(100),
  elections(3_000),
  commit(7, 296_448),
  commit(8, 1_745_408),
  registers(1),
  registers(100),
]
