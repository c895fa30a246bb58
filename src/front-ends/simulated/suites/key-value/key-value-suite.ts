// The conformance suite for replicated key-value stores. Seeds take turns: first each episode, whose
// faults are steps of the workload, and then each fault profile, with a stream of requests. Rough
// runs come between the seeds, with the episodes on storage, retries and deletion.

import {
  createFaults,
  type FaultProfile,
  listGuidedProfiles,
  listProfiles,
  type Tolerance,
} from '../../../../protocols/conformance/fault-profiles.ts'
import { postponeFaults } from '../../../../protocols/conformance/fault-sources.ts'
import { getOrCreate } from '../../../../simulator/data/collections.ts'
import { ms, seconds } from '../../../../simulator/kernel/time.ts'
import { uniform } from '../../../../simulator/network/latency.ts'
import type { NodeSpec } from '../../../../simulator/node/definition.ts'
import * as is from '../../../../simulator/options/checks.ts'
import type { Parameters } from '../../../../simulator/simulation/scenario/scenario.ts'
import { reportDiagnostics } from '../../../testing/report-diagnostics.ts'
import type { SimulatedResult } from '../../inline-campaign.ts'
import type { InlineParts } from '../../inline-scenario.ts'
import { simulateVariants } from '../../simulated.ts'
import { type ConformanceOptions, toleratesCrashes } from '../adapter.ts'
import { hasOrderedLinks, scaleProfile } from '../profile-settings.ts'
import { ShortDeadline } from '../short-deadline.ts'
import type { KeyValueAdapter } from './adapter.ts'
import { isEpisode, isRoughEpisode, listEpisodes } from './episodes.ts'
import { explainSkippedChanges } from './membership/change-text.ts'
import { describePass, listPassErrors, listPassWarnings } from './pass-report.ts'
import { planRoughRuns } from './rough-turns.ts'
import { adapterCheck, drawSteps, selectSettings } from './run-variants.ts'
import type { RunSettings } from './settings.ts'
import { listShortcuts } from './shortcuts.ts'
import { connectionTimeouts } from './step-builders.ts'
import { describeStep, type Step } from './steps.ts'
import { StoreRun } from './store-run.ts'

/** Of each so many seeds, the first ones run episodes, and the rest profiles. */
const roundLength = 50
const episodeSeedsPerRound = 36

/** The first seeds run their episode alone, which is quickest. Later ones add random episodes. */
const episodesPerRunMax = 3

/** Stores reconnect and repair at intervals of some seconds, whatever their election timeout. */
const defaultDeadlineMin = seconds(30)

/** Every wait of a run has its own limit, so the run's limit only needs to exceed their sum. */
const deadlinesPerRunMax = 10_000

export function checkKeyValue(
  declared: KeyValueAdapter<unknown>,
  options: ConformanceOptions,
): Promise<SimulatedResult> {
  const {
    timeout = ms(300),
    deadline = Math.max(defaultDeadlineMin, 20 * timeout),
    servers = [3],
    seeds = roundLength,
    tolerates: _,
    swarm,
    network,
    ...shared
  } = options
  const { consistency = 'linearizable' } = declared
  const adapter = prepareAdapter(declared, consistency === 'linearizable')
  const tolerates = completeTolerance(options, consistency === 'linearizable')
  // A store with a long election timeout may still give each call to a peer little time.
  const latencyMin = Math.min(ms(2), Math.round(timeout / 300))
  const suite = { adapter, consistency, tolerates, timeout, latencyMin }
  const allowed = [...listEpisodes(suite), ...listStoreProfiles(tolerates)]
  const {
    faults = allowed.filter((name) => !isRoughEpisode(name)),
    outage = [5, 2],
    delay = adapter.start ? [0, 0.05, 0.3] : [0],
  } = swarm ?? {}
  is.list(is.oneOf([...new Set(allowed), 'none']))(faults, 'swarm.faults of checkConformance()')
  const rough = planRoughRuns(suite, servers)
  if (options.seed !== undefined) rough.checkSeed(options.seed)

  const getSettings = (parameters: Parameters) => selectSettings(suite, deadline, parameters)
  const shortDeadline = new ShortDeadline(deadline, timeout)
  const reportPass = (result: SimulatedResult) => {
    if (result.failingRuns.length > 0) return result
    reportDiagnostics(shared, listPassErrors(result.tried, suite))
    console.log(describePass(result, suite, allowed, swarm?.faults !== undefined))
    if (result.length > 1) reportDiagnostics(shared, listPassWarnings(result, result.tried, suite))
    return result
  }
  return simulateVariants(
    {
      ...shared,
      seeds,
      swarm: { faults, episodes: [episodesPerRunMax], servers, outage, delay },
      unboundedOutages: true,
      network: completeNetwork(network, suite),
      operations: (random, parameters) =>
        drawSteps(random, getSettings(parameters), faults, Number(parameters.episodes)),
    },
    (sim) => new StoreRun(sim, shortDeadline.apply(getSettings(sim.parameters))).run(),
    (parameters) => createParts(getSettings(parameters), parameters),
    {
      preflightSeed: adapterCheck,
      rough: {
        // A saved rough run must replay with any options, so the settings exist even without such runs.
        ...(swarm?.faults ? { runsMax: 0 } : { quota: rough.quota }),
        countNodes: (parameters) => Number(parameters.servers),
        faultParameters: [],
        isForRealCode: true,
      },
      allowsPlainFetch: true,
      listLaterNodes: (parameters) => getSettings(parameters).spares,
      explainSkippedOperations: (steps) => explainSkippedChanges(steps as Step[], suite),
      withShortDeadline: shortDeadline.activate,
      fixParameters(seed, saved) {
        const roughTurn = rough.selectTurn(seed, saved)
        if (roughTurn !== null) return roughTurn
        if (seed === adapterCheck) return { faults: adapterCheck, servers: servers[0]!, delay: 0 }
        return /^[1-9]\d*$/.test(seed) ? selectTurn(faults, Number(seed)) : {}
      },
      listShortcuts: (steps) => listShortcuts(steps as Step[]),
      describeOperation: (step) => describeStep(step as Step, timeout),
    },
  ).then(reportPass)
}

