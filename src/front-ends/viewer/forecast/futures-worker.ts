import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'

/** The worker's script. The page's embedded code sets `lightconeLive` to the runnable scenario. */
const messageHandler = `
globalThis.onmessage = ({ data: { plans, property } }) =>
  globalThis.postMessage(plans.map((plan) => globalThis.lightconeLive.fails(plan, property)))
`

export interface FuturesWorker {
  /**
   * Returns, for each plan, whether it violates `property`. It never settles once the worker is
   * terminated.
   * @throws Error if the worker cannot start.
   */
  readonly checkPlans: (plans: readonly Plan[]) => Promise<readonly boolean[]>
  readonly terminate: () => void
}

/**
 * A Web Worker that runs plans (the complete inputs of a run) in the background, to see how often a
 * run fails when it is continued with other seeds. It loads the page's embedded code from a blob,
 * because a `file:` page can load nothing else.
 */
export function createFuturesWorker(property: string): FuturesWorker {
  const code = document.getElementById('lightcone-live')!.textContent!
  // A classic script in strict mode: browsers refuse module workers on `file:` pages.
  const url = URL.createObjectURL(
    new Blob(["'use strict';", code, messageHandler], { type: 'text/javascript' }),
  )
  const worker = new Worker(url)

  function checkPlans(plans: readonly Plan[]): Promise<readonly boolean[]> {
    return new Promise((resolve, reject) => {
      worker.onmessage = ({ data }: MessageEvent<readonly boolean[]>) => resolve(data)
      worker.onerror = ({ message }) =>
        reject(new Error(message || 'This browser does not allow Web Workers on this page.'))
      worker.postMessage({ plans, property })
    })
  }

  function terminate(): void {
    worker.terminate()
    URL.revokeObjectURL(url)
  }

  return { checkPlans, terminate }
}
