import type { ShownRun } from '../exercises/exercise.ts'
import type { SiteContents, SiteViewer } from '../exercises/site-parts.ts'
import { loadChunk } from './chunk-loader.ts'

/** Everything needed to reproduce a run. */
export interface RunPageInput {
  readonly run: ShownRun
  /** The grader script; `answer` is the compiled answer. */
  readonly judge: string
  readonly answer: string
  /** The run's display name. */
  readonly scenario: string
}

export interface RunPage {
  readonly url: string
  /** Scripts to post to the page: opened from disk, it cannot load them itself. */
  readonly scripts: readonly {
    readonly type: string
    readonly text: string
    /** If set, the script is loaded only for runs that have a node of one of these kinds. */
    readonly kinds?: readonly string[]
  }[]
}

/** Builds the `--report` page in the browser. It re-runs the scenario, so what-if branches work. */
export async function createRunPage(
  { engine: version }: SiteContents,
  { run, judge, answer, scenario }: RunPageInput,
): Promise<RunPage> {
  const [engine, viewer] = await Promise.all([
    loadChunk<string>('engine'),
    // The chunk with the trace viewer.
    loadChunk<SiteViewer>('studio'),
  ])
  // The report's metadata: the page has the code (no `notLive` reason), but no explanation
  // (`told`).
  const origin = { engine: version, scenario, commands: [], notLive: null, told: null }
  const { world, property, plan } = run
  const rerunScript = [
    `lightconeLive = lightconeGrader.liveScenario(buildScenarios(answer)[${JSON.stringify(world)}], ${JSON.stringify(property)})`,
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
    scripts: [
      ...[engine, judge, answer, rerunScript].map((text) => ({ type: 'text/javascript', text })),
      ...viewer.views.map(({ kinds, script: text }) => ({ type: 'text/javascript', text, kinds })),
      { type: 'module', text: viewer.script },
    ],
  }
}
