// Tiny HTTP services for inline tests, each with a bug and its fix. `store` is a fake that the test
// can inspect, and `api` the code under test.

import { ms, races, type Scenario, seconds, serviceFaults } from 'lightcone'

/** Handles a request's body, and returns that of the reply. */
export type Routes = Record<string, (body: string) => string | Promise<string>>

/** Sends `'PUT /path'` until it is answered, and returns the reply's body. */
export type Request = (route: string, body?: string) => Promise<string>

interface Instance {
  readonly createStore: () => Routes
  /** One operation of `api`. */
  readonly operate: (request: Request, id: number) => Promise<unknown>
  /** Evaluated once all operations have returned and the faults have ended. */
  readonly isCorrect: (ids: readonly number[]) => boolean
}

interface Service {
  /** One of these faults at one call shows the bug. */
  readonly faults: Scenario['faults'][number]
  /** @param hasBug Whether the operation with this id has it. */
  readonly create: (hasBug: (id: number) => boolean) => Instance
}

const lastFor = [ms(1), seconds(1)] as const

export const sleep = (millis: number) => new Promise((resolve) => setTimeout(resolve, millis))

export const services = {
  /** The bug sends no idempotency key. */
  payments: {
    faults: serviceFaults({ kinds: ['drop', 'close'], lastFor }),
    create(hasBug) {
      const charges: string[] = []
      return {
        createStore: () => ({
          'POST /charges'(key) {
            if (key === '' || !charges.includes(key)) charges.push(key)
            return 'charged'
          },
        }),
        operate: (request, id) => request('POST /charges', hasBug(id) ? '' : String(id)),
        isCorrect: (ids) => charges.length === ids.length,
      }
    },
  },
  /** The bug acknowledges a write before it is saved. */
  documents: {
    faults: serviceFaults({ kinds: ['kill'], nodes: ['store'], lastFor }),
    create(hasBug) {
      const saved = new Set<number>()
      return {
        createStore: () => ({
          'PUT /documents'(body) {
            const id = Number(body)
            if (hasBug(id)) setTimeout(() => saved.add(id), 500)
            else saved.add(id)
            return 'saved'
          },
        }),
        operate: (request, id) => request('PUT /documents', String(id)),
        isCorrect: (ids) => ids.every((id) => saved.has(id)),
      }
    },
  },
  /** The bug waits a while for its first write, instead of for the reply. */
  orders: {
    faults: races({ lastFor }),
    create(hasBug) {
      const states = new Map<string, string>()
      const setState = (state: string) => (id: string) => {
        states.set(id, state)
        return state
      }
      return {
        createStore: () => ({ 'PUT /placed': setState('placed'), 'PUT /paid': setState('paid') }),
        async operate(request, id) {
          const placed = request('PUT /placed', String(id))
          await (hasBug(id) ? sleep(100) : placed)
          await Promise.all([placed, request('PUT /paid', String(id))])
        },
        isCorrect: (ids) => ids.every((id) => states.get(String(id)) === 'paid'),
      }
    },
  },
} satisfies Record<string, Service>
