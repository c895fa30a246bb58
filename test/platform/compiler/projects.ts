import { mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { emptyFolder } from '../../real-code/programs/inline-programs.ts'

export type Files = Readonly<Record<string, string | object>>

/** Writes files into a new folder, objects as JSON, and returns the folder. */
export function writeProject(files: Files, folder = realpathSync(emptyFolder())): string {
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content))
  }
  return folder
}

interface Project {
  /** `main.ts` exports `result`. */
  readonly files: Files
  readonly options?: object
  /** The result under tsc and Node.js. */
  readonly result: unknown
}

const commonJs = { 'package.json': {} }

const fields = `
  class Base { constructor(row: object) { Object.assign(this, row) } }
  class User extends Base { name!: string }
  class Election { quorum = (this.size >> 1) + 1; constructor(private size: number) {} }
  export const result = [new User({ name: 'a' }).name ?? 'reset', new Election(5).quorum]`

const dual = {
  'node_modules/dual/package.json': { exports: { import: './a.mjs', require: './b.cjs' } },
  'node_modules/dual/a.mjs': "export const kind = 'import'",
  'node_modules/dual/b.cjs': "exports.kind = 'require'",
  'node_modules/built/index.js': "exports.__esModule = true; exports.default = 'inner'",
}

const interop = `import { kind } from 'dual'; import built from 'built'; export const result = [kind, typeof built]`

