// Runs code in another thread that is stuck in a synchronous loop. Only V8's inspector can do that:
// it interrupts the loop, and evaluates an expression on top of its stack. That expression calls a
// function which the thread has registered in advance: the probe, see `stalled-code.ts`.

import inspector, { type Session } from 'node:inspector'

const PROBE_TIMEOUT_MS = 10_000

/**
 * Calls the probe of a thread, and resolves with a copy of its result; `undefined` if the thread has
 * ended. A thread in a system call responds only afterwards. It uses nothing from this module, so
 * its source can be sent to a worker.
 *
 * While a probe runs, its thread must not be terminated, because the inspector would swallow that
 * request. Nor may the session be disconnected, which has crashed Node.js.
 * @param session A session with the main thread, which it disconnects at the end.
 */
export function callProbe<Result>(session: Session, thread: number): Promise<Result | undefined> {
  const expression = "globalThis[Symbol.for('lightcone.probe')]?.()"
  return new Promise<Result | undefined>((resolve) => {
    if (thread === 0) {
      session.post('Runtime.evaluate', { expression, returnByValue: true }, (_, reply) =>
        resolve(reply?.result.value),
      )
      return
    }
    const params = { expression, returnByValue: true }
    const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params })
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

const pendingProbes = new Set<Promise<unknown>>()

/** Calls the probe of one of this thread's workers; `undefined` if it does not respond in time. */
export function probeWorker<Result>(thread: number): Promise<Result | undefined> {
  const session = new inspector.Session()
  session.connect()
  let timer: NodeJS.Timeout
  const probe = new Promise<Result | undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), PROBE_TIMEOUT_MS)
    callProbe<Result>(session, thread).then(resolve)
  }).finally(() => {
    clearTimeout(timer)
    pendingProbes.delete(probe)
  })
  pendingProbes.add(probe)
  return probe
}

/** Calls `terminate` once threads may be terminated, which is at once unless a probe is running. */
export async function runAfterProbes(terminate: () => unknown): Promise<void> {
  while (pendingProbes.size > 0) await Promise.all(pendingProbes)
  await terminate()
}
