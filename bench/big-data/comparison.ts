import { seconds } from 'lightcone'
import { type ObservedRun, runAndSample } from './observed-run.ts'

export interface Setting {
  readonly seed: number
  readonly iterations: number
  /** When a machine fails, in seconds. */
  readonly lossAt: number
}

export const defaultSetting: Setting = { seed: 1, iterations: 5, lossAt: 90 }

/** One engine's runs without and with the machine failure. */
export interface EngineResult {
  readonly name: string
  readonly withoutLoss: ObservedRun
  readonly withLoss: ObservedRun
}

export function runEngines({ seed, iterations, lossAt }: Setting): EngineResult[] {
  return ['MapReduce', 'Spark'].map((name) => {
    const run = (lossAt: number) =>
      runAndSample({ engine: name.toLowerCase(), iterations, lossAt }, seed)
    return { name, withoutLoss: run(0), withLoss: run(lossAt) }
  })
}

export const formatSeconds = (time: number): string => `${Math.round(time / seconds(1))} s`
export const formatGigabytes = (bytes: number): string => `${(bytes / 1e9).toFixed(1)} GB`

export function formatTable(results: readonly EngineResult[]): string {
  const rows: Record<string, (result: EngineResult) => string | number> = {
    '': ({ name }) => name,
    '---': () => '---',
    Time: ({ withoutLoss }) => formatSeconds(withoutLoss.took),
    'Bytes over the uplinks': ({ withoutLoss }) => formatGigabytes(withoutLoss.uplinkBytes),
    'Task attempts': ({ withoutLoss }) => withoutLoss.attempts,
    'Time with the loss': ({ withoutLoss, withLoss }) =>
      `${formatSeconds(withLoss.took)} (× ${(withLoss.took / withoutLoss.took).toFixed(2)})`,
    'Bytes over the uplinks with the loss': ({ withLoss }) => formatGigabytes(withLoss.uplinkBytes),
    'Further attempts that the loss takes': ({ withoutLoss, withLoss }) =>
      withLoss.attempts - withoutLoss.attempts,
  }
  return Object.entries(rows)
    .map(([title, cell]) => `| ${[title, ...results.map(cell)].join(' | ')} |`)
    .join('\n')
}
