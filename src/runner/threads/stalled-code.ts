// Finds the line at which another thread is stuck in a synchronous loop. Only V8's inspector can
// run code there: it interrupts the loop, and evaluates an expression on top of its stack. That
// expression calls a function which the thread has registered in advance: the probe.
//
// The interrupted code may be slow but finite, and its run must not depend on real time. So a probe
// performs no I/O, calls no function that a run has installed, and restores what it changes. It uses
// regular expressions only through `tryWithRegExps`, and only to report a stall.

import type { Session } from 'node:inspector'
import {
  findUserFrames,
  formatLocation,
  isUserPath,
  parseProgramUrl,
  programStacks,
  type StackFrame,
  toFramePath,
} from '../../simulator/kernel/stack-frames.ts'
import { withoutDeterminismGuard } from '../../simulator/simulation/determinism-guard.ts'
import { mayBeMatching, preserveRegExpState } from './regexp-state.ts'

const stackFramesMax = 100
const callersMax = 3
const probeKey = Symbol.for('lightcone.probe')
/** Read before a run can replace it. */
const { captureStackTrace } = Error

type Position = Pick<StackFrame, 'path' | 'location'>

/** Lets other threads call `probe` in this one, through `callProbe`. */
export function registerProbe(probe: () => string | undefined): void {
  Object.defineProperty(globalThis, probeKey, { value: probe, configurable: true })
}

/**
 * Calls the probe of a thread, and resolves with its result; `undefined` if the thread has ended. A
 * thread in a system call responds only afterwards. It uses nothing from this module, so its source
 * can be sent to a worker.
 *
 * While a probe runs, its thread must not be terminated, because the inspector would swallow that
 * request. Nor may the session be disconnected, which crashes Node.js 20.
 * @param session A session with the main thread, which it disconnects at the end.
 */
export function callProbe(session: Session, thread: number): Promise<string | undefined> {
  const expression = "globalThis[Symbol.for('lightcone.probe')]?.()"
  return new Promise<string | undefined>((resolve) => {
    if (thread === 0) {
      session.post('Runtime.evaluate', { expression }, (_, reply) => resolve(reply?.result.value))
      return
    }
    const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression } })
    let target: string | undefined
    session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
      // Only the title has the thread's id.
      if (!workerInfo.title.startsWith(`[worker ${thread}]`)) return
      target = sessionId
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message })
    })
    session.on('NodeWorker.receivedMessageFromWorker', ({ params }) =>
      resolve(JSON.parse(params.message).result?.result.value),
    )
    session.on('NodeWorker.detachedFromWorker', ({ params }) => {
      if (params.sessionId === target) resolve(undefined)
    })
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false }, () => {
      if (target === undefined) resolve(undefined)
    })
  }).finally(() => session.disconnect())
}

/**
 * For a probe: returns a sentence with the line of the interrupted code, or an empty string.
 * @param formatter Applies the source maps of all code but programs.
 */
export function describeInterruptedCode(formatter = Error.prepareStackTrace): string {
  // A formatter uses regular expressions, and may sort its source maps with `Math.random`.
  const mapped = tryWithRegExps(() =>
    findUserFrames(
      withoutDeterminismGuard(() => formatStack(programStacks.formatter ?? formatter)),
    ),
  )
  if (mapped !== undefined) return describePositions(mapped)
  const positions = listCompiledFrames().flatMap(parseUserPosition)
  return describePositions(positions, ' (without source maps, so the lines may differ)')
}

/** For a probe: runs code that uses regular expressions, unless the probe has interrupted one. */
export function tryWithRegExps<Result>(work: () => Result): Result | undefined {
  const [innermost = ''] = listCompiledFrames()
  return mayBeMatching(innermost) ? undefined : preserveRegExpState(work)
}

/** Lists the interrupted frames without source maps, innermost first. */
function listCompiledFrames(): string[] {
  // If the interrupted code is a formatter, V8 calls no other, and gives this same format.
  const separator = '\n    at '
  const stack = formatStack((_: Error, sites: NodeJS.CallSite[]) => ['', ...sites].join(separator))
  const [_heading, _probeExpression, ...frames] = stack.split(separator)
  return frames
}

/** Parses `name (url:1:2)` or `url:1:2` without a regular expression. */
function parseUserPosition(frame: string): Position[] {
  const text = frame.startsWith('async ') ? frame.slice('async '.length) : frame
  const position = text.endsWith(')') ? text.slice(text.indexOf(' (') + 2, -1) : text
  const parts = position.split(':')
  const url = parts.slice(0, -2).join(':')
  const path = toFramePath(parseProgramUrl(url) ?? url)
  if (path === '' || !isUserPath(path)) return []
  return [{ path, location: formatLocation(path, Number(parts.at(-2))) }]
}

function describePositions(positions: readonly Position[], remark = ''): string {
  const frames = positions.filter(({ path }) => path !== '<anonymous>')
  const [innermost] = frames
  // The innermost function may be one that the loop calls.
  const callers = frames.slice(1).filter(({ path }) => !path.includes('/node_modules/'))
  const locations = callers.slice(0, callersMax).map(({ location }) => `, from ${location}`)
  return innermost === undefined
    ? ''
    : ` It is at ${innermost.location}${locations.join('')}${remark}.`
}

function formatStack(formatter: unknown): string {
  const { prepareStackTrace, stackTraceLimit } = Error
  try {
    Object.assign(Error, { prepareStackTrace: formatter, stackTraceLimit: stackFramesMax })
    const error = new Error()
    captureStackTrace(error, Reflect.get(globalThis, probeKey))
    return String(error.stack)
  } catch {
    // The stall is still worth reporting without its line.
    return ''
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  }
}
