/** Answers to the counting course on which front ends could disagree, each with its verdict. */

import {
  CALL_DEPTH_MAX,
  SYNTAX_DEPTH_MAX,
} from '../../../../src/front-ends/learn/answers/answer-limits.ts'
import { solution } from '../grading/counting-course.ts'

/** `failure` is part of the feedback. An answer without one passes. */
export type VerdictRow = readonly [name: string, source: string, failure?: string | RegExp]

const atTop = (code: string) => `${code}\n${solution}`
const inHandler = (code: string, top = '') =>
  `${top}\n${solution.replace('state.unused = 0', code)}`
const asserting = (condition: string, top = '') =>
  inHandler(`if (!(${condition})) throw new Error('untrue')`, top)
const recursion = 'const down = (n: number): number => (n === 0 ? 0 : 1 + down(n - 1))'
const nesting = SYNTAX_DEPTH_MAX - 8
const tooDeep = `nested more than ${SYNTAX_DEPTH_MAX} levels`
const callsTooDeep = `Calls are nested more than ${CALL_DEPTH_MAX} deep`

const globals: VerdictRow[] = [
  ['btoa', inHandler("btoa('a')"), 'btoa is not defined'],
  ['setTimeout', atTop('setTimeout(() => {}, 0)'), 'setTimeout is not defined'],
  ['setTimeout in a handler', inHandler('setTimeout(() => {}, 0)'), 'setTimeout'],
  ['queueMicrotask', atTop('queueMicrotask(() => {})'), 'queueMicrotask is not defined'],
  ['performance', atTop('console.log(performance.now())'), 'performance is not defined'],
  ['URLSearchParams', atTop("new URLSearchParams('a').get('a')"), 'URLSearchParams is not defined'],
  [
    'other host globals',
    asserting(
      `[${'fetch URL Blob navigator location name postMessage importScripts addEventListener EventTarget indexedDB process Buffer self window SharedArrayBuffer lightconeTypeScript lightconeAnswer'.replace(/\w+/g, 'typeof $&,')}].every((type) => type === 'undefined')`,
    ),
  ],
  ['globalThis', inHandler("globalThis.btoa('a')"), 'btoa is not a function'],
  ['self', atTop('console.log(self.name)'), 'Cannot read properties of undefined'],
  [
    'the provided globals',
    asserting("new TextDecoder().decode(structuredClone(new TextEncoder().encode('é'))) === 'é'"),
  ],
  [
    'TextEncoder.encodeInto',
    inHandler("new TextEncoder().encodeInto('', new Uint8Array())"),
    'not a function',
  ],
  ['console.table', inHandler('console.table([])'), 'console.table is not a function'],
  [
    'U+2028 and U+2029',
    inHandler("console.log('a\u2028b\u2029c')", "/* a\u2028b */ console.log('a\u2029b')"),
  ],
  ['eval', atTop("eval('1')"), 'EvalError'],
  ['a changed built-in', atTop('Array.prototype.last = 1'), 'not extensible'],
  ['WebAssembly', atTop('new WebAssembly.Module(new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]))')],
  [
    'the methods of this Node.js',
    asserting(
      [
        'Object.groupBy',
        'new Set().union',
        '[].values().map',
        'Math.sumPrecise',
        'new Map().getOrInsert',
        '[].toSorted',
      ]
        .map((member) => `typeof ${member} === '${new Function(`return typeof ${member}`)()}'`)
        .join(' && '),
    ),
  ],
]

const inEnglish = [
  "(1234.5).toLocaleString() === '1,234.5'",
  "(1234.5).toLocaleString('xx') === '1,234.5'",
  "(1234.5).toLocaleString('de') === '1.234,5'",
  "[1234n].toLocaleString() === '1,234'",
  "'ç'.localeCompare('cz') < 0",
  "'i'.toLocaleUpperCase() === 'I'",
  "new Intl.Collator().compare('ç', 'cz') < 0",
  "Intl.NumberFormat([]).format(0.5) === '0.5'",
  "new Intl.ListFormat().format(['a', 'b']) === 'a and b'",
  'new Intl.PluralRules().constructor === Intl.PluralRules',
].join(' && ')

const inUtc = [
  'new Date(0).getHours() === 0',
  'new Date(0).getTimezoneOffset() === 0',
  'new Date(0).setHours(1) === 3_600_000',
  'new Date(1970, 0, 1).getTime() === 0',
  "new Date('1970-01-01T00:00').getTime() === 0",
  "Date.parse('Jan 1 1970') === 0",
  "Date.parse('1970-01-01T01:00+01:00') === 0",
  "String(new Date(0)) === 'Thu Jan 01 1970 00:00:00 GMT+0000 (Coordinated Universal Time)'",
  'structuredClone(new Date(0)).getHours() === 0',
  'new (class extends Date {})(1970, 0) instanceof Date',
  "new Date(-1).toLocaleDateString() === '12/31/1969'",
  "new Intl.DateTimeFormat().format(-1) === '12/31/1969'",
  "new Date(-1).toLocaleDateString(undefined, { timeZone: 'Asia/Tokyo' }) === '1/1/1970'",
].join(' && ')

const host: VerdictRow[] = [
  ['the locale', asserting(`atTop && ${inEnglish}`, `const atTop = ${inEnglish}`)],
  ['the time zone', asserting(`atTop && ${inUtc}`, `const atTop = ${inUtc}`)],
  ['the current time', inHandler('new Date()'), 'use ctx.now'],
]

