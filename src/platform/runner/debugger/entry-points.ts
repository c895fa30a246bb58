// Lists the statements of a script at which a step may begin: the first of a function, the first of
// a dispatcher's branch, and those that can follow an `await` or a `yield`.

import { libraryRequire } from '../../compiler/files.ts'
import {
  addsDataListener,
  changesField,
  collectsBody,
  type Dispatch,
  type FunctionNode,
  findDispatch,
  findOnlyCall,
  forwardsParameter,
  isExit,
  isFunction,
  isLoop,
  isRuntimeCall,
  listChildren,
  listOwnNodes,
  listStatements,
  type Node,
} from './glue.ts'

/** Offsets in a script. */
export interface Span {
  readonly start: number
  readonly end: number
}

export interface EntryPoint {
  readonly offset: number
  readonly kind: 'function' | 'branch' | 'resumption'
  /** Its function. */
  readonly owner: Span
  /** That function's name; empty if it has none. */
  readonly name: string
  readonly isGlue: boolean
}

export function contains({ start, end }: Span, offset: number): boolean {
  return start <= offset && offset < end
}

export class ScriptOutline {
  /** By offset. */
  readonly entryPoints = new Map<number, EntryPoint>()
  /** Each function precedes those that it contains. */
  private readonly functions: { owner: Span; dispatch: Dispatch | undefined }[] = []

  constructor(source: string) {
    const { parseSync } = libraryRequire('rolldown/utils') as typeof import('rolldown/utils')
    this.visit(parseSync('script.js', source, { preserveParens: false }).program, [])
  }

  /** Whether the code at an offset belongs to a dispatcher, but to none of its branches. */
  isRouting(offset: number): boolean {
    const dispatch = this.functions.findLast(({ owner }) => contains(owner, offset))?.dispatch
    return dispatch !== undefined && isOutsideBranches(dispatch, offset)
  }

  /** @param ancestors The parent comes first. */
  private visit(node: Node, ancestors: readonly Node[]): void {
    if (isFunction(node) && !isAccessor(node, ancestors[0]!)) this.addFunction(node, ancestors)
    const path = [node, ...ancestors]
    for (const child of listChildren(node)) this.visit(child, path)
  }

  private addFunction(owner: FunctionNode, ancestors: readonly Node[]): void {
    if (isAsyncWrapper(owner)) return
    const name = findName(owner, ancestors)
    const add = (kind: EntryPoint['kind'], offset: number, isGlue: boolean) => {
      if (!this.entryPoints.has(offset))
        this.entryPoints.set(offset, { offset, kind, owner, name, isGlue })
    }
    const statements = listStatements(owner.body!)
    const closingBrace = owner.end - 1
    const dispatch = findDispatch(owner) ?? findForwarding(owner, name)
    const isGlue = dispatch !== undefined || addsDataListener(ancestors[0]!)
    this.functions.push({ owner, dispatch })
    add('function', statements[0] ? findStart(statements[0]) : closingBrace, isGlue)
    for (const branch of dispatch?.branches ?? [])
      if (branch[0]) add('branch', findStart(branch[0]), findOnlyCall(branch) !== undefined)
    if (!owner.async && !owner.generator) return
    for (const statement of listResumptions(owner)) {
      const isRouting = dispatch !== undefined && isOutsideBranches(dispatch, statement.start)
      const isLeaving = isExit(statement) || statement.type === 'ReturnStatement'
      add('resumption', findStart(statement), isRouting || isLeaving)
    }
    add('resumption', closingBrace, true)
  }
}

function isOutsideBranches({ branches, operands }: Dispatch, offset: number): boolean {
  const hasOffset = (node: Node) => contains(node, offset)
  return operands.some(hasOffset) || !branches.flat().some(hasOffset)
}

/** Treats a function that passes its event to one other as a dispatcher with one branch. */
function findForwarding(owner: FunctionNode, name: string): Dispatch | undefined {
  // Its listeners pass the event on, after it has returned.
  if (collectsBody(owner)) return { branches: [], operands: [] }
  const statements = listStatements(owner.body!)
  const isOneCall = findOnlyCall(statements) !== undefined
  const isForwarding =
    name === ''
      ? isOneCall || (forwardsParameter(owner) && !statements.some(changesField))
      : statements.length === 1 && forwardsParameter(owner)
  const branch = statements.filter((statement) => !isExit(statement)).slice(-1)
  return isForwarding ? { branches: [branch], operands: [] } : undefined
}

function listResumptions({ body }: FunctionNode): Node[] {
  const nodes = listOwnNodes(body!)
  const wait = nodes.find(
    (node) => /^(?:Await|Yield)/.test(node.type) || (node.type === 'ForOfStatement' && node.await),
  )
  if (wait === undefined) return []
  const { start } = nodes.find((node) => isLoop(node) && contains(node, wait.start)) ?? wait
  return nodes
    .filter((node) => node.start > start && /Statement$|^VariableDeclaration$/.test(node.type))
    .flatMap(listStatements)
}

/** A loop evaluates its collection before its variable. */
function findStart(node: Node): number {
  return node.type === 'ForOfStatement' || node.type === 'ForInStatement'
    ? node.right.start
    : node.start
}

/** Includes the functions through which a compiled module exports its variables. */
function isAccessor({ params, body }: FunctionNode, parent: Node): boolean {
  if ('kind' in parent && (parent.kind === 'get' || parent.kind === 'set')) return true
  const [first] = listStatements(body!)
  const result = first?.type === 'ReturnStatement' ? first.argument : first
  const isRead = result?.type === 'Identifier' || result?.type === 'MemberExpression'
  return params.length === 0 && isRead && !('key' in parent && formatKey(parent.key) !== 'get')
}

/** A program's async method is compiled to one that passes a generator to the runtime. */
function isAsyncWrapper({ body }: FunctionNode): boolean {
  const [first] = listStatements(body!)
  const result = first?.type === 'ReturnStatement' ? first.argument : null
  return isRuntimeCall(result) && result.arguments[1]?.type === 'ThisExpression'
}

function findName(node: Node, [parent, ...rest]: readonly Node[]): string {
  if (isFunction(node) && node.id) return node.id.name
  if (parent === undefined) return ''
  if ('key' in parent) return formatKey(parent.key)
  if (parent.type === 'VariableDeclarator') return formatKey(parent.id)
  if (!isRuntimeCall(parent)) return ''
  const index = rest.findIndex(isFunction)
  return index >= 0 && isAsyncWrapper(rest[index] as FunctionNode)
    ? findName(rest[index]!, rest.slice(index + 1))
    : findName(parent, rest)
}

function formatKey(key: Node): string {
  if (key.type === 'Literal') return String(key.value)
  if (key.type === 'PrivateIdentifier') return `#${key.name}`
  return key.type === 'Identifier' ? key.name : ''
}
