import { type Scenario, simulate } from 'lightcone'

/** The recorded runs of each scenario. A deep hash also covers messages and final states. */
const recordedRuns = [
  { seed: 1, deepHash: false },
  { seed: 2, deepHash: true },
  { seed: 3, deepHash: false },
  { seed: 4, deepHash: true },
]

/** Imports a shipped scenario by its name, such as `raft/leader-crashes`. */
export async function importScenario(name: string): Promise<Scenario> {
  const url = new URL(`../../scenarios/${name}.ts`, import.meta.url)
  return (await import(/* @vite-ignore */ url.href)).default
}

/** Hashes the recorded runs of a scenario from index `start` to before `end`, by default all. */
export function hashRuns(scenario: Scenario, start?: number, end?: number): string[] {
  return recordedRuns.slice(start, end).map((options) => simulate(scenario, options).hash)
}
