import { expect } from 'vitest'
import type { UiUpdate } from '../../../../../src/front-ends/cli/pages/ui-status-bar.ts'
import type { BuiltCommand } from '../../built-command.ts'
import { BackgroundCommand } from '../../started-command.ts'

/** A running `lightcone ui`. */
export class UiProcess extends BackgroundCommand {
  constructor(project: BuiltCommand, args: string) {
    super(project, `ui ${args} --no-open`)
  }

  async getAddress(): Promise<string> {
    await expect.poll(() => this.out).toContain('Ctrl-C')
    return /is at (http:\/\/127\.0\.0\.1:\d+\/)\n/.exec(this.out)![1]!
  }

  /** Returns the state above the page, followed by its text and that of an error page. */
  async readStatus(): Promise<string> {
    const html = await (await fetch(await this.getAddress())).text()
    const data = /const \{ current, labels, eventsPath \} = (.*)/.exec(html)![1]!
    const { state, summary, details = '' } = (JSON.parse(data).current as UiUpdate).status
    const error = state === 'error' ? /<pre>[\s\S]*?<p>/.exec(html)![0] : ''
    return `${state} ${summary}\n${details}${error}`
  }

  async waitFor(status: RegExp): Promise<void> {
    await expect.poll(() => this.readStatus()).toMatch(status)
  }
}
