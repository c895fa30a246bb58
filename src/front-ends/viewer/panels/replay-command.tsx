import type { JSX } from 'preact'
import { formatPlanFile, planTokenPrefix } from '../../../failures/replay/plan-file.ts'
import { copy } from '../clipboard.ts'
import { Button } from '../controls/button.tsx'
import type { ShownRun } from '../model/shown-run.ts'
import type { Viewer } from '../viewer.ts'
import { useViewer } from '../viewer-context.ts'

/** The limit of cmd.exe is 8,191 characters. */
const commandLengthMax = 8_000
const planFileName = 'plan.json'

/** The command that repeats the run that is shown. */
export function ReplayCommand(): JSX.Element | null {
  const viewer = useViewer()
  const run = viewer.run.value
  const command = formatReplayCommand(viewer, run)
  if (command === null) return null
  return (
    <section class="replay-command">
      <h3>To see it again</h3>
      {command.endsWith(` ${planFileName}`) && <p>Save its plan as {planFileName}, and run:</p>}
      <pre>{command}</pre>
      <ReplayButtons run={run} />
    </section>
  )
}

/** Copies a run's command, or its plan: all its inputs, such as the seed, faults and workload. */
export function ReplayButtons({ run }: { run: ShownRun }): JSX.Element {
  const viewer = useViewer()
  const copyPlan = () => copy(viewer, formatPlan(viewer, run), 'The plan is copied, as JSON.')
  const copyCommand = () =>
    copy(viewer, formatReplayCommand(viewer, run)!, 'The command is copied.')
  return (
    <>
      {viewer.embedded.origin.replay && <Button onClick={copyCommand}>Copy its command</Button>}{' '}
      {run.live && <Button onClick={copyPlan}>Copy its plan</Button>}
    </>
  )
}

function formatReplayCommand(viewer: Viewer, run: ShownRun): string | null {
  const { commands, replay } = viewer.embedded.origin
  if (replay === undefined) return null
  if (run === viewer.runs.original) return commands.join('\n')
  if (run === viewer.runs.shrunk) return replay.shrunk
  const command = `${replay.launcher} ${planTokenPrefix}${toBase64Url(formatPlan(viewer, run))}`
  return command.length <= commandLengthMax ? command : `${replay.launcher} ${planFileName}`
}

function formatPlan({ embedded }: Viewer, { recording, live }: ShownRun): string {
  const { property } = live!
  const source = { scenario: embedded.origin.scenario, ...(property !== null && { property }) }
  return formatPlanFile(recording.plan, source)
}

function toBase64Url(text: string): string {
  return new TextEncoder().encode(text).toBase64({ alphabet: 'base64url', omitPadding: true })
}
