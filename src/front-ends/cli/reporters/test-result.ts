import type { Status } from '../output/colors.ts'

/** The result of a scenario in the form that CI systems show. */
export interface TestResult {
  readonly name: string
  /** The scenario's file; `null` for a result that concerns the whole run. */
  readonly path: string | null
  readonly status: Status
  /** One line. */
  readonly summary: string
  /** The failures with their replay commands. May be empty, and may contain colours. */
  readonly details: string
  /** Wall-clock time; absent if it was not measured. */
  readonly elapsedMs?: number | undefined
}
