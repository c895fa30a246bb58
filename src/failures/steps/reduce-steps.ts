import { needsCause, type Step } from './step.ts'

export interface Reduction {
  /** The steps that may be removed now. */
  list(): readonly Step[]
  tryWithout(removed: readonly Step[]): boolean
  stop(): boolean
}

/**
 * One round of delta debugging, from the last step to the first. Unlike `minimize`, it reads the
 * list again after each removal, which may take other steps along or bring new ones.
 */
export function removeChunks({ list, tryWithout, stop }: Reduction, sizeMax = Infinity): void {
  let steps = list()
  for (let size = Math.min(sizeMax, steps.length); size > 0;) {
    for (let end = steps.length; end > 0; end = Math.min(end - size, steps.length)) {
      if (stop()) return
      if (tryWithout(steps.slice(Math.max(0, end - size), end))) steps = list()
    }
    size = Math.min(steps.length, size > 1 ? Math.ceil(size / 2) : 0)
  }
}

/** Removes steps, and those whose messages or jobs then do not exist. */
export function removeWithMessages(steps: readonly Step[], removed: readonly Step[]): Step[] {
  const ids = new Set(removed.map(({ id }) => id))
  for (const step of steps) if (needsCause(step) && ids.has(step.cause)) ids.add(step.id)
  return steps.filter(({ id }) => !ids.has(id))
}

/**
 * Lists removals that often succeed, and spare many trials: all but the chain of causes of the last
 * step, and all but the steps that happen before it.
 */
export function listLikelyRemovals(steps: readonly Step[]): Step[][] {
  return [false, true].map((followsNodes) => {
    const causes = new Set([steps.at(-1)?.id])
    const nodes = new Set<string>()
    const removed: Step[] = []
    for (const step of steps.toReversed())
      if (causes.has(step.id) || nodes.has(step.node)) {
        causes.add(step.cause)
        if (followsNodes) nodes.add(step.node)
      } else if (step.kind !== 'boot') removed.push(step)
    return removed
  })
}
