import { expect, it } from 'vitest'
import { at, ms, pause, scenario, simulate } from '../../../src/lightcone.ts'
import { inlineProgram } from './inline-programs.ts'

/** The program's variable `start` counts its starts from 1. They are 300 ms apart if it fails at once. */
function listWarnings(code, parts = {}, options = {}) {
  const counter = `fs.appendFileSync('starts', 'x'); const start = fs.readFileSync('starts').length;`
  const ledger = inlineProgram(counter + code, { restartAfter: ms(300), ...options })
  const subject = scenario({ title: 'Starts', nodes: { ledger }, until: ms(1_000), ...parts })
  const { violations, diagnostics = [] } = simulate(subject, { seed: 1 })
  expect(violations).toEqual([])
  return diagnostics.filter(({ code }) => code === 'failing-program')
}

const works = 'setInterval(() => {}, 50)'

it.for([
  ['throws', `fs.readFileSync('settings.json')`, /ENOENT.*settings\.json/],
  ['has an unhandled rejection', `Promise.reject(new Error('no database'))`, /no database/],
  [
    'exits with an error',
    `console.error('PORT is not set'); process.exit(2)`,
    /2.*PORT is not set/,
  ],
  ['throws several lines', `throw new Error('Invalid settings:\\n - PORT is required')`, /PORT is/],
  ['kills itself', `process.kill(process.pid, 'SIGKILL'); ${works}`, /SIGKILL/],
  [
    'is about to fail again',
    `setTimeout(() => { throw new Error('timed out') }, 150)`,
    /timed out/,
  ],
])('a supervised program that always %s is named with its error', ([, code, error]) => {
  const warnings = listWarnings(code)
  expect(warnings).toEqual([
    {
      code: 'failing-program',
      case: 'failed-starts',
      subject: 'ledger',
      message: expect.stringMatching(error),
    },
  ])
  expect(warnings[0].message).toContain("'ledger'")
})

it.for([
  ['exits with 0', ''],
  ['fails twice and then works', `if (start < 3) throw 1; ${works}`],
  ['fails twice and then exits with 0', 'if (start !== 3) throw 1'],
  [
    'listens since its last start',
    `if (start < 3) setTimeout(() => { throw 1 }, 150); else http.createServer().listen(80)`,
  ],
  ['has started only once', 'setTimeout(() => { throw 1 }, 900)'],
  [
    'has received a request since its last start',
    `if (start < 3) setTimeout(() => { throw 1 }, 150)
    else http.createServer((_, response) => response.end()).listen(80, () => http.get('http://localhost'))`,
  ],
])('there is no warning if it %s', ([, code]) => {
  expect(listWarnings(code)).toEqual([])
})

it('there is no warning in a run with a fault, or in one that is cut short', () => {
  expect(listWarnings('throw 1', { faults: [at(1, pause('ledger', { lasts: 1 }))] })).toEqual([])
  expect(listWarnings('throw 1', { events: 2 })).toEqual([])
})

it.each([
  ['BOT_TOKEN', 'blue-Heron-42'],
  ['BOT', 'x7Qk2LmZp09RtVb3'],
])("the warning hides %s of the program's env", (name, value) => {
  const env = { [name]: value, HOST: 'chat' }
  const [{ message }] = listWarnings(
    `throw new Error(process.env.HOST + '/bot' + process.env.${name})`,
    {},
    { env },
  )
  expect(message).toMatch(/chat\/bot<secret \w+>/)
})

it('an exit after a signal is no failed start', () => {
  const signals = [100, 500, 900].map((time) => ({ at: ms(time), signal: 'SIGTERM' }))
  const code = `process.on('SIGTERM', () => process.exit(143)); ${works}`
  expect(listWarnings(code, {}, { signals })).toEqual([])
})
