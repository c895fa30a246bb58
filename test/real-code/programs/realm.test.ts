import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { at, cluster, crash, ms, type NodeSpec, scenario, simulate } from '../../../src/engine.ts'
import { portableMath, power } from '../../../src/real-code/programs/realm/math.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'
import { inlineProgram, runAndGetOutput, writeTempFile } from './inline-programs.ts'

const singleNodeScenario = (n1: NodeSpec) =>
  scenario({ title: 'A program', nodes: { n1 }, until: ms(9) })
const getOutput = (code: string) => runAndGetOutput(singleNodeScenario(inlineProgram(code)))

describe("a process's change to a shared object", () => {
  it.each([
    [`Array.prototype.mine = 1`, `[].mine`],
    [`const proto = Object.getPrototypeOf(1n); proto['mine'] ??= 1`, `2n.mine`],
    [`Object.defineProperty(String.prototype, 'mine', { get: () => 1 })`, `''.mine`],
    [`const { assign } = Object; assign(JSON, { mine: 1 })`, `JSON.mine`],
    [`Reflect.set(Promise, 'mine', 1)`, `Promise.mine`],
    [`Object.setPrototypeOf(Reflect, { mine: 1 })`, `Reflect.mine`],
    [`delete Array.prototype.copyWithin`, `![].copyWithin`],
    [`Error.stackTraceLimit = 77`, `Error.stackTraceLimit === 77`],
    [`Map.mark = function () { this.mine = 1 }; setTimeout(() => Map.mark())`, `Map.mine`],
    [`http.Agent.prototype.getName = () => 1`, `new http.Agent().getName() === 1`],
    [`require('events').prototype.mine = 1`, `process.stdout.mine`],
    [`new Function('Set.mine = 1')()`, `Set.mine`],
    [`Function('return this')().mine = 1`, `globalThis.mine`],
    [
      `require('diagnostics_channel').subscribe('a', log)`,
      `require('diagnostics_channel').hasSubscribers('a')`,
    ],
  ])('is visible to no other node, incarnation or run: %s', (change, probe) => {
    const node = inlineProgram(
      `const before = !!(${probe}); ${change}; setTimeout(() => log(before, !!(${probe})), 2)`,
    )
    const world = scenario({
      title: 'Two',
      nodes: cluster(2, node),
      faults: [at(ms(3), crash('n1', { lasts: 1 }))],
      until: ms(9),
    })
    for (const seed of [1, 2])
      expect(runAndGetOutput(world, seed)).toEqual(Array(3).fill('false true'))
  })

  it('is rejected if it cannot be reverted', () => {
    expect(() => getOutput(`Object.freeze(Array.prototype)`)).toThrow(
      'freeze() of an object that all',
    )
    expect(Object.isFrozen(Array.prototype)).toBe(false)
  })
})

describe('a program sees nothing of this machine', () => {
  it('in stacks', () => {
    expect(
      getOutput(`\nfunction inner() { return new Error('a').stack }\nlog(inner())`).join(),
    ).toMatch(/^Error: a, {4}at inner \(\/app\/main.js:2:\d+\), {4}at \/app\/main.js:3:\d+$/)
  })

  it('in its time zone and its locale', { tags: 'slow' }, () => {
    const seen = `[structuredClone([new Date(0)])[0].getHours(), new Function('return new Date(0).getHours()')(),
      'ä'.localeCompare('z'), (1.5).toLocaleString(), Intl.NumberFormat().format(1.5)].join(' ')`
    const file = writeTempFile(`require('lightcone/probe').invoke(${seen})`)
    const code = `import { scenario, simulate } from 'lightcone'
      import { program } from 'lightcone/host'
      const world = scenario({ title: 'Abroad', nodes: { n1: program(process.argv[1]) }, until: 1 })
      console.log(${seen}, '|', simulate(world, { seed: 1 }).history[0].input)`
    const env = { TZ: 'Asia/Tokyo', LC_ALL: 'sv_SE.UTF-8' }
    const args = ['--input-type=module', '--eval', code, file]
    expect(
      execFileSync(process.execPath, args, { cwd: builtPackage(), env, encoding: 'utf8' }),
    ).toBe('9 9 1 1,5 1,5 | 0 0 -1 1.5 1.5\n')
  })

  it('except for version-dependent features, which the trace notes once', () => {
    const node = inlineProgram(
      `for (const n of [1, 2]) require('zlib').gzipSync(new Intl.NumberFormat().format(n))`,
    )
    const details = [
      ...simulate(singleNodeScenario(node), { seed: 1, record: true }).trace!.events,
    ].map(({ detail }) => `${detail}`)
    expect(details.flatMap((detail) => /^uses (.*),/.exec(detail)?.[1] ?? [])).toEqual([
      'the data of Intl',
      'compressed bytes',
    ])
  })
})

describe('Math', () => {
  const random = new Random('math')
  const randomNumber = (exponents: number) =>
    Number(`${random.int(-1e15, 1e15)}e${random.int(-exponents, exponents) - 15}`)
  const edges = [
    0,
    -0,
    1,
    -1,
    0.5,
    2,
    -3,
    709.5,
    -740,
    1_023,
    5e-324,
    Number.MAX_VALUE,
    Number.NaN,
    Number.NEGATIVE_INFINITY,
  ]
  const pairs = [
    ...edges.flatMap((x) => edges.map((y) => [x, y])),
    ...[1, 12, 300].flatMap((exponents) =>
      Array.from({ length: 100 }, () => [randomNumber(exponents), randomNumber(exponents)]),
    ),
  ]
  const casesOf = (name: string) =>
    pairs.filter(([x]) => !(/^(sin|cos|tan)$/.test(name) && Math.abs(x!) > 1e15))

  it.each(Object.keys(portableMath))(
    '%s differs from that of Node in the last digit at most',
    (name) => {
      const wrong = casesOf(name).filter((pair) => {
        const [ours, theirs] = [portableMath[name]!(...pair), Reflect.get(Math, name)(...pair)]
        return (
          !Object.is(ours, theirs) &&
          !(Math.abs(ours - theirs) <= Math.abs(theirs) * 2 * Number.EPSILON + Number.MIN_VALUE)
        )
      })
      expect(wrong).toEqual([])
    },
  )

  it('gives the same bits on every Node', () => {
    const results = Object.entries(portableMath).map(([name, call]) =>
      casesOf(name).map((pair) => call(...pair)),
    )
    expect(
      createHash('sha256').update(results.join()).digest('hex').slice(0, 16),
    ).toMatchInlineSnapshot(`"06e8c79bfbe0f0c5"`)
  })

  it('is exact if the result is representable', () => {
    for (let n = -300; n <= 300; n++) {
      const [ten, two] = [power(10, n), power(2, n)]
      expect([
        ten,
        portableMath.log10!(ten),
        portableMath.log2!(two),
        portableMath.cbrt!(n * n * n),
      ]).toEqual([Number(`1e${n}`), n, n, n])
    }
    expect(getOutput(`let a = 10; a **= -5; log(10 ** -4, Math.pow(10, 23), a)`)).toEqual([
      '0.0001 1e+23 0.00001',
    ])
  })
})
