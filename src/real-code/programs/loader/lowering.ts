// Lowering rewrites a program's code so that it runs on its emulated process. Free variables are
// read from the process's global object: `$global`, or `$declared`, a proxy of it that throws for
// undefined names. Async functions become generators that the runtime (`$lc`) drives, so `await`
// uses the emulated microtask queue. Writes to possibly shared objects are intercepted, and no
// `catch` runs in a process that a fault has interrupted. The rewrite splices source text and never
// moves code to another line, so stack traces keep their line numbers.

import type { ImportKind } from '../../../platform/compiler/resolve.ts'
import { type ColumnShift, findShifts, markOffset, removeMarks } from './column-shifts.ts'
import { interceptExpression } from './interceptions.ts'
import {
  containsNode,
  findFreeVariables,
  getChildren,
  isFunction,
  isVariable,
  type SyntaxNode,
} from './syntax.ts'

/** The deterministic JavaScript built-ins, which all processes share. */
export const PURE_GLOBALS =
  `undefined NaN Infinity eval isFinite isNaN parseFloat parseInt decodeURI decodeURIComponent
  encodeURI encodeURIComponent escape unescape Object Boolean Symbol Number BigInt String RegExp Array Map Set
  WeakMap WeakSet JSON Reflect Proxy Error AggregateError EvalError RangeError ReferenceError SyntaxError TypeError
  URIError ArrayBuffer SharedArrayBuffer DataView Int8Array Uint8Array Uint8ClampedArray Int16Array Uint16Array
  Int32Array Uint32Array Float32Array Float64Array BigInt64Array BigUint64Array`.split(/\s+/)

/** The parameters of a module's wrapper function. */
export const moduleParameters =
  `exports require module __filename __dirname $lcExports $lcObject $lcLink $lcImport $meta $lc $global
  $declared`.split(/\s+/)

const UNREWRITTEN_NAMES = new Set([...PURE_GLOBALS, ...moduleParameters, 'arguments'])

/** Frequently used globals that always exist, so reading them needs no existence check. */
const ALWAYS_DEFINED_GLOBALS =
  /^(Promise|Function|Buffer|Math|Date|process|console|performance|global(This)?|fetch|URL|queueMicrotask|(set|clear)(Timeout|Interval|Immediate))$/

/** A file's code as a function body, and the specifiers that it requires or imports. */
export interface Lowered {
  readonly code: string
  readonly dependencies: readonly (readonly [specifier: string, how: ImportKind])[]
  /** Whether it also loads modules by specifiers that are known only at run time. */
  readonly hasComputedDependencies: boolean
  /** How far the rewrite moved columns, for stack traces. */
  readonly shifts: readonly ColumnShift[]
}

interface LoweringOptions {
  /** Whether the code is in strict mode without a `use strict` directive. */
  readonly isStrict: boolean
  /** Whether to find `shifts`, which a package without a source map does not need. */
  readonly tracksShifts?: boolean
  /** Whether the file is the user's own, whose `await`s `explain` must be able to locate. */
  readonly isOwn?: boolean
  /** Whether free variables may be a caller's, so that only well-known globals are rewritten. */
  readonly hasOuterScope?: boolean
}

/**
 * Rewrites a script to use its process's globals and to `yield` instead of `await`. Existing
 * compilers do not fit: they lower all newer syntax along with `async`, and reorder microtasks.
 */
export function lower(source: string, program: SyntaxNode, options: LoweringOptions): Lowered {
  return new Lowering(source, program, options).run()
}

/** The rewrite of one file. */
export class Lowering {
  protected readonly source: string
  protected readonly program: SyntaxNode
  private readonly options: LoweringOptions
  protected readonly freeIdentifiers: ReadonlySet<SyntaxNode>
  protected readonly dependencies: Lowered['dependencies'][number][] = []
  private hasComputedDependencies = false
  /** True inside a sloppy-mode function, whose `this` is the global object in a plain call. */
  private mayHaveGlobalThis = false
  /** Where the callee of the latest `new` starts. */
  private constructorStart = -1
  /** The operand of the latest `typeof`, which may be an undeclared variable. */
  private typeofOperand: SyntaxNode | null = null
  /** Where the outermost `with` statement so far ends. */
  private withStatementEnd = -1
  private isInAsyncGenerator = false
  /**
   * True inside an async arrow function. Its lowered form has its own `arguments`, which hides the
   * outer one.
   */
  private hidesArguments = false
  private isStrict: boolean

  constructor(source: string, program: SyntaxNode, options: LoweringOptions) {
    this.source = source
    this.program = program
    this.options = options
    this.isStrict = options.isStrict || hasUseStrict(program)
    this.freeIdentifiers = findFreeVariables(program, options.isStrict)
  }

