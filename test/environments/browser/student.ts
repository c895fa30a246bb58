import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { strFromU8, strToU8, unzipSync, zipSync } from 'fflate'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import type { BuiltCommand } from '../../front-ends/cli/built-command.ts'

export const starter = 'export const takes: number | undefined = undefined\n'
export const solved = '// There and back again.\nexport const takes = 6\n'
export const unsolved = '// A first guess, one way.\nexport const takes = 3\n'

const judge = `import { defineNode, ms, scenario } from 'lightcone'
import { predict } from 'lightcone/course'
const idle = defineNode('idle', { initial: () => ({}) })
export default predict({
  world: scenario({ title: 'Idle', nodes: { idle: idle() }, until: ms(1) }),
  truth: () => ({ takes: TRUTH }),
})`

interface SiteOptions {
  readonly title?: string
  /** Each exercise has its name as its title. */
  readonly names?: readonly string[]
  readonly start?: string
  /** The right value of `takes`. */
  readonly truth?: number
}

/** Builds the site of a small course, and returns the URL of its page. */
export async function buildSite(
  command: BuiltCommand,
  folder: string,
  {
    title = 'Times',
    names = ['time/one', 'time/two'],
    start = starter,
    truth = 6,
  }: SiteOptions = {},
): Promise<string> {
  const links = names.map((name) => `- [${name}](${name})\n`).join('')
  command.write('course/course.md', `# ${title}\n\n## Time\n\n${links}`)
  for (const name of names) {
    const text = `# ${name}\n\nHow long?\n\n## Start\n\n\`\`\`ts answer\n${start}\`\`\`\n\n## Hint\n\nTwice.\n\n## Afterwards\n\nA round trip.\n`
    command.write(`course/${name}/exercise.md`, text)
    command.write(`course/${name}/solution.ts`, `// <answer>\n${solved}// </answer>\n`)
    command.write(`course/${name}/judge.ts`, judge.replace('TRUTH', `${truth}`))
  }
  expect((await command.run(['learn', '--course', 'course', '--site', folder])).err).toBe('')
  return pathToFileURL(join(command.folder, folder, 'index.html')).href
}

export function createZip(files: Record<string, string | Uint8Array>): Uint8Array {
  const entries = Object.entries(files).map(([path, content]) => [path, toBytes(content)])
  return zipSync(Object.fromEntries(entries))
}

function toBytes(content: string | Uint8Array): Uint8Array {
  return typeof content === 'string' ? strToU8(content) : content
}

/** The texts of a zip file, by their path within the course's folder. */
export function readZip(zip: Uint8Array): Record<string, string> {
  return Object.fromEntries(
    Object.entries(unzipSync(zip)).map(([path, bytes]) => [
      path.replace('lightcone-course/', ''),
      strFromU8(bytes),
    ]),
  )
}

/** Uses a course site in one tab, through its buttons and keys. */
export class Student {
  readonly page: Page
  url: string

  constructor(page: Page, url: string) {
    this.page = page
    this.url = url
  }

  /** Goes to a page of the site, without loading it again. */
  async open(name: string): Promise<void> {
    await this.page.goto(`${this.url}#${name}`)
    const shown = name === 'contents' ? '.standing' : `.lesson:has(h1:has-text("${name}")) .cm-line`
    await this.page.locator(shown).first().waitFor()
  }

  async reload(name: string): Promise<void> {
    await this.page.goto('about:blank')
    await this.open(name)
  }

  click(name: string | RegExp): Promise<void> {
    return this.page.getByRole('button', { name }).first().click()
  }

  async type(text: string): Promise<void> {
    await this.page.getByLabel('Your file').press('ControlOrMeta+a')
    await this.page.keyboard.press('Backspace')
    await this.page.keyboard.insertText(text)
  }

  async solve(name: string): Promise<void> {
    await this.open(name)
    await this.type(solved)
    await this.page.keyboard.press('Control+Enter')
    await this.page.waitForSelector('.verdict.passed')
  }

  async readEditor(label = 'Your file'): Promise<string> {
    return (await this.page.getByLabel(label).locator('.cm-line').allTextContents()).join('\n')
  }

  /** The texts under *Earlier versions*, newest first. */
  async readVersions(): Promise<string[]> {
    await this.click(/Earlier versions/)
    await this.page.waitForSelector('.versions')
    const texts = []
    for (const item of await this.page.locator('.versions li').all()) {
      await item.getByRole('button', { name: 'Show' }).click()
      await item.locator('.cm-line').first().waitFor()
      texts.push(await this.readEditor('An earlier version'))
    }
    await this.click(/Earlier versions/)
    return texts
  }

  /** The number of exercises that are done, once none is being checked. */
  async countDone(): Promise<number> {
    await this.open('contents')
    await this.page.getByText(/^Checking/).waitFor({ state: 'detached', timeout: 100_000 })
    return this.page.locator('li.done').count()
  }

  async download(button = 'Save them as files'): Promise<Uint8Array> {
    const [download] = await Promise.all([this.page.waitForEvent('download'), this.click(button)])
    return readFileSync(await download.path())
  }

  /** Returns the page's message. */
  async import(files: Record<string, string | Uint8Array>): Promise<string> {
    await this.reload('contents')
    await this.page.getByLabel('Import files').setInputFiles(
      Object.entries(files).map(([name, content]) => ({
        name,
        mimeType: 'application/octet-stream',
        buffer: Buffer.from(toBytes(content)),
      })),
    )
    return this.readStatus()
  }

  async readStatus(): Promise<string> {
    await this.page.locator('[role=status] p').first().waitFor()
    return (await this.page.locator('[role=status] p').allTextContents()).join('\n')
  }
}
