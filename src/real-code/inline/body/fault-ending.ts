// How faults end in an inline test, and how long the test may take to recover from them.

import { isServiceFaults } from '../../../simulator/faults/service-faults.ts'
import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import {
  type DriverControl,
  settlingTime,
} from '../../../simulator/simulation/loop/driver-control.ts'
import type { Nodes, ScenarioParts } from '../../../simulator/simulation/scenario/scenario.ts'
import type { Sim } from '../sim-interface.ts'

type Parts = Omit<ScenarioParts<Nodes>, 'nodes'>

/** For the work that the body's requests have queued, whose calls must be failed too. */
const backgroundTime = seconds(2)

/**
 * TCP's backoff outlasts a silence, and a delay of the same data begins only after that. The waits
 * are limited, because a network with its own loss never stops retransmitting.
 */
const holdRoundsMax = 4

/** The most that `serviceFaults()` adds to the option `until`, in multiples of its longest fault. */
const extensionInFaults = 16

/**
 * Implements `sim.endFaults`. Faults at calls run their course first, because a short test would
 * otherwise never see a long outage.
 * @param isRestarting Whether an async node has yet to get as far as before it was stopped.
 */
export async function endFaults(
  control: DriverControl,
  { sleep, until }: Pick<Sim, 'sleep' | 'until'>,
  isRestarting: () => boolean,
  onEnded: () => void,
): Promise<void> {
  await sleep(backgroundTime)
  await sleep(control.stopFaults())
  control.heal()
  await until(() => !control.instances.some(({ isTerminating }) => isTerminating))
  await sleep(settlingTime)
  for (let round = 0; round < holdRoundsMax && control.getHoldTime() > 0; round++)
    await sleep(control.getHoldTime() + settlingTime)
  await until(() => !isRestarting())
  onEnded()
}

/** Some properties need the whole run, which then goes on after the body has returned. */
export function runsToEndTime({ holds = [] }: Parts): boolean {
  return holds.some(({ type }) => type === 'eventually' || type === 'distribution')
}

/**
 * Returns the times that replace those of a test with `serviceFaults()`. A later `until` leaves room
 * for `enforceDeadline`. A test that runs to its end gets the `healAt` of a scenario.
 */
export function adjustTimes(parts: Parts): Partial<Pick<Parts, 'until' | 'healAt'>> {
  const { faults, until, healAt } = parts
  const sources = Array.isArray(faults) ? faults.filter(isServiceFaults) : []
  if (sources.length === 0) return {}
  const longest = Math.max(until, ...sources.map(({ service }) => service.lastFor[1]))
  return {
    until: until + extensionInFaults * longest,
    ...(runsToEndTime(parts) && { healAt: healAt ?? Math.floor(until / 2) }),
  }
}

/**
 * Ends the run at `until`, unless a call has been failed. The test may then only be slow, as after
 * a timeout or a backoff, so it gets twice `until` and the faults' own time from their end.
 */
export function enforceDeadline(control: DriverControl, until: Micros): void {
  const checkAt = (time: Micros) =>
    control.setTimer(time, () => {
      const { endsBy = null, longestDuration = 0 } = control.getCallFaults() ?? {}
      const deadline = endsBy === null ? until : endsBy + longestDuration + 2 * until
      if (deadline > time) checkAt(deadline)
      else control.complete()
    })
  checkAt(until)
}
