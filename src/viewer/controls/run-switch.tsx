import type { ShownRun } from '../model/shown-run.ts'
import { useViewer } from '../viewer-context.ts'

/** Switches between the baseline run and the branch, its re-run with what-if changes. */
export function RunSwitch() {
  const viewer = useViewer()
  const branch = viewer.runs.branch.value
  if (branch === null) return null
  return (
    <div class="run-switch" role="radiogroup" aria-label="Which run">
      <RunOption run={viewer.runs.baseline.value} isBranch={false} />
      {'run' in branch && <RunOption run={branch.run} isBranch />}
    </div>
  )
}

function RunOption({ run, isBranch }: { run: ShownRun; isBranch: boolean }) {
  const viewer = useViewer()
  const { recording, name } = run
  const violatedProperty = recording.violations[0]?.property
  return (
    <label class={recording.verdict}>
      <input
        type="radio"
        name="run"
        checked={viewer.run.value === run}
        onChange={() => viewer.switchRun(isBranch)}
      />
      <b>{name}</b> {violatedProperty === undefined ? recording.verdict : `✗ ${violatedProperty}`}
    </label>
  )
}
