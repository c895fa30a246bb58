import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { nameGraderScript } from '../exercises/answer-locations.ts'
import type { ShownRun } from '../exercises/exercise.ts'
import type { Judge } from '../exercises/judge.ts'
import type { SiteContents, SiteViewer } from '../exercises/site-parts.ts'
import { loadChunk } from './chunk-loader.ts'

/**
 * A button that opens a run in the viewer, in a modal dialog. `parts` has everything needed to
 * reproduce the run.
 */
export function RunDialog({
  contents,
  parts,
}: {
  contents: SiteContents
  parts: RunPageInput
}): JSX.Element {
  const openPage = useSignal<RunPage | null>(null)
  const dialog = useRef<HTMLDialogElement>(null)
  const page = openPage.value
  useEffect(() => {
    if (page === null) return
    dialog.current!.showModal()
    return () => URL.revokeObjectURL(page.url)
  }, [page])
  const open = async () => {
    openPage.value = await createRunPage(contents, parts)
  }
  const close = () => {
    openPage.value = null
  }
  return (
    <>
      <button type="button" onClick={open}>
        Inspect this run
      </button>
      {page && (
        <dialog class="picture" ref={dialog} onClose={close}>
          <button type="button" onClick={close}>
            Back to the exercise
          </button>
          <iframe
            title="The run"
            src={page.url}
            onLoad={({ currentTarget }) =>
              currentTarget.contentWindow!.postMessage(page.scripts, '*')
            }
          />
        </dialog>
      )}
    </>
  )
}

/** Everything needed to reproduce a run. */
interface RunPageInput {
  readonly run: ShownRun
  readonly judge: Judge
  /** The script of the compiled answer. */
  readonly answer: string
  /** The run's display name. */
  readonly scenario: string
}

type RunPage = Awaited<ReturnType<typeof createRunPage>>

/** Builds the `--report` page in the browser. It re-runs the scenario, so what-if branches work. */
async function createRunPage(
  { engine: version }: SiteContents,
  { run, judge, answer, scenario }: RunPageInput,
) {
  const [engine, viewer] = await Promise.all([
    loadChunk<string>('engine'),
    // The chunk with the trace viewer.
    loadChunk<SiteViewer>('studio'),
  ])
  const origin = {
    engine: version,
    scenario,
    commands: [],
    notLive: null,
    explained: null,
    isLesson: true,
  }
  const { world, property, plan } = run
  const rerunScript = [
    `lightconeScenarios = ${judge.code}.worlds(lightconeGrader.loadAnswer(lightconeAnswer, ${JSON.stringify(judge.rules)}))`,
    `lightconeLive = lightconeGrader.liveScenario(lightconeScenarios[${JSON.stringify(world)}], ${JSON.stringify(property)})`,
    `lightconeRecording = lightconeLive.record(${JSON.stringify(plan)})`,
  ].join('\n')
  // The blob page inherits this page's Content Security Policy.
  const { nonce } = document.querySelector<HTMLScriptElement>('script[nonce]')!
  const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>A run</title>
<style>${viewer.style}</style>
<div id="page"></div>
<script type="application/json" id="lightcone-origin">${JSON.stringify(origin).replaceAll('<', '\\u003c')}</script>
<script nonce="${nonce}">
  addEventListener('message', ({ data }) => {
    for (const { type, text, kinds } of data) {
      if (kinds && !lightconeRecording.nodes.some(({ kind }) => kinds.includes(kind))) continue
      const script = document.createElement('script')
      Object.assign(script, { type, text, nonce: '${nonce}' })
      document.body.append(script)
    }
  }, { once: true })
</script>
</html>`
  return {
    url: URL.createObjectURL(new Blob([page], { type: 'text/html' })),
    /**
     * Scripts to post to the page: opened from disk, it cannot load them itself. One with `kinds` is
     * loaded only for runs that have a node of one of these kinds.
     */
    scripts: [
      ...[engine, answer, nameGraderScript(rerunScript, 'judge')].map((text) => ({
        type: 'text/javascript',
        text,
      })),
      ...viewer.views.map(({ kinds, script: text }) => ({ type: 'text/javascript', text, kinds })),
      { type: 'module', text: viewer.script },
    ],
  }
}
