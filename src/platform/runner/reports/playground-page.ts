import { checkStories } from '../../../failures/recording/story.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { escapeMarkup } from '../../../simulator/kernel/markup.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { resolveLibraryModule } from '../../package-paths.ts'
import { version } from '../../version.ts'
import { ModuleLoader } from '../loader/module-loader.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { renderPage } from './report-page.ts'
import { bundleForBrowser } from './scenario-bundle.ts'

/**
 * Renders a scenario's playground as one self-contained page.
 * @param hasGallery Whether the page links to `index.html`.
 * @throws UsageError if the scenario cannot run in a browser, or has a malformed story.
 */
export async function renderPlayground(
  { name, path }: ScenarioFile,
  { title, nodes }: Scenario,
  hasGallery: boolean,
): Promise<string> {
  const source = JSON.stringify({ engine: version, scenario: name })
  const { code, problem } = await bundleForBrowser([
    `import * as module from ${JSON.stringify(path)}`,
    `import { PlayableScenario } from ${JSON.stringify(resolveLibraryModule('failures/recording/playable-scenario'))}`,
    `globalThis.lightconePlayable = new PlayableScenario(module.default ?? module, { ...module }.lecture, ${source})`,
    'globalThis.lightconeLive = globalThis.lightconePlayable.live',
  ])
  if (code === null)
    throw new UsageError(
      `Expected a scenario that runs in a browser, got ${name}. ${problem} To view a recording of it: lightcone ui ${name}`,
    )
  const { lecture } = await new ModuleLoader().importFile(path)
  if (lecture) checkStories(lecture)
  const kinds = Object.values(nodes).map(({ kind }) => kind)
  const data = hasGallery ? '<meta itemprop="gallery" content="index.html">' : ''
  return renderPage({ title, kinds, code, data, app: 'play' })
}

/** An entry of the gallery. */
interface GalleryEntry {
  readonly file: string
  readonly title: string
}

/** Renders the gallery's list of playgrounds. A title has the form `Name: summary`. */
export function renderGallery(entries: readonly GalleryEntry[]): string {
  const links = entries.map(({ file, title }) => {
    const [name, summary] = escapeMarkup(title).split(': ')
    return `<a href="${file}"><b>${name}</b> ${summary}</a>`
  })
  const data = `<nav class="gallery"><h1>lightcone playground</h1>
<p>Each page runs a protocol's real code, and checks its safety properties while you break things.</p>
${links.join('\n')}</nav>`
  return renderPage({ title: 'lightcone playground', kinds: [], code: null, data, app: null })
}
