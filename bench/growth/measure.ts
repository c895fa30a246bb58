/** `measure.ts <case>`: measures one case at both lengths, and prints the two samples as JSON. */
import { Simulation } from 'lightcone'
import { growthCases } from './cases.ts'
import { transferCases } from './transfers.ts'

export interface Sample {
  readonly events: number
  /** The mean CPU time of all threads for one run. */
  readonly milliseconds: number
  /** The heap memory that the simulation holds at its end. */
  readonly megabytes: number
}

const createScenario = growthCases[process.argv[2]!]!
/** A search for faults reads the protocol of each connection. */
const recordCalls = process.argv[2]! in transferCases
const shortRunCount = 5

function simulateAt(scale: number): Simulation {
  const simulation = new Simulation(createScenario(scale), { seed: 1, recordCalls })
  const { verdict, violations } = simulation.run()
  if (verdict !== 'passed') throw new Error(`${verdict}: ${violations[0]?.message}`)
  return simulation
}

function measureHeap(): number {
  gc!()
  return process.memoryUsage().heapUsed / 2 ** 20
}

function measureSize(scale: number): Omit<Sample, 'milliseconds'> {
  const before = measureHeap()
  const simulation = simulateAt(scale)
  return { megabytes: measureHeap() - before, events: simulation.events }
}

function measureTime(scale: number, runCount: number): number {
  const before = process.cpuUsage()
  for (let run = 0; run < runCount; run++) simulateAt(scale)
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1_000 / runCount
}

// The untimed runs warm up both lengths, since a large run reaches code that a small one does not.
// The first keeps compiled code out of the sizes; the last restores what a full collection discards.
simulateAt(1)
const [short, long] = [measureSize(1), measureSize(10)]
simulateAt(1)
console.log(
  JSON.stringify([
    { ...short, milliseconds: measureTime(1, shortRunCount) },
    { ...long, milliseconds: measureTime(10, 1) },
  ]),
)
