import { types } from 'node:util'
import { findCallerFile } from '../../platform/caller-file.ts'
import { findCurrentTest, numberCall } from '../../platform/corpus/current-test.ts'
import { CredentialFilter } from '../../platform/credentials/credential-filter.ts'
import { isMuted } from '../../platform/runner/debugger/muting.ts'
import {
  type FakeDiscoveries,
  restartOnDiscovery,
} from '../../real-code/inline/fakes/fake-discoveries.ts'
import { allowAddons } from '../../real-code/inline/globals/addons.ts'
import { findCurrentNode } from '../../real-code/inline/node/incarnation.ts'
import { callingFiles } from '../../real-code/inline/real-sockets/exit-listeners.ts'
import type { Sim } from '../../real-code/inline/sim-interface.ts'
import { listUserFiles } from '../../real-code/inline/stack-frames.ts'
import { getErrorMessage, UsageError } from '../../simulator/kernel/errors.ts'
import { seconds } from '../../simulator/kernel/time.ts'
import * as is from '../../simulator/options/checks.ts'
import { refuseExtraArgument } from '../../simulator/options/extra-arguments.ts'
import { isScenario, type Parameters } from '../../simulator/simulation/scenario/scenario.ts'
import { watchForStalls } from '../testing/stall-notice.ts'
import { muteIfReplaying } from '../testing/step-debugging.ts'
import { AssertionCoverage } from './checks/assertion-coverage.ts'
import { requireAwaited } from './checks/unawaited-call.ts'
import { enterOuterProperty } from './generated/outer-property.ts'
import { InlineCampaign, type SimulatedResult } from './inline-campaign.ts'
import { type InlineParts, InlineScenario, type SuiteHooks } from './inline-scenario.ts'
import { findJobChannel } from './jobs/job-messages.ts'
import { serveRuns } from './jobs/job-server.ts'
import { readJobSettings } from './jobs/job-settings.ts'
import { enterHermeticModeByDefault } from './real-servers/opt-out.ts'
import { FailureFiles } from './saved/failure-files.ts'
import { registerCall } from './saved/test-file-end.ts'
import { listRunningTests } from './scheduling/test-runners.ts'
import { type PausingSequence, runInSlices } from './scheduling/time-slices.ts'
import { checkSimulatedOptions, type SimulatedOptions } from './simulated-options.ts'

/**
 * Runs an async test body under simulation, once for each seed. Inside it, timers, clocks and
 * random sources are virtual. Resolves with the run of each seed, and with counts. If one fails,
 * rejects with its error, after shrinking, explaining and saving the failure; the error has that
 * run's `seed`, `hash` and `plan`.
 *
 * It also rejects if it checked nothing. Return or await it, or the test fails.
 *
 * The body runs many times, so it must create all its mutable state itself. The real event loop
 * turns between runs, and they stop if the test is cancelled. From this call on, the process reaches
 * no real server, unless the test's file has called `allowRealServers`.
 *
 * @throws UsageError for an invalid option. Leaks into the real world and nondeterminism reject the
 *   promise with a `UsageError`.
 * @example
 * test('a counter survives a crash', () =>
 *   simulated({ seeds: 50 }, async (sim) => {
 *     const server = sim.node('server', (node) => new Counter(node))
 *     await server.run((counter) => counter.increment())
 *     await sim.inject(crash('server', { lasts: ms(100) }))
 *     expect(await server.run((counter) => counter.read())).toBe(1)
 *   }))
 */
export function simulated<Operation = unknown, Drawn = Parameters>(
  options: SimulatedOptions<Operation, Drawn>,
  body: (sim: Sim<Operation, Drawn>) => unknown,
): Promise<SimulatedResult> {
  refuseExtraArgument('simulated', 2, arguments)
  is.ensure(
    !isScenario(options),
    'Expected the options of simulated(options, body), got a scenario or a suite. To test one, use toUphold or testSuite from lightcone/vitest.',
  )
  return simulateVariants(options as unknown as SimulatedOptions, body as (sim: Sim) => unknown)
}

/** @param vary Returns the scenario's parts that depend on the values drawn from `swarm`. */
export function simulateVariants(
  options: SimulatedOptions,
  body: (sim: Sim) => unknown,
  vary?: (parameters: Parameters) => Partial<InlineParts>,
  hooks?: SuiteHooks,
): Promise<SimulatedResult> {
  checkSimulatedOptions(options)
  is.callback()(body, 'the body of simulated(options, body)')
  is.ensure(
    !types.isGeneratorFunction(body),
    'The body of simulated(options, body) is a generator, which would never run. Write an async function.',
  )
  const caller = findCurrentNode()
  if (caller !== null) throw caller.run.refuse(new UsageError('simulated() cannot be nested.'))
  const { seeds, seed, plan, replay, corpus, save, budget, full, deepHash, fails, ...rest } =
    options
  const { for: _, shard, jobs, keepGoing, addons, ...ofTest } = rest
  const { swarm, operations, messageType, faults = [], until = seconds(60), ...parts } = ofTest
  const test = findCurrentTest()
  const call = test?.task ? { ...test, title: numberCall(test.title!, test.task) } : null
  const files = new FailureFiles(call?.file ?? findCallerFile(), options, call)
  is.ensure(
    files.hasTitle || (save !== true && typeof corpus !== 'string'),
    "simulated() cannot tell which test called it, and so cannot save failures. Add the option title: '…'.",
  )
  const searched = { ...options, ...files.takeSearch() }
  const userFiles = listUserFiles(call?.file)
  for (const file of userFiles) callingFiles.add(file)
  // A suite catches the errors of an adapter on purpose, and checks them against its model.
  const testFiles = vary ? null : userFiles
  const outerProperty = enterOuterProperty(call?.name, files.name)
  const jobSettings = readJobSettings(jobs, outerProperty !== undefined)
  const jobChannel = findJobChannel()
  if (call === null) jobChannel?.quit('simulated() is also called outside the test')
  if (!jobChannel) registerCall(files, options.diagnostics)
  function* runTest(discoveries: FakeDiscoveries): PausingSequence<SimulatedResult> {
    allowAddons(addons)
    const getParts = (parameters: Parameters) => ({
      ...parts,
      title: files.title,
      until,
      faults: typeof faults === 'function' ? faults(parameters) : faults,
      ...vary?.(parameters),
    })
    const restoreBreakpoints = muteIfReplaying(options.replay)
    // The body of a conformance suite is not the user's, and muted runs would seem to reach nothing.
    const coverage = new AssertionCoverage(
      vary || isMuted ? () => {} : body,
      Boolean(options.holds?.length),
    )
    try {
      const inline = new InlineScenario({
        ...options,
        body,
        getParts,
        discoveries,
        hooks,
        testFiles,
      })
      const campaign = new InlineCampaign(inline, files, searched, coverage, outerProperty)
      return yield* jobChannel
        ? serveRuns(jobChannel, campaign.earlyRuns)
        : campaign.run(jobSettings)
    } catch (error) {
      // A refusal may quote a request.
      throw error instanceof UsageError ? new CredentialFilter().hideInError(error) : error
    } finally {
      coverage.stop()
      restoreBreakpoints()
    }
  }
  enterHermeticModeByDefault()
  watchForStalls()
  const runs = restartOnDiscovery(runTest)
  if (!jobChannel) requireAwaited(runs, files.title, call !== null)
  const result = runInSlices(runs, listRunningTests())
  // In a job, the code after the call must not run, not even a `finally`.
  return jobChannel ? result.catch((error) => jobChannel.quit(getErrorMessage(error))) : result
}
