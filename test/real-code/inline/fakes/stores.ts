// Fakes of the kinds that services have, and ways to run tests of them.

import { type Scenario, serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { runOnce } from '../run-once.ts'

export const sleep = (millis: number) => new Promise((resolve) => setTimeout(resolve, millis))

export const drops = serviceFaults({ kinds: ['drop'] })

/** Runs the systematic runs and a few seeds, and does not shrink. */
export const search = (faults: Scenario['faults'][number], body: (sim: Sim) => unknown) =>
  simulated({ seeds: 3, corpus: false, budget: 0, faults: [faults] }, body)

export async function retry<Result>(action: () => Promise<Result>): Promise<Result> {
  for (;;)
    try {
      return await action()
    } catch (error) {
      if (!/^(?:Connection|Crash)Error$/.test((error as Error).name)) throw error
      await sleep(3_000)
    }
}

/** Returns the types of the messages that a body sends to its fakes, which name its calls. */
export async function listCallNames(body: (sim: Sim) => unknown): Promise<string[]> {
  const [run] = await runOnce(body)
  return Object.keys(run!.stats.messages).filter((type) => type !== 'reply')
}

export class Store<Value = number> {
  readonly #rows = new Map<string, Value>()

  peek(key: string): Value | undefined {
    return this.#rows.get(key)
  }

  async get(key: string): Promise<Value> {
    return this.#rows.get(key)!
  }

  async put(key: string, value: Value): Promise<void> {
    this.#rows.set(key, value)
  }

  async update(key: string, change: (value: Value | undefined) => Value): Promise<void> {
    this.#rows.set(key, change(this.#rows.get(key)))
  }
}

export interface Transaction {
  list(): Promise<string[]>
  add(row: string): Promise<unknown>
}

/** Has one lock, and writes in place, so a transaction that is not rolled back shows. */
export class Database {
  rows: string[] = []
  private queue: Promise<unknown> = Promise.resolve()

  async getConnection() {
    const earlier = this.queue
    let release = () => {}
    this.queue = new Promise<void>((resolve) => {
      release = resolve
    })
    await earlier
    await sleep(5)
    let committed = [...this.rows]
    const undo = () => {
      this.rows = committed
    }
    return {
      list: async () => this.rows,
      add: async (row: string) => this.rows.push(row),
      commit: async () => {
        committed = [...this.rows]
      },
      rollback: async () => undo(),
      release,
      [Symbol.dispose]() {
        undo()
        release()
      },
    }
  }

  async transaction<Result>(work: (tx: Transaction) => Promise<Result>): Promise<Result> {
    const { list, add, rollback, release } = await this.getConnection()
    try {
      return await work({ list, add })
    } catch (error) {
      await rollback()
      throw error
    } finally {
      release()
    }
  }
}

/** Two nodes each add two rows atomically, and once. Returns the rows. */
export async function addPairs(
  sim: Sim,
  transact: (db: Database, work: (tx: Transaction) => Promise<void>) => Promise<void>,
): Promise<string[]> {
  const database = new Database()
  const db = sim.fake('db', database)
  const addPair = (name: string) =>
    transact(db, async (tx) => {
      if (!(await tx.list()).includes(name)) await Promise.all([tx.add(name), tx.add(`${name}!`)])
    })
  const nodes = ['api1', 'api2'].map((name) => sim.node(name, () => {}))
  await Promise.all(nodes.map(({ name, run }) => retry(() => run(() => addPair(name)))))
  await sim.endFaults()
  return database.rows
}

export const wholePairs = /^(?:api1,api1!,api2,api2!|api2,api2!,api1,api1!)$/