const syntax: VerdictRow[] = [
  [
    'namespace',
    asserting(
      'A.B.two() === 2',
      'namespace A { export const one = 1 }\nnamespace A.B { export const two = () => one + 1 }',
    ),
  ],
  ['enum', asserting("E[E.B] === 'B' && E.B === 2", 'enum E { A = 1, B }')],
  ['const enum', asserting('E.B === 4', 'const enum E { A = 2, B = A * 2 }')],
  [
    'parameter properties',
    asserting(
      'new B(2).sum() === 3',
      'abstract class A { one = 1 }\nclass B extends A { constructor(private readonly two: number) { super() } sum() { return this.one + this.two } }',
    ),
  ],
  [
    'class fields',
    asserting(
      "Object.keys(new A()).join() === 'a' && A.c === 1",
      'class A { a?: number; declare b: number; static #c = 1; static c; static { A.c = A.#c } }',
    ),
  ],
  [
    'a decorator',
    atTop('const keep = (value) => value\n@keep class A {}'),
    'Decorators are not supported (line 2',
  ],
  ['an accessor field', atTop('export class A { accessor a = 1 }'), 'not supported'],
  [
    'casts, generics and overloads',
    asserting(
      'f(<number>g<number>(1)!) satisfies number',
      'const g = <T,>(x: T) => x as T\nfunction f(x: number): number\nfunction f(x) { return x }',
    ),
  ],
  [
    'type-only and unused imports',
    atTop(
      "import type { A } from 'node:fs'\nimport { readFileSync } from 'node:fs'\nimport { raft, type Context } from 'lightcone'",
    ),
  ],
  ['an import at the end', `${atTop('console.log(ms(1))')}import { ms } from 'lightcone'`],
  [
    'a forbidden import that never runs',
    atTop("import { hash } from 'node:crypto'\nexport const unused = () => hash"),
    "It imports 'node:crypto'",
  ],
  [
    'a program',
    atTop("import { external } from 'lightcone/external'\nconsole.log(external)"),
    "only a lab's answer may",
  ],
  [
    'own require and exports',
    asserting(
      'require(exports.length)',
      'const exports = [1]\nfunction require(n) { return { require }.require && n }',
    ),
  ],
  [
    'import.meta and NODE_ENV',
    asserting("!import.meta.url && process.env.NODE_ENV !== 'production'"),
  ],
  ['top-level await', atTop('await 1'), /await.*line 1/],
  [
    'an export that is declared twice',
    atTop('export const a = 1\nexport const a = 2'),
    /count\.ts: .*already been declared \(line 2/,
  ],
  ['an inner function that is declared twice', inHandler('function f() {}\nfunction f() {}\nf()')],
  [
    'an export before its declaration',
    atTop('console.log(a)\nexport const a = []'),
    'before initialization',
  ],
  [
    'an assignment to a constant that never runs',
    inHandler('const a = 1; if (ctx.now < 0) a++'),
    'constant',
  ],
  ['a syntax error', atTop('const = 1'), /count\.ts: .*line 1/],
  ['a missing export', 'export const other = 1', "It does not export 'server'."],
]

const limits: VerdictRow[] = [
  ['an endless loop', inHandler('for (;;);'), 'more than 200 million'],
  [
    'an endless loop that catches',
    atTop('try { while (true) {} } catch {}'),
    'more than 200 million',
  ],
  ['costly but right', inHandler('for (let i = 0; i < 20_000_000; i++);')],
  ['too costly', inHandler('for (let i = 0; i < 60_000_000; i++);'), 'more than 200 million'],
  ['the deepest recursion', inHandler(`down(${CALL_DEPTH_MAX - 2})`, recursion)],
  [
    'recursion through built-ins',
    inHandler('down(1000)', 'const down = (n) => n && [n - 1].flatMap(down)[0]'),
  ],
  ['deeper recursion', inHandler(`down(${CALL_DEPTH_MAX - 1})`, recursion), callsTooDeep],
  ['endless recursion', inHandler('down(-1)', recursion), callsTooDeep],
  [
    'the deepest syntax',
    atTop(
      [
        `console.log(${'('.repeat(nesting)}1 as 1${')'.repeat(nesting)})`,
        `console.log(${'['.repeat(nesting)}1 as 1${']'.repeat(nesting)})`,
        `console.log(${'String('.repeat(nesting)}1 as 1${')'.repeat(nesting)})`,
        `console.log(${'() => '.repeat(nesting / 4)}1 as 1)`,
        `${'for (const _ of [1]) '.repeat(nesting / 4)}{ 1 as 1 }`,
        `console.log(1${' + 1'.repeat(nesting)})`,
        `${'if (!Math) {} else '.repeat(nesting)}{ 1 as 1 }`,
      ].join('\n'),
    ),
  ],
  [
    'deeper syntax',
    solution + '{'.repeat(SYNTAX_DEPTH_MAX + 1) + '}'.repeat(SYNTAX_DEPTH_MAX + 1),
    tooDeep,
  ],
  ['10,000 braces', solution + '{'.repeat(10_000), tooDeep],
  ['a sum of 50,000 terms', atTop(`console.log(1${'+1'.repeat(50_000)})`), tooDeep],
  ['a large file', atTop(`// ${'é'.repeat(500_000)}`), 'larger than 1 MB'],
  [
    'an error that cannot be described',
    atTop('throw new Proxy({}, { getPrototypeOf() { throw 1 } })'),
    /threw|failed on this answer/,
  ],
  [
    'an error whose message throws',
    atTop(
      'throw new (class extends Error { get stack() { throw this } constructor() { super(); delete this.stack } })()',
    ),
    'failed on this answer',
  ],
]

export const verdictTable: readonly VerdictRow[] = [...globals, ...host, ...syntax, ...limits]
