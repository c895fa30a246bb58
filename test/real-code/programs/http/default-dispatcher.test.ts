import { expect, it } from 'vitest'
import { minutes, scenario } from '../../../../src/engine.ts'
import { inlineProgram, runAndGetOutput } from '../inline-programs.ts'

/** Posts to a server that replies after 400 s, through a dispatcher that delegates with `args`. */
function postThrough(args: string): string[] {
  const code = `
    http.createServer((request, response) =>
      setTimeout(() => request.pipe(response), 400_000)).listen(80)
    const key = Symbol.for('undici.globalDispatcher.1')
    const dispatcher = { dispatch: (options, handler) => globalThis[key].dispatch(${args}) }
    fetch('http://localhost', { method: 'POST', body: 'echo', dispatcher })
      .then((response) => response.text(), (error) => error.cause.code)
      .then((result) => log(result, key in globalThis))`
  const nodes = { n1: inlineProgram(code) }
  return runAndGetOutput(scenario({ title: 'p', nodes, until: minutes(10) }))
}

it.each([
  ['options, handler', 'UND_ERR_HEADERS_TIMEOUT'],
  ['{ ...options, headersTimeout: 0, bodyTimeout: 0 }, handler', 'echo'],
])('the global dispatcher, which exists only during the call, takes %s', (args, result) => {
  expect(postThrough(args)).toEqual([`${result} false`])
})

it.each([
  `{ ...options, path: '/other' }, handler`,
  `(options.headers.added = 'in place', options), handler`,
  `{ ...options, body: 'other' }, handler`,
  '{ ...options, headersTimeout: 0 }, handler',
  'options, { ...handler }',
])('the global dispatcher refuses %s', (args) => {
  expect(() => postThrough(args)).toThrow('import undici first')
})