function completeNetwork(
  network: ConformanceOptions['network'],
  { timeout, latencyMin }: Pick<RunSettings, 'timeout' | 'latencyMin'>,
) {
  const connectionTimeout = connectionTimeouts * timeout
  const connections = {
    timeout: connectionTimeout,
    keepAlive: connectionTimeout,
    socketKeepAlive: true,
    ...network?.connections,
  }
  return { latency: uniform(latencyMin, 3 * latencyMin), ...network, connections }
}

/** Only linearizability says what follows from `cas` and `delete`. Each program is compiled once for all variants. */
function prepareAdapter(
  { cas, delete: remove, program, ...rest }: KeyValueAdapter<unknown>,
  isLinearizable: boolean,
): KeyValueAdapter<unknown> {
  const specs = new Map<string, NodeSpec>()
  return {
    ...rest,
    ...(cas && isLinearizable && { cas }),
    ...(remove && isLinearizable && { delete: remove }),
    ...(program && {
      program: ({ nodes, self }) =>
        getOrCreate(specs, `${self} of ${nodes.length}`, () =>
          program({ nodes: [...nodes], self }),
        ),
    }),
  }
}

function completeTolerance(
  { tolerates: declared = {}, network }: ConformanceOptions,
  isLinearizable: boolean,
): Tolerance {
  return {
    ...declared,
    crashes: toleratesCrashes(declared),
    // Where the last writer wins by the wall clock, a slow clock loses writes by design.
    clockDrift: declared.clockDrift ?? isLinearizable,
    // Other messages overtake a late one, even on an ordered link.
    delays: declared.delays ?? !hasOrderedLinks(network),
    // A store with a fixed primary, or with one copy of each key, is safe without failover.
    permanent: declared.permanent ?? [],
  }
}

/** Lists the profiles, with the most varied first. */
function listStoreProfiles(tolerates: Tolerance): FaultProfile[] {
  const { permanent = [] } = tolerates
  const profiles = new Set(listProfiles(tolerates, permanent.includes('crash')).reverse())
  profiles.delete('none')
  for (const profile of listGuidedProfiles(tolerates, true, true)) profiles.add(profile)
  return [...profiles]
}

/** Returns the episode or profile whose turn it is at a seed, from 1. */
function selectTurn(faults: readonly string[], seed: number): Parameters {
  const episodes = faults.filter(isEpisode)
  const profiles = faults.filter((name) => !isEpisode(name))
  const index = (seed - 1) % roundLength
  const profileIndex = episodes.length === 0 ? index : index - episodeSeedsPerRound
  if (profileIndex >= 0 && profiles.length > 0)
    return { faults: profiles[profileIndex % profiles.length]!, episodes: 0 }
  const repetition = Math.floor(index / episodes.length)
  return {
    faults: episodes[index % episodes.length]!,
    episodes: Math.min(1 + repetition, episodesPerRunMax),
  }
}

function createParts(settings: RunSettings, parameters: Parameters): Partial<InlineParts> {
  const { nodes, tolerates, timeout, deadline, faultPeriod } = settings
  const until = deadlinesPerRunMax * Math.max(deadline, timeout)
  if (faultPeriod === null) return { until }
  const profile = parameters.faults as FaultProfile
  const sources = createFaults(profile, {
    targets: nodes,
    timeout: scaleProfile(parameters, timeout).faultUnit,
    stableAt: faultPeriod.end,
    tolerates,
    survivesMinority: true,
    isRealCode: true,
  })
  return {
    until,
    faults: postponeFaults(sources, faultPeriod.start),
    ...(profile !== 'minority-down' && { healAt: faultPeriod.end }),
  }
}
