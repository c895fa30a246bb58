import type { JSX } from 'preact'
import { formatCount } from '../../../simulator/kernel/number-format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { copyLink } from '../clipboard.ts'
import { Button } from '../controls/button.tsx'
import type { ShownRun } from '../model/shown-run.ts'
import { describeChange } from '../model/what-if/changes.ts'
import { useViewer } from '../viewer-context.ts'
import { ReplayButtons } from './replay-command.tsx'

/**
 * Lists the what-if changes, the verdict of the run with them (the branch) and its first divergence
 * from the baseline.
 */
export function BranchSummary(): JSX.Element | null {
  const viewer = useViewer()
  const { runs } = viewer
  const changes = runs.changes.value
  const branch = runs.branch.value
  if (branch === null) return null
  return (
    <section class="branch-summary" aria-label="The branch">
      <ol>
        {changes.map((change, index) => (
          <li key={index}>
            <span>{describeChange(change, runs.baseline.value, runs.branchRun.value)}</span>
            <Button
              aria-label="Undo this change"
              title="Undo this change"
              onClick={() => viewer.undoChange(index)}
            >
              ✕
            </Button>
          </li>
        ))}
      </ol>
      {'problem' in branch && (
        <p class="problem" role="alert">
          {branch.problem}
        </p>
      )}
      {'run' in branch && <BranchOutcome run={branch.run} />}
    </section>
  )
}

function BranchOutcome({ run }: { run: ShownRun }) {
  const { recording } = run
  const viewer = useViewer()
  const divergence = viewer.runs.divergence.value
  return (
    <>
      <p role="status">
        {divergence === null ? (
          'It is the same run, to the last event.'
        ) : (
          <>
            Both runs have the first {formatCount(divergence)} entries in common; they diverge at{' '}
            <Button class="link" onClick={() => viewer.select(divergence)}>
              {formatTime(viewer.runs.divergedAt.value!)}
            </Button>
            .
          </>
        )}
      </p>
      <p>
        Hash <code class="branch-hash">{recording.hash}</code>, {recording.verdict}
        {recording.violations.map(({ property }) => ` ✗ ${property}`)}
      </p>
      <p>
        <ReplayButtons run={run} /> <Button onClick={() => copyLink(viewer)}>Copy the link</Button>{' '}
        <Button onClick={() => viewer.setChanges([], false)}>
          Back to the {viewer.runs.baseline.value.name} run
        </Button>
      </p>
    </>
  )
}
