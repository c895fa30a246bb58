import { asksWhetherToTell, type Changes, changesOf, nameOf, type Place } from './mutation-operators.ts'
import { partsOf, type SyntaxNode, statementsOf } from './syntax.ts'

/** A protocol with one small change. */
export interface Mutant {
  /** The file, and where in its text the change is. */
  readonly path: string
  readonly start: number
  readonly original: string
  readonly changed: string
  /** The declaration in which it is, by its place among all. */
  readonly declaration: number
}

/** What stands by itself in a file, or defines a kind of node. */
export interface Declaration {
  readonly path: string
  /** The names that it gives, and all that it uses: what a node calls is found by them. */
  readonly names: readonly string[]
  readonly uses: ReadonlySet<string>
}

/** The function by which planted code asks whether the mutant of a number is the one to be. */
export const switchName = 'lightconeMutant'

interface Site extends Changes {
  readonly start: number
  readonly end: number
  /** Whether it is one of the parts that a kind of node is defined by. */
  readonly isOfDefinition: boolean
  /** The number of the first of its mutants. */
  readonly first: number
}

/** Mutants by their numbers, from 1, all of them in the code at once: each is switched on where it is asked for. */
export class Planting {
  readonly mutants: Mutant[] = []
  readonly declarations: Declaration[] = []
  /** Whether a file defines nodes of the system under test, and not only its clients. */
  definesNodes = false

  /** The text of a file with its mutants. */
  plant(path: string, text: string): string {
    const sites: Site[] = []
    for (const statement of statementsOf(path, text)) this.declare(statement, { path, text, sites })
    // What holds others before these.
    return withSwitches(
      text,
      sites.sort((a, b) => a.start - b.start || b.end - a.end),
    )
  }

  private declare(root: SyntaxNode, file: { path: string; text: string; sites: Site[] }): void {
    const declaration = this.declarations.length
    const uses = new Set<string>()
    this.declarations.push({ path: file.path, names: namesOf(root), uses })
    const visit = (node: SyntaxNode, place: Place | null, isInFunction: boolean) => {
      const name = nameOf(node)
      if (name !== null && !isField(place)) uses.add(name)
      if (node !== root && isDefinition(node)) {
        if (!/\bclient: true\b/.test(file.text.slice(node.start, node.end))) this.definesNodes = true
        this.declare(node, file)
        return
      }
      const changes = place && changesOf(node, place, file.text)
      // What runs once, as a module is loaded, is no part of what nodes do; which fields are persistent is asked as they start.
      if (changes && (isInFunction || changes.form === 'property')) {
        const { start, end } = node
        const isOfDefinition = isDefinition(place!.above?.parent)
        file.sites.push({ ...changes, start, end, isOfDefinition, first: this.mutants.length + 1 })
        const original = file.text.slice(start, end)
        for (const changed of changes.texts)
          this.mutants.push({ path: file.path, start, original, changed, declaration })
      }
      const isFunction = isInFunction || /Function/.test(node.type)
      if (asksWhetherToTell(node)) return
      for (const { part, field } of partsOf(node))
        visit(part, { parent: node, field, above: place }, isFunction)
    }
    visit(root, null, false)
  }
}

function isDefinition(node: SyntaxNode | undefined): boolean {
  return node?.type === 'CallExpression' && /^define(Node|Program)$/.test(nameOf(node.callee) ?? '')
}

/** Whether a name is that of a field, as `log` in `server.log` and `{ log: [] }`. */
function isField(place: Place | null): boolean {
  return (place?.field === 'property' || place?.field === 'key') && place.parent.computed !== true
}

/** What a statement declares. */
function namesOf(statement: SyntaxNode): string[] {
  const { id, declaration, declarations } = statement
  const parts = [id, ...((declarations as readonly SyntaxNode[] | undefined) ?? []).map((one) => one.id)]
  const own = parts.flatMap((part) => nameOf(part) ?? [])
  return declaration ? [...own, ...namesOf(declaration as SyntaxNode)] : own
}

function withSwitches(text: string, sites: readonly Site[]): string {
  let next = 0
  const planted = (start: number, end: number): string => {
    let [code, at] = ['', start]
    for (let site = sites[next]; site !== undefined && site.start < end; site = sites[next]) {
      next++
      code += text.slice(at, site.start) + switched(site, planted(site.start, site.end))
      at = site.end
    }
    return code + text.slice(at, end)
  }
  return planted(0, text.length)
}

function switched({ form, texts, first, isOfDefinition }: Site, original: string): string {
  // In braces, so that an `else` stays where it belongs.
  if (form === 'statement') return `{ if (!${switchName}(${first})) { ${original} } }`
  const isProperty = form === 'property'
  const value = (text: string) => (isProperty ? `({ ${text} }).persistent` : text)
  const choices = texts.map((text, index) => `${switchName}(${first + index}) ? ${value(text)} : `)
  const choice = `(${choices.join('')}${value(original)})`
  if (!isProperty) return choice
  return isOfDefinition ? `persistent: () => ${choice}` : `get persistent() { return ${choice} }`
}
