import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { onTestFinished } from 'vitest'
import type { Recording } from '../../../../src/failures/recording/recording.ts'
import type { ReportOrigin } from '../../../../src/failures/recording/report-origin.ts'
import { deserialize } from '../../../../src/simulator/data/serialize.ts'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'

/** Runs a script that prints a failure, with the built package, which alone has the viewer. */
export function writePageOfScript(script: string, files: Record<string, string> = {}) {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  project.link('node_modules/lightcone', builtPackage())
  for (const [path, text] of Object.entries(files)) project.write(path, text)
  project.write('failing.mjs', script)
  const options = { cwd: project.folder, encoding: 'utf8', stdio: 'pipe' } as const
  const out = execFileSync(process.execPath, ['failing.mjs'], options)
  return { out, url: /Viewer: (\S+)/.exec(out)![1]! }
}

/** Runs a failing inline test. */
export function writePageOfTest(
  preamble: string,
  body: string,
  files: Record<string, string> = {},
) {
  return writePageOfScript(
    `import assert from 'node:assert'
    import { crash, ms, seconds } from 'lightcone'
    import { simulated } from 'lightcone/inline'
    ${preamble}
    await simulated({ seeds: 1, corpus: false, until: seconds(20_000) }, async (sim) => {
      ${body}
    }).catch(({ message }) => console.log(message))`,
    files,
  )
}

/** Decodes the page that a failing inline test links to. */
export function readPageOfTest(...test: Parameters<typeof writePageOfTest>) {
  return readPage(writePageOfTest(...test).url)
}

export function readPage(url: string) {
  const html = readFileSync(new URL(url), 'utf8')
  const read = (id: string) => new RegExp(`id="lightcone-${id}">([^<]*)`).exec(html)![1]!
  const json = gunzipSync(Buffer.from(read('recording'), 'base64')).toString()
  const { explained } = deserialize(read('origin')) as ReportOrigin
  return { html, failure: explained!, recording: deserialize(json) as Recording }
}
