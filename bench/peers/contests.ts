import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generateHistory } from '../cases/histories.ts'
import {
  type Build,
  buildFolder,
  inLightcone,
  inPorcupine,
  inRust,
  inSpin,
  measureCpuTime,
} from './programs.ts'

/** One workload, implemented for lightcone and for its peers. */
interface Contest {
  /** The arguments of all programs. */
  readonly getArgs: () => readonly (string | number)[]
  /** The amount of work that each program must report. */
  readonly count: number
  readonly tools: Readonly<Record<string, Build>>
}

function createElections(seeds: number): Contest {
  return {
    getArgs: () => [seeds, 2_000],
    count: seeds * 2_000,
    tools: { lightcone: inLightcone('election'), madsim: inRust('madsim-election') },
  }
}

function createSearch(name: string, states: number): Contest {
  return {
    getArgs: () => [name],
    count: states,
    tools: { lightcone: inLightcone('scenarios') },
  }
}

const contests: Readonly<Record<string, Contest>> = {
  'ping-pong': {
    getArgs: () => [5, 200_000],
    count: 2_000_000,
    tools: {
      lightcone: inLightcone('ping-pong'),
      madsim: inRust('madsim-ping-pong'),
      turmoil: inRust('turmoil-ping-pong'),
    },
  },
  'few-elections': createElections(100),
  'many-elections': createElections(3_000),
  commit: {
    getArgs: () => [8],
    count: 1_745_408,
    tools: {
      lightcone: inLightcone('commit'),
      Stateright: inRust('stateright-commit'),
      Spin: inSpin,
    },
  },
  'large-commit': {
    getArgs: () => [9],
    count: 10_340_352,
    tools: {
      lightcone: inLightcone('commit'),
      Stateright: inRust('stateright-commit'),
    },
  },
  raft: createSearch('raft', 3_375_598),
  paxos: createSearch('paxos', 644_189),
  crdt: createSearch('crdt', 113_274),
  registers: {
    getArgs() {
      const file = join(buildFolder, 'history.json')
      const load = { kind: 'register', operations: 10_000, clients: 5, keys: 100 } as const
      writeFileSync(file, JSON.stringify(generateHistory(load, 1)))
      return [file, 200]
    },
    count: 2_000_000,
    tools: { lightcone: inLightcone('registers'), Porcupine: inPorcupine },
  },
}

/** CPU nanoseconds of a tool's whole process for a workload, excluding its compilation. */
export function measureContest(work: string, tool: string): number {
  const { getArgs, count, tools } = contests[work]!
  mkdirSync(buildFolder, { recursive: true })
  return measureCpuTime(tools[tool]!(getArgs().map(String)), count) * 1e9
}
