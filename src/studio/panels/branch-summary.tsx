import { serialize } from '../../data/serialize.ts'
import { formatTime } from '../../kernel/time.ts'
import { copy, copyAddress } from '../copying.ts'
import { grouped } from '../digits.ts'
import { describeChange } from '../model/changes.ts'
import { useStudio } from '../studio-context.ts'

/** What was changed, what came of it, and where the two runs part. */
export function BranchSummary() {
  const studio = useStudio()
  const changes = studio.runs.changes.value
  const branch = studio.runs.branch.value
  if (changes.length === 0) return null
  return (
    <section class="branch-summary" aria-label="The branch">
      <ol>
        {changes.map((change, index) => (
          <li key={serialize(change)}>
            <span>{describeChange(change, studio.runs.begunPlan, studio.runs.basis.value.recording)}</span>
            <button
              type="button"
              aria-label="Take this change back"
              title="Take this change back"
              onClick={() => studio.become(changes.toSpliced(index, 1), studio.runs.looksAtBranch.value)}
            >
              ✕
            </button>
          </li>
        ))}
      </ol>
      {branch !== null && 'problem' in branch && (
        <p class="problem" role="alert">
          {branch.problem}
        </p>
      )}
      {branch !== null && 'run' in branch && <Outcome />}
    </section>
  )
}

function Outcome() {
  const studio = useStudio()
  const branch = studio.runs.branch.value
  if (branch === null || !('run' in branch)) return null
  const { recording, timeline } = branch.run
  const parting = studio.runs.parting.value
  const copyPlan = () => copy(studio, serialize(recording.plan), 'The plan is copied, as JSON.')
  return (
    <>
      <p role="status">
        {parting === null ? (
          'It is the same run, to the last event.'
        ) : (
          <>
            Both runs have the first {grouped(parting)} entries in common; they part at{' '}
            <button type="button" class="link" onClick={() => studio.go(parting)}>
              {formatTime(timeline.times[Math.min(parting, timeline.length - 1)]!)}
            </button>
            .
          </>
        )}
      </p>
      <p>
        Hash <code class="branch-hash">{recording.hash}</code>, {recording.verdict}
        {recording.violations.map(({ property }) => ` ✗ ${property}`)}
      </p>
      <p>
        <button type="button" onClick={copyPlan}>
          Copy its plan
        </button>{' '}
        <button type="button" onClick={() => copyAddress(studio)}>
          Copy the address
        </button>{' '}
        <button type="button" onClick={() => studio.become([], false)}>
          Back to the original
        </button>
      </p>
    </>
  )
}
