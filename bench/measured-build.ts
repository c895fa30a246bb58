import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { rolldown } from 'rolldown'

/** A built checkout of lightcone, and the figures that were measured with it. */
export class MeasuredBuild {
  readonly version: string
  readonly samples = new Map<string, number[]>()
  /** Why a figure has no samples. */
  readonly unavailable = new Map<string, string>()
  private readonly checkout: string
  private readonly project: string

  /** @param project A folder to create, in which the cases find `checkout` as `lightcone`. */
  constructor(checkout: string, project: string) {
    this.checkout = resolve(checkout)
    this.project = project
    this.version = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).version
  }

  async install(): Promise<void> {
    const { project } = this
    mkdirSync(join(project, 'node_modules'), { recursive: true })
    writeFileSync(join(project, 'package.json'), '{ "type": "module" }')
    symlinkSync(this.checkout, join(project, 'node_modules/lightcone'))
    symlinkSync(resolve('node_modules/fast-check'), join(project, 'node_modules/fast-check'))
    const input = resolve('bench/measure.ts')
    const bundle = await rolldown({ input, platform: 'node', external: /^lightcone/ })
    await bundle.write({ file: join(project, 'measure.mjs'), format: 'esm' })
    await bundle.close()
  }

  /** Adds one sample of a figure, from a fresh process. */
  measure(figure: string): void {
    if (this.unavailable.has(figure)) return
    const args = [join(this.project, 'measure.mjs'), ...figure.split(' ')]
    const printed = execFileSync(process.execPath, args, { encoding: 'utf8' })
    if (printed.startsWith('unavailable')) this.unavailable.set(figure, printed.trim())
    else this.samples.set(figure, [...(this.samples.get(figure) ?? []), Number(printed)])
  }
}
