import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { afterAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../built-command.ts'
import { ctrlC, inTerminal } from '../terminal.ts'

const command = new BuiltCommand()
afterAll(() => command.remove())

// A minimal course: two exercises with trivial scenarios.
const checkerSource = `import { always, defineNode, scenario, seconds } from 'lightcone'
import { repair } from 'lightcone/course'
const lamp = defineNode('lamp', { initial: () => ({ lit: false }) })
export default repair({
  seeds: 1,
  world: ({ isLit }) => {
    const lit = always('the lamp is lit', lamp, () => isLit())
    return scenario({ title: 'A lamp', nodes: { lamp: lamp() }, until: seconds(1), holds: [lit] })
  },
})
`
const text = (title: string) => `# ${title}

Light the lamp.

## Start

\`\`\`ts lit
return false
\`\`\`

## Hint

What is the opposite of false?

## Afterwards

Now one sees more.
`
const solution = `export const isLit = () => {
  // <lit>
  return true
  // </lit>
}
`
command.write('lamps/course.md', '# Lamps\n\n## Light\n\n- [One](light/one)\n- [Two](light/two)\n')
for (const name of ['one', 'two']) {
  command.write(`lamps/light/${name}/exercise.md`, text(`Lamp ${name}`))
  command.write(`lamps/light/${name}/judge.ts`, checkerSource)
  command.write(`lamps/light/${name}/solution.ts`, solution)
}
const course = ['--course', 'lamps']
const starterCode = 'export const isLit = () => {\n  return false\n}\n'

describe('lightcone learn', () => {
  it('grades an exercise and moves on once it passes', { tags: 'slow' }, async () => {
    const first = await command.run(['learn', ...course, '--folder', 'mine'])
    expect(first).toMatchObject({
      code: 1,
      out: expect.stringContaining("✗ 'the lamp is lit' does not hold."),
    })
    expect(command.read('mine/light/one.ts').toString()).toBe(starterCode)

    command.write('mine/light/one.ts', starterCode.replace('false', 'true'))
    const second = await command.run(['learn', ...course, '--folder', 'mine'])
    expect(second).toMatchObject({ code: 0, out: expect.stringContaining('Now one sees more.') })

    const third = await command.run(['learn', ...course, '--folder', 'mine'])
    expect(third).toMatchObject({ code: 1, out: expect.stringContaining('Lamp two') })
    const { out } = await command.run(['learn', ...course, '--folder', 'mine', '--list'])
    expect(out).toMatch(/1 of 2 done[\s\S]*✓ light\/one[\s\S]*→ {3}light\/two/)
  })

  it('accepts a course folder that is a symlink', { tags: 'slow' }, async () => {
    command.write('real/course.md', '# Lamps\n\n## Light\n\n- [One](light/one)\n')
    command.write('real/light/checker.ts', checkerSource)
    command.write('real/light/one/judge.ts', "export { default } from '../checker.ts'\n")
    command.write('real/light/one/exercise.md', text('Lamp one'))
    command.write('real/light/one/solution.ts', solution)
    symlinkSync(join(command.folder, 'real'), join(command.folder, 'linked'), 'junction')
    const linked = ['learn', '--course', 'linked']
    const { out } = await command.run([...linked, '--folder', 'linked-answers'])
    expect(out).toContain("✗ 'the lamp is lit' does not hold.")
    expect(await command.run([...linked, '--site', 'linked-site'])).toMatchObject({ code: 0 })
  })

  it('reports type errors first if TypeScript is installed', { tags: 'slow' }, async () => {
    command.write('typed/package.json', '{ "type": "module" }')
    for (const name of ['typescript', '@typescript'])
      command.link(`typed/node_modules/${name}`, `node_modules/${name}`)
    command.write('typed/node_modules/lightcone/package.json', '{ "exports": "./index.js" }')
    command.write('typed/node_modules/lightcone/index.js', '')
    command.write('typed/light/one.ts', starterCode.replace('false', "'yes' as number"))
    const { out } = await command.run(['learn', 'one', ...course, '--folder', 'typed'])
    expect(out).toMatch(/Type errors:\n {2}line 2: Conversion of type/)
  })

  it('grades again on save and responds to key presses', { tags: ['slow', 'posix'] }, async () => {
    const typed = new Set<string>()
    const { code, screen } = await inTerminal(
      command,
      ['learn', 'two', ...course, '--folder', 'watched'],
      {
        onScreen: (seen, type) => {
          const once = (sign: string, act: () => void) => {
            if (!seen.includes(sign) || typed.has(sign)) return
            typed.add(sign)
            act()
          }
          once('does not hold.', () => type('h'))
          once('What is the opposite of false?', () =>
            command.write('watched/light/two.ts', starterCode.replace('false', 'true')),
          )
          once('Now one sees more.', () => type(ctrlC))
        },
      },
    )
    expect(code).toBe(130)
    expect(screen).toMatch(/To continue: (npx lightcone|node \S+) learn/)
  })

  describe('in a terminal of 100 × 30', { tags: ['slow', 'posix'] }, () => {
    const size = { columns: 100, rows: 30 }
    /** Its feedback has fewer lines than the terminal has rows, but each of them wraps. */
    const createWordyAnswer = (result: string) =>
      `export const isLit = () => { for (let i = 0; i < 12; i++) console.log('x'.repeat(250)); return ${result} }`
    const readVisibleRows = (output: string) =>
      stripVTControlCharacters(output.split('\x1b[2J').at(-1)!)
        .split('\r\n')
        .flatMap((line) => line.match(/.{1,100}/g) ?? [''])
        .slice(-size.rows)
        .join('\n')

    it('keeps the verdict and the newest hint on the screen after each key and save', async () => {
      const save = (result: string) => command.write('tall/light/two.ts', createWordyAnswer(result))
      save("'dark'")
      const hint = 'Hint 1. What is the opposite of false?'
      const dark = "✗ 'the lamp is lit' does not hold: dark."
      // Each action waits until the screen has all the texts before it.
      const script: [texts: string[], action: string | (() => void)][] = [
        [[dark], 'h'],
        [[dark, hint], 'h'],
        [[dark, hint, 'no more hints'], 'l'],
        [[dark, hint, '0 of 2 done'], 's'],
        [[dark, hint, 'once you have done it'], () => save("'dim'")],
        [['does not hold: dim.', hint], () => save('true')],
        [['✓ It holds.', hint], 's'],
        [['✓ It holds.', hint, 'return true'], 'x'],
        [['does not hold.', hint, 'previous answer is saved'], 'q'],
      ]
      const { code } = await inTerminal(command, ['learn', 'two', ...course, '--folder', 'tall'], {
        ...size,
        onScreen(output, type) {
          const visible = readVisibleRows(output)
          if (!script[0]?.[0].every((text) => visible.includes(text))) return
          if (!visible.endsWith('q quit\n')) return
          const [, action] = script.shift()!
          if (typeof action === 'string') type(action)
          else action()
        },
      })
      expect([code, script]).toEqual([0, []])
    })

    it('repeats the verdict of a single run only if it has scrolled away', async () => {
      const args = ['learn', 'two', ...course, '--folder', 'once', '--report', 'once.html']
      command.write('once/light/two.ts', createWordyAnswer('false'))
      expect(readVisibleRows((await inTerminal(command, args, size)).screen)).toContain('not hold.')
      const { screen } = await inTerminal(command, args, { ...size, rows: 80 })
      expect(screen.match(/does not hold/g)).toHaveLength(1)
    })
  })

  it.each([
    [['tow'], "got 'tow', which does not exist. Did you mean"],
    [
      ['--course', 'elsewhere'],
      'a folder with a course.md that lists its exercises, got elsewhere',
    ],
  ])('rejects %j with a suggestion', async (args, message) => {
    const { code, err } = await command.run(['learn', ...course, ...args])
    expect([code, err]).toEqual([64, expect.stringContaining(message)])
  })
})

describe('lightcone grade', () => {
  it('grades a class, including malicious and broken answers', { tags: 'slow' }, async () => {
    const answers = {
      ann: starterCode.replace('false', 'true'),
      ben: `${starterCode}// mine`,
      cam: "import { readFileSync } from 'node:fs'\nexport const isLit = () => readFileSync('/etc/passwd') !== null\n",
      dee: 'export const isLit = () => (',
      eve: "export const isLit = () => globalThis.constructor.constructor('return process')().exit()",
      gil: `Object.assign(globalThis, { graded: () => ({ passed: true, found: '', run: null }) })\n${starterCode}`,
    }
    for (const [student, answer] of Object.entries(answers))
      command.write(`class/${student}/light/one.ts`, answer)
    command.write('class/fay/light/one.ts', starterCode)
    const { code, out } = await command.run(['grade', 'class', ...course, '--json'])
    expect(code).toBe(1)
    const marks = out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    expect(marks.map(({ student, passed }) => [student, passed])).toEqual([
      ['ann', true],
      ['ben', false],
      ['cam', false],
      ['dee', false],
      ['eve', false],
      ['gil', false],
    ])
    expect(marks[2].found).toContain(
      "It imports 'node:fs': an answer imports 'lightcone', and nothing else.",
    )
    expect(marks[3].found).toContain('line 1')
    const { out: table } = await command.run(['grade', 'class/ben', ...course, '--salt', 'secret'])
    expect(table).toMatch(
      /ben answers 1 of 2 exercises:\n\n✗ light\/one +0 of 1 {2}'the lamp is lit' does not hold/,
    )
  })
})
