import { describeChange } from './model/changes.ts'
import { differenceInWords } from './model/difference.ts'
import type { ShownRun } from './model/shown-run.ts'
import { RunSwitch } from './run-switch.tsx'
import { useStudio } from './studio-context.ts'

/** What was changed, in what the run came out otherwise for it, and which of the two one looks at. */
export function OtherFuture() {
  const studio = useStudio()
  const branch = studio.runs.branch.value
  if (branch === null) return null
  const changes = studio.runs.changes.value
  const own = changes.filter(({ type }) => type !== 'shrunk')
  const basis = studio.runs.basis.value.recording
  return (
    <section class="other-future" aria-label="The other future">
      <RunSwitch />
      {own.length > 0 && (
        <p role="status">
          What if {own.map((change) => describeChange(change, studio.runs.begunPlan, basis)).join('; ')}?{' '}
          {'problem' in branch ? (
            <b class="violated">{branch.problem}</b>
          ) : (
            <Difference branch={branch.run} />
          )}{' '}
          <button
            type="button"
            title="Take the last change back"
            onClick={() => studio.become(changes.slice(0, -1), true)}
          >
            Take it back
          </button>
        </p>
      )}
    </section>
  )
}

function Difference({ branch }: { branch: ShownRun }) {
  const studio = useStudio()
  const parting = studio.runs.parting.value
  if (parting === null) return <b>It is the same run, to the last event.</b>
  const marked = (run: ShownRun) => ({ run, marks: studio.colours.marks.value.get(run) ?? null })
  const { times } = branch.timeline
  const at = times[Math.min(parting, times.length - 1)]!
  const [first, ...more] = differenceInWords(marked(branch), marked(studio.runs.basis.value), at)
  return (
    <>
      <b class={branch.recording.verdict}>{first}</b> {more.join(' ')}
    </>
  )
}
