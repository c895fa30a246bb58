import { ms, uniform } from 'lightcone'
import type { Sim, SimNode } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { summarizeTest } from '../../failures/explain/inline-summary.ts'

const network = { latency: uniform(ms(1), ms(1)) }
const summarize = (body: (sim: Sim) => unknown) => summarizeTest(body, { network })

/** Counts three messages that nothing else depends on. */
function addNoise(sim: Sim): void {
  sim.node('noise', (node) => {
    const state = { pings: 0 }
    node.onMessage(() => state.pings++)
    for (const nth of [1, 2, 3]) node.send('noise', { type: 'ping', nth })
    return state
  })
}

function startBank(sim: Sim) {
  addNoise(sim)
  const bank = sim.node('bank', (node) => {
    const account = { balance: 0 }
    node.onMessage(() => ++account.balance)
    return account
  })
  const client = sim.node('client', (node) => node)
  const depositTwice = async (method: 'send' | 'call' = 'send') => {
    for (const nth of [1, 2]) {
      await client.run((node) => node[method]('bank', { type: 'deposit', nth }))
      await sim.sleep(ms(10))
    }
  }
  return { depositTwice, isValid: () => (bank.value?.balance ?? 0) < 2 }
}

describe('the slice of a failed sim.always', { tags: 'slow' }, () => {
  it.each(['send', 'call'] as const)('has only the needed steps of node.%s', async (method) => {
    const summary = await summarize(async (sim) => {
      const { depositTwice, isValid } = startBank(sim)
      sim.always(isValid)
      await depositTwice(method)
    })
    expect(summary).toMatch(/These steps suffice.*balance: 0 → 1.*balance: 1 → 2/s)
    expect(summary).not.toContain('ping')
  })

  class Trap {
    #isArmed = false
    hasSprung = false
    constructor(node: SimNode) {
      node.onMessage(({ type }: { type: string }) => {
        if (type === 'arm') this.#isArmed = true
        else this.hasSprung = this.#isArmed
      })
    }
  }

  function createTrap(node: SimNode) {
    let isArmed = false
    const trap = { hasSprung: false }
    node.onMessage(({ type }: { type: string }) => {
      if (type === 'arm') isArmed = true
      else trap.hasSprung = isArmed
    })
    return trap
  }

  it.each([
    ['a private field', (node: SimNode) => new Trap(node)],
    ['a variable', createTrap],
  ])('keeps the step that changed %s, and not a repetition of it', async (_name, start) => {
    const summary = await summarize(async (sim) => {
      addNoise(sim)
      const trap = sim.node('trap', start)
      sim.node('relay', (node) =>
        node.onMessage(() => {
          node.send('trap', { type: 'arm' })
          node.send('trap', { type: 'step' })
        }),
      )
      sim.always(() => !trap.value?.hasSprung)
      sim.send('trap', { type: 'arm' })
      await sim.sleep(ms(10))
      await sim.call('relay', { type: 'go' })
    })
    expect(summary).toMatch(/These steps suffice.*isArmed: false → true/s)
  })
})

describe('a run of async code is folded', { tags: 'slow' }, () => {
  it.each<[string, (sim: Sim, bank: ReturnType<typeof startBank>) => Promise<void>]>([
    [
      'if an assertion of the body fails',
      async (_sim, { depositTwice, isValid }) => {
        await depositTwice()
        expect(isValid()).toBe(true)
      },
    ],
    [
      'if an assertion of a task fails',
      async (sim, { depositTwice, isValid }) => {
        const auditor = sim.node('auditor', () => {})
        await depositTwice()
        await auditor.run(() => expect(isValid()).toBe(true))
      },
    ],
    [
      'if a step of the body breaks the invariant',
      async (sim, { depositTwice, isValid }) => {
        let isDone = false
        sim.always(() => !isDone || isValid())
        await depositTwice()
        isDone = true
      },
    ],
    [
      'if the invariant fails after the faults have ended',
      async (sim, { depositTwice, isValid }) => {
        sim.always(isValid)
        await sim.endFaults()
        await depositTwice()
      },
    ],
    [
      'if it has a fake',
      async (sim, { depositTwice, isValid }) => {
        await sim.fake('store', { get: async () => 1 }).get()
        sim.always(isValid)
        await depositTwice()
      },
    ],
    [
      'if silence alone breaks the invariant',
      async (sim) => {
        const monitor = sim.node('monitor', (node) => {
          const state = { suspects: false }
          const timer = setTimeout(() => Object.assign(state, { suspects: true }), 20)
          node.onMessage(() => timer.refresh())
          return state
        })
        sim.always(() => !monitor.value?.suspects)
        await sim.sleep(ms(10))
        sim.send('monitor', { type: 'beat' })
        await sim.sleep(ms(100))
      },
    ],
  ])('%s', async (_name, body) => {
    const summary = await summarize((sim) => body(sim, startBank(sim)))
    expect(summary).toContain('ping')
    expect(summary).not.toContain('suffice')
  })

  it('if its slice is no shorter', async () => {
    const summary = await summarize(async (sim) => {
      const clock = sim.node('clock', () => {
        const state = { ticks: 0 }
        setInterval(() => state.ticks++, 10)
        return state
      })
      sim.always(() => clock.value?.ticks !== 50)
      await sim.sleep(ms(600))
    })
    expect(summary).toContain('more with variations')
    expect(summary).not.toContain('suffice')
  })
})
