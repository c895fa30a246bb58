import type { JSX } from 'preact'
import { formatTime } from '../../../simulator/kernel/time.ts'
import {
  findTurningPoint,
  findViolationEntry,
  futuresPerSample,
  getTransitionEntry,
} from '../model/what-if/failure-probability.ts'
import { useViewer } from '../viewer-context.ts'

/**
 * Plots, for each branch point, how many of the sampled futures (continuations with other seeds)
 * fail.
 * @param isByEvent space events evenly up to the failure, instead of showing the whole run to scale
 */
export function FailureRateCurve({
  isByEvent = false,
}: {
  isByEvent?: boolean
}): JSX.Element | null {
  const viewer = useViewer()
  const forecast = viewer.forecaster.forecast.value
  const run = viewer.run.value
  if (forecast === null || forecast.run !== run) return null
  const { samples, state } = forecast
  const { times, end } = run.timeline
  const violationEntry = Math.max(1, findViolationEntry(run))
  const toX = (entry: number) => (isByEvent ? entry / violationEntry : times[entry]! / end) * 100
  // Each sample has the index of the event after which it branches off, and its count of failures.
  const points = samples.map(
    ({ entry, failed }) => `${toX(entry)} ${100 - (failed / futuresPerSample) * 100}`,
  )
  const first = samples[0]?.entry ?? 0
  const line = [...points, ...(state === 'running' ? [] : [`${toX(violationEntry)} 0`])].join(' L')
  const last = toX(state === 'running' ? (samples.at(-1)?.entry ?? 0) : violationEntry)
  // The point after which at least 90% of futures fail. It is drawn only once the estimation has
  // run to completion (state 'whole').
  const turningPoint = toX(getTransitionEntry(findTurningPoint(samples)))
  return (
    <svg class="failure-rate" viewBox="0 0 100 100" preserveAspectRatio="none">
      <title>
        How many of {futuresPerSample} futures fail:{' '}
        {samples.map(({ at, failed }) => `${failed} from ${formatTime(at)} on`).join(', ')}
      </title>
      {points.length > 0 && (
        <>
          <path class="area" d={`M${toX(first)} 100 L${line} L${last} 100 Z`} />
          <path class="line" d={`M${line}`} />
        </>
      )}
      {state === 'whole' && <path class="turn" d={`M${turningPoint} 0 V100`} />}
    </svg>
  )
}
