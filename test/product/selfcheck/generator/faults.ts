// The faults that reveal bugs. Those that change no verdict are features.

import {
  at,
  chaos,
  clog,
  clogs,
  crash,
  crashes,
  degradations,
  degrade,
  delayMessages,
  deploy,
  faultTrigger,
  heal,
  intrusions,
  kill,
  lateMessages,
  ms,
  type NetworkOptions,
  oneIn,
  partitionOneWay,
  partitions,
  pause,
  pauses,
  percent,
  races,
  restart,
  resume,
  type Scenario,
  serviceFaults,
  slow,
} from 'lightcone'
import { readFields } from './state-layouts.ts'

export type FaultEffect = 'loss' | 'delay' | 'duplicate' | 'crash'

interface FaultOption {
  /** What it does often enough to reveal a bug. */
  readonly effect?: FaultEffect
  /** What else it may do. */
  readonly sideEffects?: readonly FaultEffect[]
  readonly sources?: Scenario['faults']
  readonly network?: NetworkOptions
  /** The search that the manual promises for it. */
  readonly search?: 'guided' | 'systematic'
}

const server = ['server']
const link = ['server', 'c1']
const bursts = { every: ms(30), lastFor: [ms(35), ms(90)] } as const
const briefly = { lasts: ms(3) }
const pastTimeout = { lasts: ms(90) }

const table = {
  none: {},
  rareLoss: { sideEffects: ['loss'], network: { loss: oneIn(1000) } },
  loss: { effect: 'loss', network: { loss: percent(15) } },
  corruption: { effect: 'loss', network: { corruption: percent(15), corruptionIs: 'detected' } },
  partition: {
    effect: 'loss',
    sources: [at(ms(1), partitionOneWay(server, ['c1'])), at(ms(90), heal())],
  },
  partitions: {
    effect: 'loss',
    search: 'guided',
    sources: [partitions({ nodes: link, ...bursts })],
  },
  degrade: { effect: 'loss', sources: [at(ms(1), degrade({ loss: percent(50) }, pastTimeout))] },
  degradations: {
    effect: 'loss',
    sideEffects: ['delay', 'duplicate'],
    search: 'guided',
    sources: [degradations({ nodes: link, ...bursts })],
  },
  serviceFaults: {
    effect: 'loss',
    sideEffects: ['delay'],
    search: 'systematic',
    sources: [serviceFaults({ kinds: ['drop', 'delay'], lastFor: [ms(10), ms(200)] })],
  },
  delay: {
    effect: 'delay',
    sources: [at(ms(1), delayMessages({ from: server, to: ['c1'], count: 1, by: ms(70) }))],
  },
  lateMessages: {
    effect: 'delay',
    sideEffects: ['duplicate'],
    search: 'guided',
    sources: [lateMessages({ nodes: link, every: ms(20), by: [ms(10), ms(150)] })],
  },
  clog: { effect: 'delay', sources: [at(ms(1), clog(server, ['c1'], pastTimeout))] },
  clogs: { effect: 'delay', search: 'guided', sources: [clogs({ nodes: link, ...bursts })] },
  pause: { effect: 'delay', sources: [at(ms(4), pause('server')), at(ms(90), resume('server'))] },
  pauses: {
    effect: 'delay',
    search: 'guided',
    sources: [pauses({ nodes: server, atMost: 1, ...bursts })],
  },
  slow: { effect: 'delay', sources: [at(ms(1), slow('server', 400, pastTimeout))] },
  races: {
    effect: 'delay',
    search: 'systematic',
    sources: [races({ lastFor: [ms(20), ms(200)] })],
  },
  duplication: { effect: 'duplicate', network: { duplication: percent(20) } },
  replays: {
    effect: 'duplicate',
    sources: [intrusions({ nodes: link, every: ms(20), kinds: ['replay'] })],
  },
  crash: { effect: 'crash', sources: [at(ms(35), crash('server')), at(ms(38), restart('server'))] },
  kill: { effect: 'crash', sources: [at(ms(35), kill('server', briefly))] },
  deploy: { effect: 'crash', sources: [at(ms(35), deploy('server', briefly))] },
  crashes: {
    effect: 'crash',
    search: 'guided',
    sources: [crashes({ nodes: server, every: ms(60), downFor: [ms(1), ms(15)] })],
  },
  conditionalCrash: {
    effect: 'crash',
    sources: [
      { when: ({ c1 }) => readFields(c1).isHolder === true, fault: crash('server', briefly) },
    ],
  },
  triggeredCrash: {
    effect: 'crash',
    sources: [
      faultTrigger('crash after a reply', {
        times: 1,
        onSend: ({ from, to }) => from === 'server' && to !== from && crash(from, briefly),
      }),
    ],
  },
  chaos: {
    effect: 'crash',
    sideEffects: ['loss', 'delay', 'duplicate'],
    search: 'guided',
    sources: [chaos({ every: ms(60) })],
  },
} satisfies Record<string, FaultOption>

export type FaultName = keyof typeof table

export const faults: Readonly<Record<FaultName, FaultOption>> = table

export const faultNames = Object.keys(faults) as FaultName[]

export function listFaults(...effects: FaultEffect[]): FaultName[] {
  return faultNames.filter((name) => effects.some((effect) => effect === faults[name].effect))
}

export function mayCause(names: readonly FaultName[], effect: FaultEffect): boolean {
  return names.some(
    (name) => faults[name].effect === effect || faults[name].sideEffects?.includes(effect),
  )
}