  run(): Lowered {
    const { tracksShifts } = this.options
    const code = this.lowerProgram()
    return {
      code: tracksShifts ? removeMarks(code) : code,
      dependencies: this.dependencies,
      hasComputedDependencies: this.hasComputedDependencies,
      shifts: tracksShifts ? findShifts(code, this.source) : [],
    }
  }

  protected lowerProgram(): string {
    return this.lowerBlock(this.program, 0, this.source.length)
  }

  /**
   * Lowers a statement list. Async function declarations are hoisted, so they are wrapped before
   * the first statement.
   */
  private lowerBlock(node: SyntaxNode, from = node.start, to = node.end): string {
    const children = getChildren(node)
    const wrapStatements = children
      .filter((child) => child.type === 'FunctionDeclaration' && child.async)
      .map(({ id, generator }) => formatAsyncWrap(id!.name, generator))
    if (wrapStatements.length === 0) return this.lowerSpan(node, from, to, children)
    const first = children.findIndex(
      ({ type, directive }) => !directive && /(Statement|Declaration)$/.test(type),
    )
    const { start } = children[first]!
    const directives = this.lowerSpan(node, from, start, children.slice(0, first))
    return (
      directives + wrapStatements.join('') + this.lowerSpan(node, start, to, children.slice(first))
    )
  }

  protected lowerNode(node: SyntaxNode, parent: SyntaxNode): string {
    if (isFunction(node)) return this.lowerFunction(node, parent)
    switch (node.type) {
      case 'Identifier':
        return this.lowerIdentifier(node, parent)
      case 'Literal':
        return this.source.slice(node.start, node.end)
      case 'UnaryExpression':
        if (node.operator === 'typeof') this.typeofOperand = skipParentheses(node.argument)
        break
      case 'ThisExpression':
        if (!this.mayHaveGlobalThis) break
        return node.start === this.constructorStart
          ? '($lc.receiver(this,$global))'
          : ' $lc.receiver(this,$global)'
      case 'BlockStatement':
        if (parent.type === 'CatchClause') return this.lowerCatchBlock(node)
        return this.lowerBlock(node)
      case 'WithStatement':
        this.withStatementEnd = Math.max(this.withStatementEnd, node.end)
        break
      case 'StaticBlock':
      case 'SwitchCase':
        return this.lowerBlock(node)
      case 'AwaitExpression':
        // `$lc.same` is the identity function. Bare parentheses could continue the previous line.
        return ` $lc.same(yield${this.locateAwait(node)}(${this.lowerOperand(node)}))`
      case 'YieldExpression':
        if (!this.isInAsyncGenerator) break
        if (node.delegate) return `yield new $lc.Iteration(${this.lowerOperand(node)})`
        return `yield new $lc.Yielded(yield(${this.lowerOperand(node)}))`
      case 'ReturnStatement':
        if (this.isInAsyncGenerator && node.argument)
          return `return yield(${this.lowerOperand(node)});`
        break
      case 'LabeledStatement':
      case 'ForOfStatement':
        return this.lowerLoop(node)
      case 'ClassBody':
        return this.withFunctionContext(node, () => this.lowerClassBody(node))
      case 'Property':
      case 'MethodDefinition':
        return this.lowerMember(node)
      case 'MetaProperty':
        if (node.meta.name === 'import') return '$meta()'
        break
      case 'ImportExpression':
        this.addDependency(node.source, 'import')
        return `$lcLink(${this.lowerNode(node.source, node)}${this.lineBreaksOutside(node, node.source)})`
      case 'NewExpression':
      case 'CallExpression':
        if (node.callee.name === 'eval' && node.arguments.length > 0) {
          const { start } = node.arguments[0]!
          return `eval(${this.lineBreaksBetween(node.start, start)}$lc.evalText(${this.lowerSpan(node, start, node.end, node.arguments)})`
        }
        if (node.type === 'NewExpression') this.constructorStart = node.callee.start
        else this.recordModuleLoad(node, parent)
    }
    const lowerRange = (from: number, to: number) =>
      this.lowerSpan(
        node,
        from,
        to,
        getChildren(node).filter(({ start, end }) => start >= from && end <= to),
      )
    return interceptExpression(node, parent, lowerRange) ?? this.lowerSpan(node)
  }

  /**
   * Within `with`, the statement's object may claim the name `$lc`. That name is also missing if the
   * text of a function is evaluated outside its process.
   */
  private lowerCatchBlock(node: SyntaxNode): string {
    if (node.start < this.withStatementEnd) return this.lowerBlock(node)
    return `{typeof $lc=='object'&&$lc.throwIfInterrupted();${this.lowerBlock(node)}}`
  }