export const projects: Readonly<Record<string, Project>> = {
  'standard decorators': {
    files: {
      'main.ts': `const log: string[] = []
        const twice = (method: any, { name }: any) => { log.push(name); return function (this: any) { return 2 * method.call(this) } }
        const plus = (_: undefined, { kind }: any) => { log.push(kind); return (value: number) => value + 1 }
        const seen = (_: unknown, { kind, addInitializer }: any) => addInitializer(() => log.push(kind + '!'))
        @seen export class Account { @plus sum = 20; @seen accessor owner = 'a'; @twice balance() { return this.sum } }
        export const result = [new Account().balance(), log]`,
    },
    result: [42, ['balance', 'field', 'class!', 'accessor!']],
  },
  'legacy decorators, with metadata of imported types': {
    options: {
      module: 'commonjs',
      target: 'es2021',
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
    },
    files: {
      ...commonJs,
      'model.ts': `export class Store {}; export interface Order {}; export enum Role { a = 'a' }
        export enum Level { low }; export type Ids = string[]`,
      'barrel.ts': `export * from './model'`,
      'only-types.ts': `export interface Shape {}; throw new Error('loaded')`,
      'main.ts': `import { Store, Order, Role, Level, Ids } from './barrel'
        import { Shape } from './only-types'
        export const result: unknown[] = []
        const own = Reflect as any
        own.metadata = (key: string, value: any) => () => { if (key === 'design:paramtypes') result.push(value.map((type: any) => type.name)) }
        const mark = (...given: any[]) => { result.push(typeof given[2]) }
        class Orders { @mark id!: number; add(@mark a: Store, b: Order, c: Role, d: Level, e: Ids, f: Shape, g: Promise<1>, h: Function) {} }
        delete own.metadata
        result.push(Object.keys(new Orders()))`,
    },
    result: [
      'undefined',
      ['Store', 'Object', 'String', 'Number', 'Array', 'Object', 'Promise', 'Function'],
      'number',
      [],
    ],
  },
  'class fields that are defined': { files: { 'main.ts': fields }, result: ['reset', 1] },
  'class fields below ES2022': {
    options: { target: 'es2021' },
    files: { 'main.ts': fields },
    result: ['a', 3],
  },
  'options that are inherited from a package': {
    files: {
      'node_modules/base/tsconfig.json':
        '// A comment\n{ "compilerOptions": { "useDefineForClassFields": false, }, }',
      'tsconfig.json': { extends: 'base/tsconfig.json', compilerOptions: { module: 'nodenext' } },
      'main.ts': fields,
    },
    result: ['a', 3],
  },
  'live bindings, through re-exports too': {
    files: {
      'limits.ts': 'export let quorum = 2; export function resize(n: number) { [quorum] = [n] }',
      'barrel.ts': `export * from './limits.js'; export { quorum as size } from './limits.js'; export * as all from './limits.js'; export const a = 1`,
      'main.ts': `import { quorum, resize, size, all } from './barrel.js'
        import * as barrel from './barrel.js'
        const before = quorum; resize(3)
        export const result = [before, quorum, size, all.quorum, Object.keys(barrel)]`,
    },
    result: [2, 3, 3, 3, ['a', 'all', 'quorum', 'resize', 'size']],
  },
  'enums and namespaces': {
    files: {
      'kinds.ts': `export const enum Flag { a = 1 << 2, b }; export enum Role { leader, follower }
        export namespace Role { export let count = 1; count++ }; export type Kind = 1`,
      'again.ts': `export { Flag, Kind, Role } from './kinds.js'`,
      'main.ts': `import { Flag, Kind, Role } from './again.js'
        import count = Role.count
        export const result = [Flag.b as Kind, Role[1], count]`,
    },
    result: [5, 'follower', 2],
  },
  'the order of evaluation, with a cycle and top-level await': {
    files: {
      'log.ts': 'export const log: string[] = []',
      'slow.ts': `import { log } from './log.js'; import { hoisted } from './main.js'
        for await (const one of [hoisted()]) log.push(one)`,
      'later.ts': `import { log } from './log.js'; log.push('later'); export default 7`,
      'main.ts': `log.push('main', typeof this)
        import { log } from './log.js'
        import './slow.js'
        export function hoisted() { return 'slow' }
        const loading = import('./later.js'); log.push('asked')
        export const result = [(await loading).default, log, import.meta.url.includes('main')]`,
    },
    result: [7, ['slow', 'main', 'undefined', 'asked', 'later'], true],
  },
  'imports that are kept or elided': {
    options: { verbatimModuleSyntax: true },
    files: {
      'log.ts': 'export const log: string[] = []',
      'kept.ts': `import { log } from './log.js'; log.push('kept'); export type A = 1`,
      'main.ts': `import { type A } from './kept.js'; import type { B } from './missing.js'
        export { log as result } from './log.js'`,
    },
    result: ['kept'],
  },
  'an ES module that declares the names of CommonJS': {
    files: {
      'names.ts': `import { createRequire } from 'node:module'
        const require = createRequire(import.meta.url), __dirname = 'here'
        export function Object() {}
        export let count = 0
        export const bump = (exports: any) => (exports.count = ++count)
        bump({})
        export const all = [require('node:path').extname('a.b'), __dirname, count]`,
      'main.ts': `export { all as result } from './names.js'`,
    },
    result: ['.b', 'here', 1],
  },
  'packages seen from an ES module': {
    files: { ...dual, 'main.ts': interop },
    result: ['import', 'object'],
  },
  'packages seen from CommonJS': {
    files: { ...dual, ...commonJs, 'main.ts': interop },
    result: ['require', 'string'],
  },
  'export = and JSON': {
    files: {
      ...commonJs,
      'five.cts': 'export = 5',
      'data.json': { size: 3 },
      'main.ts': `import five = require('./five.cjs'); import data from './data.json'
        import './grow.js'
        export const result = [five, data.size, typeof __filename]`,
      'grow.ts': `import data from './data.json'; data.size++`,
    },
    result: [5, 4, 'string'],
  },
  'using declarations': {
    options: { target: 'es2022' },
    files: {
      'main.ts': `export const result: string[] = []
        const open = (name: string) => ({ [Symbol.dispose]: () => result.push(name) })
        { using a = open('a'), b = open('b'); result.push('body') }`,
    },
    result: ['body', 'b', 'a'],
  },
}
