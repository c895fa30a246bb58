import { type RunningTest, readRealTimeMs } from '../running-test.ts'

/** A test or a hook of jest-circus. */
interface Runnable {
  readonly timeout?: number
}

export interface CircusEvent {
  readonly name: string
  readonly test?: Runnable
  readonly hook?: Runnable
}

/** Follows the events of jest-circus, to know which tests and hooks are running. */
export class RunningJestTests {
  private readonly running = new Map<Runnable, { readonly deadline: number; hasFailed: boolean }>()

  /** @param defaultTimeout In ms. */
  handleEvent({ name, test, hook }: CircusEvent, defaultTimeout: number): void {
    const runnable = hook ?? test
    if (runnable === undefined) return
    const entry = this.running.get(runnable)
    if (name === 'test_fn_start' || name === 'hook_start') {
      const deadline = readRealTimeMs() + (runnable.timeout || defaultTimeout)
      this.running.set(runnable, { deadline, hasFailed: false })
    } else if (entry && /^(?:test_fn|hook)_(?:success|failure)$|^test_done$/.test(name)) {
      entry.hasFailed = name.endsWith('failure')
      this.running.delete(runnable)
    }
  }

  list(): RunningTest[] {
    return [...this.running].map(([runnable, entry]) => ({
      deadline: entry.deadline,
      getStatus: () => {
        if (entry.hasFailed) return 'cancelled'
        return this.running.get(runnable) === entry ? 'running' : 'ended'
      },
    }))
  }
}