  private recordModuleLoad(
    { callee, arguments: [specifier] }: SyntaxNode,
    parent: SyntaxNode,
  ): void {
    if (callee.name === 'require') this.addDependency(specifier, 'require')
    else if (callee.name === '$lcLink' || callee.name === '$lcImport')
      this.addDependency(specifier, 'import')
    // If the result of `createRequire` is not named `require`, its calls cannot be found
    // statically.
    else if (
      /createRequire\)?$/.test(
        this.source.slice(Math.max(callee.start, callee.end - 14), callee.end),
      )
    )
      this.hasComputedDependencies ||= parent.id?.name !== 'require'
  }

  private addDependency(specifier: SyntaxNode | undefined, kind: ImportKind): void {
    const value: unknown = specifier?.value
    if (typeof value === 'string') this.dependencies.push([value, kind])
    else this.hasComputedDependencies = true
  }

  protected lowerIdentifier(node: SyntaxNode, parent: SyntaxNode): string {
    const { name } = node
    if (name === 'arguments' && this.hidesArguments && isVariable(node, parent)) return '$arguments'
    if (!this.freeIdentifiers.has(node)) return name
    if (name === 'eval' && parent.callee !== node) return '$global.eval'
    if (
      UNREWRITTEN_NAMES.has(name) ||
      (this.options.hasOuterScope && !ALWAYS_DEFINED_GLOBALS.test(name))
    )
      return name
    return `${node === this.typeofOperand || ALWAYS_DEFINED_GLOBALS.test(name) ? '$global' : '$declared'}.${name}`
  }

  private lowerFunction(node: SyntaxNode, parent: SyntaxNode): string {
    if (!node.async) return this.withFunctionContext(node, () => this.lowerSpan(node))
    const { type, id, generator } = node
    if (type === 'FunctionDeclaration')
      return `function*${id!.name}${this.lowerSignatureAndBody(node)}`
    const name = JSON.stringify((id ?? parent.id ?? parent.key ?? parent.left)?.name ?? '')
    const isArrow = type === 'ArrowFunctionExpression'
    const hasThis =
      isArrow &&
      containsNode(node, (child) => child.type === 'ThisExpression' || child.type === 'Super')
    const wrapped = ` $lc.wrap(${this.lowerToGenerator(node)},${generator},${name}${hasThis ? ',()=>this' : ''})`
    if (id) return ` $lc.same(${id.name}=>${id.name}=${wrapped})()`
    const takesArguments =
      isArrow &&
      !this.hidesArguments &&
      containsNode(node, (child) => child.name === 'arguments' && this.freeIdentifiers.has(child))
    return takesArguments ? ` $lc.same($arguments=>${wrapped})(arguments)` : wrapped
  }

  /** Lowers an async function to an expression that evaluates to a generator function. */
  private lowerToGenerator(node: SyntaxNode): string {
    const rest = this.lowerSignatureAndBody(node)
    return usesSuper(node)
      ? `{__proto__:$lc.outer($key=>super[$key]),*body${rest}}.body`
      : `function*${rest}`
  }

  protected lowerSignatureAndBody(node: SyntaxNode): string {
    const { params, body } = node
    const from = params[0]?.start ?? body.start
    const to = params.at(-1)?.end ?? body.start
    return this.withFunctionContext(node, () => {
      const signature = `(${this.lineBreaksBetween(node.start, from)}${this.lowerSpan(node, from, to, params)}${this.lineBreaksBetween(to, body.start)})`
      const text = this.lowerNode(body, node)
      return signature + (body.type === 'BlockStatement' ? text : `{return(${text})}`)
    })
  }

  protected withFunctionContext(node: SyntaxNode, write: () => string): string {
    const outer = [
      this.isInAsyncGenerator,
      this.hidesArguments,
      this.isStrict,
      this.mayHaveGlobalThis,
    ] as const
    this.isStrict ||= node.type === 'ClassBody' || hasUseStrict(node.body)
    if (node.type !== 'ArrowFunctionExpression') this.mayHaveGlobalThis = !this.isStrict
    this.isInAsyncGenerator = node.async && node.generator
    this.hidesArguments =
      node.type === 'ArrowFunctionExpression' && (node.async || this.hidesArguments)
    const text = write()
    ;[this.isInAsyncGenerator, this.hidesArguments, this.isStrict, this.mayHaveGlobalThis] = outer
    return text
  }

  private lowerClassBody(node: SyntaxNode): string {
    const wrapStatements = getChildren(node)
      .filter(isWrappedByClass)
      .map(
        (method) =>
          `$lc.method(this${method.static ? '' : '.prototype'},"${method.key.name}",${method.value.generator});`,
      )
    return wrapStatements.length === 0
      ? this.lowerSpan(node)
      : `{static{${[...new Set(wrapStatements)].join('')}}${this.lowerSpan(node, node.start + 1)}`
  }

  private lowerMember(node: SyntaxNode): string {
    const { key, value, type } = node
    if (node.shorthand) {
      const text = this.lowerSpan(node)
      return removeMarks(text).startsWith('$') ? `${key.name}:${text}` : text
    }
    if (!value.async || (type === 'Property' && !node.method)) return this.lowerSpan(node)
    const name = node.computed ? `[${this.lowerNode(key, node)}]` : this.lowerNode(key, node)
    if (type === 'Property' && !usesSuper(value))
      return `${name}:${this.lowerFunction(value, node)}`
    const before = type === 'Property' ? '' : node.static ? ';static ' : ';'
    if (isWrappedByClass(node)) return `${before}*${name}${this.lowerSignatureAndBody(value)}`
    // This creates a generator function on every call, which is slow, but these methods cannot be
    // wrapped after their definition.
    return `${before}${name}(){return $lc.${value.generator ? 'generate' : 'spawn'}(${this.lowerToGenerator(value)},this,arguments)}`
  }

  /** Lowers `for await`. The loop's labels must stay directly before it. */
  private lowerLoop(labeled: SyntaxNode): string {
    let node = labeled
    while (node.type === 'LabeledStatement') node = node.body
    if (!node.await) return this.lowerSpan(labeled)
    const { left, right, body } = node
    const assigned = `${this.lowerNode(left, node)}=$each.value`
    return [
      `{const $each=new $lc.Iteration(${this.lowerNode(right, node)});`,
      `try{${this.source.slice(labeled.start, node.start)}while($each.accept(yield${this.locateAwait(node)}($each.next()))){`,
      left.type === 'VariableDeclaration' ? `${assigned};` : `(${assigned});`,
      this.lineBreaksOutside(node, left, right, body),
      this.lowerNode(body, node),
      '}}catch($error){yield*$each.close(true);throw $error}finally{yield*$each.close(false)}}',
    ].join('')
  }

  /** Returns the function to call with the awaited value, if any. Its frame points at `node`. */
  protected locateAwait(node: SyntaxNode): string {
    const isStaticImport = node.argument?.callee?.name === '$lcLink'
    return this.options.isOwn && !isStaticImport ? ` $lc.${markOffset(node.start)}awaited` : ''
  }

  private lowerOperand(node: SyntaxNode): string {
    if (!node.argument) return 'void 0'
    const text = this.lowerNode(node.argument, node)
    const mark = this.options.tracksShifts ? markOffset(node.argument.start) : ''
    return this.lineBreaksOutside(node, node.argument) + mark + text
  }

  /** Returns a range of the source with the nodes in it lowered. */
  private lowerSpan(
    node: SyntaxNode,
    from = node.start,
    to = node.end,
    children: readonly SyntaxNode[] = getChildren(node),
  ): string {
    let text = ''
    for (const child of children) {
      const mark =
        this.options.tracksShifts && canAppearInStack(child) ? markOffset(child.start) : ''
      text += this.source.slice(from, child.start) + mark + this.lowerNode(child, node)
      from = child.end
    }
    return text + this.source.slice(from, to)
  }

  /** Returns the line breaks of a node that lie outside the `kept` children. */
  private lineBreaksOutside(node: SyntaxNode, ...kept: SyntaxNode[]): string {
    const before = kept.map(({ start }, index) =>
      this.lineBreaksBetween(kept[index - 1]?.end ?? node.start, start),
    )
    return before.join('') + this.lineBreaksBetween(kept.at(-1)!.end, node.end)
  }

  protected lineBreaksBetween(from: number, to: number): string {
    return this.source.slice(from, to).replace(/[^\n]/g, '')
  }
}

/** Returns true if a stack frame can point at the node. */
function canAppearInStack({ type }: SyntaxNode): boolean {
  return type === 'Identifier' || type === 'NewExpression' || type.endsWith('Statement')
}

/** Returns the statement that turns a lowered declaration into an async function. */
export function formatAsyncWrap(name: string, isGenerator: boolean): string {
  return `;${name}=$lc.wrap(${name},${isGenerator});`
}

function skipParentheses(node: SyntaxNode): SyntaxNode {
  return node.type === 'ParenthesizedExpression' ? skipParentheses(node.expression) : node
}

function hasUseStrict(body: SyntaxNode): boolean {
  return getChildren(body).some(({ directive }) => directive === 'use strict')
}

function usesSuper(node: SyntaxNode): boolean {
  return containsNode(node, ({ type }) => type === 'Super')
}

function isWrappedByClass({ type, value, computed, key }: SyntaxNode): boolean {
  return type === 'MethodDefinition' && value.async && !computed && key.type === 'Identifier'
}
