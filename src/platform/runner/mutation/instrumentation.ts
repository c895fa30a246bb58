import {
  findMutations,
  getIdentifierName,
  isNoteOnlyIf,
  type Mutations,
  type SyntaxPath,
} from './mutation-operators.ts'
import { getChildren, parseStatements, type SyntaxNode } from './syntax.ts'

/** One small change to a protocol. */
export interface Mutant {
  /** The file that contains the change, at offset `start`. */
  readonly path: string
  readonly start: number
  readonly original: string
  readonly changed: string
  /** Index of the enclosing declaration. */
  readonly declaration: number
}

/** A top-level statement, or a call of `defineNode` or `defineProgram`. */
export interface Declaration {
  readonly path: string
  /** The names it declares. Together with `uses`, they give the reference graph. */
  readonly names: readonly string[]
  readonly uses: ReadonlySet<string>
}

/**
 * The name of the global function that instrumented code calls to check whether a mutant is active.
 */
export const MUTANT_SWITCH_NAME = 'lightconeMutant'

interface MutationSite extends Mutations {
  readonly start: number
  readonly end: number
  /** True for a property passed directly to `defineNode` or `defineProgram`. */
  readonly isDefinitionProperty: boolean
  /** ID of the site's first mutant. */
  readonly firstId: number
}

/**
 * Compiles all mutants into the code at once, each behind a run-time switch (mutant schemata). IDs
 * start at 1.
 */
export class Instrumenter {
  readonly mutants: Mutant[] = []
  readonly declarations: Declaration[] = []
  /** True once a file defines a node that is not a client, or puts a placement in its suite. */
  definesNodes = false

  /** Returns a file's text with its mutants inserted. */
  instrument(path: string, text: string): string {
    const sites: MutationSite[] = []
    for (const statement of parseStatements(path, text))
      this.declare(statement, { path, text, sites })
    // Sort enclosing sites before the sites they contain.
    return insertSwitches(
      text,
      sites.sort((a, b) => a.start - b.start || b.end - a.end),
    )
  }

  /** Registers a declaration, and collects its mutation sites and the names that it uses. */
  private declare(
    root: SyntaxNode,
    file: { path: string; text: string; sites: MutationSite[] },
  ): void {
    const declaration = this.declarations.length
    const uses = new Set<string>()
    this.declarations.push({ path: file.path, names: getDeclaredNames(root), uses })
    const visit = (node: SyntaxNode, path: SyntaxPath | null, isInFunction: boolean) => {
      const name = getIdentifierName(node)
      if (name !== null && !isField(path)) uses.add(name)
      if (isPlacementSuite(node)) this.definesNodes = true
      if (node !== root && isDefinition(node)) {
        if (!/\bclient: true\b/.test(file.text.slice(node.start, node.end)))
          this.definesNodes = true
        this.declare(node, file)
        return
      }
      const mutations = path && findMutations(node, path, file.text)
      // Skip code that runs at module load, which is not node behaviour. The exception is
      // `persistent`, the list of fields that survive a crash, which is read when a node starts.
      if (mutations && (isInFunction || mutations.form === 'property')) {
        const { start, end } = node
        const isDefinitionProperty = isDefinition(path!.parentPath?.parent)
        file.sites.push({
          ...mutations,
          start,
          end,
          isDefinitionProperty,
          firstId: this.mutants.length + 1,
        })
        const original = file.text.slice(start, end)
        for (const changed of mutations.replacements)
          this.mutants.push({ path: file.path, start, original, changed, declaration })
      }
      const isFunction = isInFunction || /Function/.test(node.type)
      // Skip an `if` that only annotates the trace with `ctx.note`.
      if (isNoteOnlyIf(node)) return
      for (const { child, field } of getChildren(node))
        visit(child, { parent: node, field, parentPath: path }, isFunction)
    }
    visit(root, null, false)
  }
}

function isDefinition(node: SyntaxNode | undefined): boolean {
  return (
    node?.type === 'CallExpression' &&
    /^define(Node|Program)$/.test(getIdentifierName(node.callee) ?? '')
  )
}

/**
 * Returns true for a call of `placementSuite`. Its node runs the user's function, but also built-in
 * checks, which must not be mutated.
 */
function isPlacementSuite(node: SyntaxNode): boolean {
  return node.type === 'CallExpression' && getIdentifierName(node.callee) === 'placementSuite'
}

/** Returns true for a property name, such as `log` in `server.log` or `{ log: [] }`. */
function isField(path: SyntaxPath | null): boolean {
  return (path?.field === 'property' || path?.field === 'key') && path.parent.computed !== true
}

function getDeclaredNames({ id, declaration, declarations }: SyntaxNode): string[] {
  const parts = [
    id,
    ...((declarations as readonly SyntaxNode[] | undefined) ?? []).map(
      (declarator) => declarator.id,
    ),
  ]
  const names = parts.flatMap((child) => getIdentifierName(child) ?? [])
  return declaration ? [...names, ...getDeclaredNames(declaration as SyntaxNode)] : names
}

function insertSwitches(text: string, sites: readonly MutationSite[]): string {
  let next = 0
  const render = (start: number, end: number): string => {
    let code = ''
    let offset = start
    for (let site = sites[next]; site !== undefined && site.start < end; site = sites[next]) {
      next++
      code += text.slice(offset, site.start) + renderSwitch(site, render(site.start, site.end))
      offset = site.end
    }
    return code + text.slice(offset, end)
  }
  return render(0, text.length)
}

function renderSwitch(
  { form, replacements, firstId, isDefinitionProperty }: MutationSite,
  original: string,
): string {
  // The braces keep a following `else` attached to its own `if`.
  if (form === 'statement') return `{ if (!${MUTANT_SWITCH_NAME}(${firstId})) { ${original} } }`
  const isProperty = form === 'property'
  const value = (text: string) => (isProperty ? `({ ${text} }).persistent` : text)
  const choices = replacements.map(
    (text, index) => `${MUTANT_SWITCH_NAME}(${firstId + index}) ? ${value(text)} : `,
  )
  const choice = `(${choices.join('')}${value(original)})`
  if (!isProperty) return choice
  return isDefinitionProperty
    ? `persistent: () => ${choice}`
    : `get persistent() { return ${choice} }`
}
