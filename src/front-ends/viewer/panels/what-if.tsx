import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { getOriginalSeed } from '../../../search/runs/run-name.ts'
import { serialize } from '../../../simulator/data/serialize.ts'
import type { Fault } from '../../../simulator/faults/fault.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { PartitionShape } from '../../../simulator/network/partition.ts'
import { Button } from '../controls/button.tsx'
import { delayPin, dropPin } from '../model/what-if/changes.ts'
import { pinSentMessage } from '../model/what-if/pins.ts'
import { describeRemoval, listRemovals, listShorteningPins } from '../model/what-if/removals.ts'
import { useViewer } from '../viewer-context.ts'
import { BranchSummary } from './branch-summary.tsx'

const durations = [
  ['until the end', null],
  ['for 50 ms', 50_000],
  ['for 200 ms', 200_000],
  ['for 1 s', 1_000_000],
  ['for 5 s', 5_000_000],
] as const

/**
 * The form for re-running with a change ("what if") at the current time. It needs the runnable
 * scenario (`live`); `notLive` says why a page lacks that.
 */
export function WhatIf(): JSX.Element {
  const viewer = useViewer()
  const { run, playhead, embedded } = viewer
  const { recording } = run.value
  const ids = recording.nodes.map(({ id }) => id)
  const selectedNode = useSignal(ids[0]!)
  const duration = useSignal<Micros | null>(null)
  const seed = useSignal('')
  const node = selectedNode.value
  const now = playhead.value
  if (embedded.live === null)
    return (
      <p class="empty">
        What-if changes need the scenario's code, which this page lacks. {embedded.origin.notLive}
      </p>
    )
  const inject = (fault: Fault) =>
    viewer.addChange({ type: 'inject', timed: { at: now + 1, fault } })
  const lasts = duration.value === null ? {} : { lasts: duration.value }
  const nodeFaults: Record<string, Fault> = {
    crashes: { type: 'crash', node, ...lasts },
    restarts: { type: 'restart', node },
    'is paused': { type: 'pause', node, ...lasts },
    resumes: { type: 'resume', node },
    'is cut off': { type: 'partition', cut: { shape: 'isolate', node }, ...lasts },
    'loses its disk': { type: 'wipe', node, ...lasts },
    'has its clock set 500 ms forward': { type: 'clockJump', node, by: 500_000 },
  }
  return (
    <div class="what-if">
      <BranchSummary />
      <Removals />
      <p class="moment">
        What if, from <b>{formatTime(now)}</b> on …
      </p>
      <fieldset>
        <legend>a node</legend>
        <select
          aria-label="Node"
          value={node}
          onChange={(event) => {
            selectedNode.value = event.currentTarget.value
          }}
        >
          {ids.map((id) => (
            <option key={id}>{id}</option>
          ))}
        </select>{' '}
        <select
          aria-label="How long"
          value={String(duration.value)}
          onChange={(event) => {
            duration.value = durations[event.currentTarget.selectedIndex]![1]
          }}
        >
          {durations.map(([label, time]) => (
            <option key={label} value={String(time)}>
              {label}
            </option>
          ))}
        </select>
        <div class="choices">
          {Object.entries(nodeFaults).map(([label, fault]) => (
            <Button key={label} onClick={() => inject(fault)}>
              {label}
            </Button>
          ))}
        </div>
      </fieldset>
      <fieldset>
        <legend>the network</legend>
        <PartitionForm ids={ids} cut={(cut) => inject({ type: 'partition', cut, ...lasts })} />
        <Button onClick={() => inject({ type: 'heal' })}>Heal all links</Button>
      </fieldset>
      <fieldset>
        <legend>a message in flight</legend>
        <MessageChanges />
      </fieldset>
      <fieldset>
        <legend>the whole run had another seed</legend>
        <form
          onSubmit={(event) => {
            event.preventDefault()
            if (seed.value.trim() !== '')
              viewer.addChange({ type: 'seed', seed: seed.value.trim() })
          }}
        >
          <input
            aria-label="Seed"
            placeholder={getOriginalSeed(recording.plan.seed)}
            value={seed.value}
            onInput={(event) => {
              seed.value = event.currentTarget.value
            }}
          />{' '}
          <button type="submit">Run it</button>
        </form>
      </fieldset>
    </div>
  )
}

/** Removes one of the faults of the run that is shown. */
function Removals() {
  const viewer = useViewer()
  const run = viewer.run.value
  const { baseline, explained, changes } = viewer.runs
  const failure = baseline.value === explained && viewer.embedded.origin.explained
  const pins = failure ? listShorteningPins(explained.recording.plan, failure.necessary) : []
  // The baseline still has the faults that the branch lacks.
  const hidden = new Set([...changes.value, ...pins].map((change) => serialize(change)))
  const removals = listRemovals(run.recording.plan).filter((each) => !hidden.has(serialize(each)))
  if (removals.length === 0) return null
  return (
    <fieldset class="removals">
      <legend>What if a fault was not injected</legend>
      <ul class="plain">
        {removals.map((removal) => (
          <li key={serialize(removal)}>
            <Button onClick={() => viewer.addChange(removal)}>without</Button>{' '}
            {describeRemoval(removal, run)}
          </li>
        ))}
      </ul>
    </fieldset>
  )
}

/** Drops or delays one of the messages in flight. */
function MessageChanges() {
  const viewer = useViewer()
  const { run, playhead } = viewer
  const { flightIndex, recording } = run.value
  const now = playhead.value
  const inFlight = flightIndex.at(now).filter(({ sent, status }) => sent >= 0 && status !== 'lost')
  if (inFlight.length === 0) return <p class="empty">None is in flight at this moment.</p>
  return (
    <ul class="plain">
      {inFlight.map((flight) => {
        // A pin fixes the delays of one message.
        const pin = pinSentMessage(recording, flight.sent)
        return (
          <li key={`${flight.sent} ${flight.due}`}>
            <Button onClick={() => viewer.addChange({ type: 'pin', pin: dropPin(pin) })}>
              drop
            </Button>{' '}
            <Button onClick={() => viewer.addChange({ type: 'pin', pin: delayPin(pin, 100_000) })}>
              +100 ms
            </Button>{' '}
            {pin.from} → {pin.to} {flight.message.type}
          </li>
        )
      })}
    </ul>
  )
}

/** Partitions the selected nodes from all others, by calling `cut` with the two groups. */
function PartitionForm({
  ids,
  cut,
}: {
  ids: readonly string[]
  cut: (shape: PartitionShape) => void
}) {
  const side = useSignal<ReadonlySet<string>>(new Set())
  const others = ids.filter((id) => !side.value.has(id))
  const toggle = (id: string) => {
    const next = new Set(side.value)
    if (!next.delete(id)) next.add(id)
    side.value = next
  }
  const isValid = side.value.size > 0 && others.length > 0
  return (
    <div class="partition-form">
      {ids.map((id) => (
        <label key={id}>
          <input type="checkbox" checked={side.value.has(id)} onChange={() => toggle(id)} /> {id}
        </label>
      ))}
      <Button
        disabled={!isValid}
        onClick={() => cut({ shape: 'groups', groups: [[...side.value], others] })}
      >
        {isValid
          ? `Cut {${[...side.value].join(' ')} | ${others.join(' ')}}`
          : 'Partition the selected nodes from the rest'}
      </Button>
    </div>
  )
}
