// A tiny scenario to which every search applies, and whose server knows which run it is in.

import {
  always,
  at,
  crashes,
  defineNode,
  defineProgram,
  diskFault,
  ms,
  type Scenario,
  serviceFaults,
  uniform,
} from '../../src/engine.ts'
import { Dispatcher } from '../../src/platform/runner/campaign/dispatcher.ts'
import { splitIntoGenerations } from '../../src/platform/runner/campaign/generations.ts'
import {
  type CampaignOptions,
  ParallelCampaign,
  type ScenarioOutcome,
} from '../../src/platform/runner/campaign/parallel-campaign.ts'
import { runTask } from '../../src/platform/runner/workers/run-worker.ts'
import { defineRoughScenario } from '../../src/simulator/simulation/scenario/define-scenario.ts'
import { activeSimulation } from '../../src/simulator/simulation/simulation.ts'

/** Collects the seed labels of runs, in the order of their first execution. */
export class RunLog {
  readonly labels = new Set<string>()

  /** Adds the run in progress, and returns its label. */
  add(): string {
    const seed = activeSimulation?.plan.seed ?? ''
    if (/^(?:[a-z -]+ )?-?[\d.]+$/.test(seed)) this.labels.add(seed)
    return seed
  }

  /** The kinds of run, once for each stretch of one kind. */
  get order(): string[] {
    return [...this.labels].map(getKind).filter((kind, index, all) => kind !== all[index - 1])
  }
}

export function getKind(label: string): string {
  return /^[a-z][a-z-]*/.exec(label)?.[0].replace('game', 'guided') ?? 'seed'
}

/** `flaw` violates the property `flawless`, and `bug` the property `correct`. */
type Behaviour = 'flaw' | 'bug' | 'crash' | 'livelock' | 'nondeterminism'

interface ProbeOptions {
  readonly isReal?: boolean
  readonly hasFullDisk?: boolean
  readonly isContested?: boolean
  /** Returns what the server does in the run with this label. */
  readonly behave?: (label: string) => readonly Behaviour[]
}

export const probeFaults = [
  serviceFaults({ kinds: ['drop', 'delay', 'early-timers'] }),
  crashes({ every: ms(30), downFor: [ms(1), ms(2)] }),
]

const client = defineProgram('client', {
  client: true,
  initial: () => ({}),
  operations: () => [1],
  *run(_state, ctx) {
    for (const _ of ctx.operations) yield* ctx.call('server', { type: 'get' }, ms(20))
  },
})

export function createProbe({
  isReal = false,
  hasFullDisk = false,
  isContested = false,
  behave = () => [],
}: ProbeOptions = {}) {
  const log = new RunLog()
  let bootCount = 0
  const server = defineNode('server', {
    initial: () => ({ behaviours: [] as readonly Behaviour[], noise: 0 }),
    boot(state, ctx) {
      state.behaviours = [...behave(log.add())]
      if (state.behaviours.includes('crash')) throw new Error('A known crash')
      if (state.behaviours.includes('livelock')) ctx.after(1, 'spin')
      if (state.behaviours.includes('nondeterminism')) state.noise = ++bootCount
    },
    on: {
      get(_state, _message, ctx) {
        if (hasFullDisk) ctx.disk.append('log', Uint8Array.of(1))
        ctx.reply({ type: 'value' })
      },
    },
    timeout: {
      spin: (_state, ctx) => {
        ctx.after(1, 'spin')
      },
    },
  })
  const forbid = (name: string, behaviour: Behaviour) =>
    always(name, server, (states) => states.every((it) => !it.behaviours.includes(behaviour)))
  const spec = server()
  const scenario = defineRoughScenario(
    { size: 1, faults: 'none' },
    {
      countNodes: () => 1,
      faultParameters: [],
      contested: isContested ? { replacesRuns: true, swarm: {} } : undefined,
    },
    () => ({
      title: 'Probe',
      nodes: { server: { ...spec, definition: { ...spec.definition, isReal } }, client: client() },
      network: { latency: uniform(100, 200) },
      faults: hasFullDisk ? [...probeFaults, at(0, diskFault('server', 'full'))] : probeFaults,
      until: ms(100),
      events: 200,
      holds: [forbid('correct', 'bug')],
      diagnostics: { 'never-ran': 'off', 'not-exercised': 'off' },
    }),
  )
  return { scenario, log, flawless: forbid('flawless', 'flaw') }
}

/** Runs the campaign of `lightcone run` on this thread, in tasks of `taskSize` runs. */
export async function runInTasks(
  scenario: Scenario,
  seeds: number,
  { taskSize = 50, ...options }: Partial<CampaignOptions> & { taskSize?: number } = {},
): Promise<ScenarioOutcome> {
  const dispatcher = new Dispatcher({
    jobs: 1,
    targetTaskMs: taskSize,
    maxGenerationsAhead: 1,
    run: async (item) => ({
      ...runTask(scenario, { ...item, vitals: new Int32Array(64) }),
      took: item.seeds.last - item.seeds.first + 1,
    }),
  })
  const campaign = new ParallelCampaign({ scenario, file: { name: 'probe' } }, dispatcher, {
    strategy: 'adversary',
    untilQuiet: null,
    signal: new AbortController().signal,
    progress() {},
    // No other thread could load the scenario to describe a difference.
    runsNothing: true,
    ...options,
  })
  for (const generation of splitIntoGenerations({ first: 1, last: seeds }))
    campaign.add(await campaign.run(generation))
  return await campaign.outcome(seeds)
}
