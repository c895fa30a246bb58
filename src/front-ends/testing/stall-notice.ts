// A test's endless synchronous loop blocks the thread of its test runner, whose timeouts then never
// fire. A second thread notices that, asks the blocked one for its run and its line, and prints
// them. It ends nothing, so no verdict depends on real time.

import { threadId, Worker } from 'node:worker_threads'
import { isDebugging } from '../../platform/processes/debugging.ts'
import { callProbe } from '../../platform/runner/threads/probe-call.ts'
import {
  captureStalledFrames,
  describeStalledFrames,
  registerProbe,
  type StalledFrame,
} from '../../platform/runner/threads/stalled-code.ts'
import { searchKinds, searchTraits } from '../../search/runs/run-kinds.ts'
import { activities, activityLayout, publishActivity } from '../../simulator/kernel/activity.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import { roughSeedPrefix } from '../../simulator/simulation/scenario/rough-runs.ts'
import { activeSimulation } from '../../simulator/simulation/simulation.ts'
import { readCallerMaps, runnerScripts } from './runner-scripts.ts'

/** A run is probed at this interval, and reported if two probes find it in the same event. */
const intervalMs = 3_000

let isWatching = false

/** From now on, reports on stderr when a run of this thread stays in one event. */
export function watchForStalls(): void {
  readCallerMaps()
  if (isWatching) return
  isWatching = true
  const status = new Int32Array(
    new SharedArrayBuffer(activityLayout.length * Int32Array.BYTES_PER_ELEMENT),
  )
  publishActivity(status)
  registerProbe(createProbe(status))
  const workerData = { status, intervalMs, thread: threadId, ...activityLayout, ...activities }
  const source = `(${sampleProgress})(require('node:worker_threads').workerData, require, ${callProbe}, ${describeStalledFrames})`
  try {
    // A preloaded module must not run in it. Without it, a test only lacks this notice.
    new Worker(source, { eval: true, workerData, execArgv: [], env: {} })
      .on('error', () => {})
      .unref()
  } catch {
    // Node's permission model may forbid threads.
  }
}

interface SamplerData {
  readonly status: Int32Array
  readonly intervalMs: number
  readonly thread: number
  readonly activityIndex: number
  readonly progressIndex: number
  readonly internal: number
}

interface Stall {
  /** Names the run and its time, as the subject of a sentence. */
  readonly run: string
  readonly frames: readonly StalledFrame[]
}

/** Runs in the second thread, so it uses nothing from this module. */
function sampleProgress(
  { status, intervalMs, thread, activityIndex, progressIndex, internal }: SamplerData,
  load: NodeJS.Require,
  probe: typeof callProbe,
  describeFrames: typeof describeStalledFrames,
): void {
  const { writeSync }: typeof import('node:fs') = load('node:fs')
  const { Session }: typeof import('node:inspector') = load('node:inspector')
  const { SourceMap }: typeof import('node:module') = load('node:module')
  let previous: number | undefined
  let isProbing = false
  // The interval also keeps this thread alive while it waits for a response.
  setInterval(async () => {
    if (isProbing) return
    const progress = status[progressIndex]
    if (progress === previous && status[activityIndex] !== internal) {
      const session = new Session()
      session.connectToMainThread()
      isProbing = true
      const stall = await probe<Stall | null>(session, thread)
      if (stall)
        writeSync(
          2,
          `lightcone: ${stall.run} has made no progress for over ${intervalMs / 1000} s of real time.${describeFrames(stall.frames, SourceMap)} If it is in an endless loop, end the process.\n`,
        )
      isProbing = false
    }
    previous = progress
  }, intervalMs)
}

/** The probe returns each stall once. See `stalled-code.ts` for what it must not do. */
function createProbe(status: Int32Array): () => Stall | null {
  let previous = ''
  let reported = ''
  return () => {
    const position = `${status[activityLayout.progressIndex]} ${activeSimulation?.events}`
    const isStalled = position === previous && position !== reported && !isDebugging()
    previous = position
    if (!isStalled) return null
    reported = position
    return { run: describeRun(), frames: captureStalledFrames(runnerScripts) }
  }
}

function describeRun(): string {
  if (activeSimulation === null) return 'the set-up of a run'
  const { scenario, plan, now } = activeSimulation
  return `in '${scenario.title}', ${formatSeed(plan.seed)}, at ${formatTime(now)},`
}

/** Like `formatRunName`, which uses regular expressions. */
function formatSeed(seed: string): string {
  if (seed.startsWith(roughSeedPrefix)) return seed
  const number = Number(seed.split(' ').at(-1))
  const kind = searchKinds.find((each) => searchTraits[each].formatSeed(number) === seed)
  return kind === undefined ? `seed ${seed}` : searchTraits[kind].formatName(number)
}
