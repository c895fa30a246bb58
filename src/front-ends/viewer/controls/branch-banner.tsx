import type { JSX } from 'preact'
import { InevitabilityPanel } from '../forecast/inevitability-panel.tsx'
import type { ShownRun } from '../model/shown-run.ts'
import { describeChange } from '../model/what-if/changes.ts'
import { describeDifference } from '../model/what-if/difference.ts'
import { useViewer } from '../viewer-context.ts'
import { Button } from './button.tsx'

/**
 * Lists the what-if changes, summarizes their effect and switches between the two runs. The branch
 * is the baseline run repeated with those changes.
 */
export function BranchBanner(): JSX.Element | null {
  const viewer = useViewer()
  const { runs } = viewer
  const branch = runs.branch.value
  if (branch === null) return null
  const changes = runs.changes.value
  const descriptions = changes.map((change) =>
    describeChange(change, runs.baseline.value, runs.branchRun.value),
  )
  return (
    <section class="other-future" aria-label="What-if branch">
      <div class="run-switch" role="radiogroup" aria-label="Which run">
        <RunOption run={runs.baseline.value} isBranch={false} />
        {'run' in branch && <RunOption run={branch.run} isBranch />}
      </div>
      <p role="status">
        What if {descriptions.join('; ')}?{' '}
        {'problem' in branch ? (
          <b class="violated">{branch.problem}</b>
        ) : (
          <Difference branch={branch.run} />
        )}{' '}
        <Button title="Undo the last change" onClick={() => viewer.undoChange(changes.length - 1)}>
          Undo
        </Button>
      </p>
      {'run' in branch && <InevitabilityPanel />}
    </section>
  )
}

function Difference({ branch }: { branch: ShownRun }) {
  const { runs, colours } = useViewer()
  const divergedAt = runs.divergedAt.value
  if (divergedAt === null) return <b>It is the same run, to the last event.</b>
  const withMarks = (run: ShownRun) => ({ run, marks: colours.marks.value.get(run) ?? null })
  const [first, ...more] = describeDifference(
    withMarks(branch),
    withMarks(runs.baseline.value),
    divergedAt,
  )
  return (
    <>
      <b class={branch.recording.verdict}>{first}</b> {more.join(' ')}
    </>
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
