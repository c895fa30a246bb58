// Lays out the API reference. Each declaration is described once: on the page of its protocol or
// tool if the root import path does not have it or takes it from there, and else on its group's.
import { formatTable } from '../markdown-table.ts'
import type { Docstring, Export, Member, Module } from './exports.ts'
import { FIRST_NAMES, findGroup, GROUPS } from './groups.ts'
import { findImportPath, type ImportPath, TIERS } from './import-paths.ts'
import { formatPlantedBugs } from './planted-bugs.ts'
import { readUsedNames } from './used-names.ts'

export const REFERENCE_FOLDER = 'docs/reference'

const NOTICE = '<!-- Generated from the docstrings: npm run reference -->'
const UNUSED_NAMES_TITLE = 'Names that no guide uses'

/**
 * Returns the text of each page by file name.
 * @throws Error if an export has no group or no docstring, or an import path has no tier.
 */
export function createPages(modules: readonly Module[]): Map<string, string> {
  checkDocstrings(modules)
  const layout = new Layout(modules)
  const pages: (readonly [string, string[]])[] = [
    ['README', layout.formatIndex()],
    ['context', layout.formatContext()],
    ['planted-bugs', formatPlantedBugs(modules)],
    ...GROUPS.map(({ page, title, manual }) => {
      const introduction = `Import these from \`lightcone\`. See also [the manual](../${manual}.md).`
      return [page, [`# ${title}`, introduction, ...layout.formatEntries(page)]] as [
        string,
        string[],
      ]
    }),
    ...layout.subpaths.map((module) => [getPage(module), layout.formatModule(module)] as const),
  ]
  return new Map(
    pages.map(([page, blocks]) => [`${page}.md`, `${[...blocks, NOTICE].join('\n\n')}\n`]),
  )
}

function checkDocstrings(modules: readonly Module[]): void {
  const missing = modules
    .flatMap(({ exports }) => exports)
    .filter(({ doc }) => doc.text === '')
    .map(({ name, file }) => `${name} in ${file}`)
  if (missing.length > 0)
    throw new Error(`These exports need a docstring:\n${[...new Set(missing)].join('\n')}`)
}

interface Entry extends Export {
  readonly page: string
}

class Layout {
  readonly subpaths: readonly Module[]
  private readonly root: Module
  private readonly entries: Entry[] = []
  private readonly usedNames = readUsedNames()

  constructor(modules: readonly Module[]) {
    this.root = modules.find(({ path }) => path === 'lightcone')!
    this.subpaths = modules.filter((module) => module !== this.root)
    const isProtocol = ({ file }: Export) =>
      /^src\/(catalogue\/)?protocols\/(?!problems|conformance)/.test(file)
    for (const one of this.root.exports)
      if (!isProtocol(one)) this.add(one, findGroup(one.name, one.file).page)
    // A name that several paths export goes to the one named like its folder.
    for (const module of this.subpaths)
      for (const one of module.exports)
        if (one.file.includes(`/${getPage(module)}/`)) this.add(one, getPage(module))
    for (const module of this.subpaths)
      for (const one of module.exports) this.add(one, getPage(module))
    for (const one of this.root.exports)
      if (this.find(one) === undefined) this.add(one, findGroup(one.name, one.file).page)
  }

  formatIndex(): string[] {
    const firstNames = Object.entries(FIRST_NAMES).flatMap(([subject, names]) =>
      names.map((name, index) => {
        const entry = this.findInRoot(name)
        return [index === 0 ? subject : '', formatLink(entry), this.formatSummary(entry)]
      }),
    )
    return [
      '# API reference',
      `These ${firstNames.length} names from \`lightcone\` are enough for most scenarios. Nodes do everything else through [\`ctx\`](context.md). To test existing code, you also need ${formatLink(this.entries.find(({ name }) => name === 'simulated')!)} from \`lightcone/inline\`.`,
      formatTable(['Subject', 'Name', 'Description'], firstNames),
      '## By task',
      formatTable(
        ['Task', 'Functions, constants and classes'],
        GROUPS.map(({ page, title }) => [
          `[${title}](${page}.md)`,
          this.entries
            .filter((entry) => entry.page === page && this.isUsedValue(entry))
            .map(formatLink)
            .join(', '),
        ]),
      ),
      ...this.formatImportPaths(),
      `## ${UNUSED_NAMES_TITLE}`,
      this.entries
        .filter((entry) => GROUPS.some(({ page }) => page === entry.page))
        .filter((entry) => this.isUnusedValue(entry))
        .map(formatLink)
        .join(', '),
    ]
  }

  private formatImportPaths(): string[] {
    const formatPath = ({ name, manual }: ImportPath) => {
      if (name === '') return '[`lightcone`](#by-task)'
      const hasPage = this.subpaths.some((module) => getPage(module) === name)
      return `[\`lightcone/${name}\`](${hasPage ? name : `../${manual}`}.md)`
    }
    return [
      '## Import paths',
      'The tiers are for orientation: the same [rule for changes](../development.md#compatibility) covers every path. Most protocols and systems have [planted bugs](planted-bugs.md).',
      TIERS.map(({ title, description }) => `- **${title}:** ${description}.`).join('\n'),
      formatTable(
        ['Tier', 'Import path', 'Contents'],
        TIERS.flatMap(({ title, paths }) =>
          paths.map((path) => [title, formatPath(path), path.purpose]),
        ),
      ),
    ]
  }

  formatContext(): string[] {
    const handlers = this.findInRoot('Context').members
    const generators = this.findInRoot('ProgramContext').members
    const isIn = (members: readonly Member[]) => (member: Member) =>
      members.some(({ signature }) => signature === member.signature)
    return [
      '# ctx',
      'A node performs all its effects through `ctx`. Times are in µs. [Modelling](../modelling.md) has examples, and [inline tests](../inline.md#nodes) have a smaller API of their own.',
      '## In all nodes',
      this.formatMembers(handlers.filter(isIn(generators)), 'ctx.'),
      '## In handlers',
      `A node made by ${formatLink(this.findInRoot('defineNode'))} also has:`,
      this.formatMembers(
        handlers.filter((member) => !isIn(generators)(member)),
        'ctx.',
      ),
      '## In generators',
      `A node made by ${formatLink(this.findInRoot('defineProgram'))} also has these. Call those that return a \`Wait\` with \`yield*\`.`,
      this.formatMembers(
        generators.filter((member) => !isIn(handlers)(member)),
        'ctx.',
      ),
      '## Files',
      this.formatMembers(this.findInRoot('Disk').members, 'ctx.disk.'),
      '## Random numbers',
      this.formatMembers(this.findInRoot('Random').members, 'ctx.random.'),
    ]
  }

  formatModule(module: Module): string[] {
    const page = getPage(module)
    const elsewhere = module.exports
      .map((one) => this.find(one)!)
      .filter((entry) => entry.page !== page)
    return [
      `# ${module.path}`,
      `See also [the manual](../${findImportPath(page).manual}.md).`,
      ...(elsewhere.length === 0 ? [] : [`It re-exports ${elsewhere.map(formatLink).join(', ')}.`]),
      ...this.formatEntries(page),
    ]
  }

  formatEntries(page: string): string[] {
    const entries = this.entries
      .filter((entry) => entry.page === page)
      .sort((a, b) => a.name.localeCompare(b.name, 'en'))
    const formatSection = (title: string, listed: readonly Entry[]) =>
      listed.length === 0
        ? []
        : [`## ${title}`, ...listed.flatMap((entry) => this.formatEntry(entry))]
    return [
      ...formatSection(
        'Functions, constants and classes',
        entries.filter((entry) => this.isUsedValue(entry)),
      ),
      ...formatSection(
        'Types',
        entries.filter(({ kind }) => kind === 'type'),
      ),
      ...formatSection(
        UNUSED_NAMES_TITLE,
        entries.filter((entry) => this.isUnusedValue(entry)),
      ),
    ]
  }

  private isUsedValue({ kind, name }: Entry): boolean {
    return kind !== 'type' && this.usedNames.has(name)
  }

  private isUnusedValue({ kind, name }: Entry): boolean {
    return kind !== 'type' && !this.usedNames.has(name)
  }

  private add(one: Export, page: string): void {
    if (this.find(one) === undefined) this.entries.push({ ...one, page })
  }

  private find({ name, declaration }: Export): Entry | undefined {
    return this.entries.find((entry) => entry.declaration === declaration && entry.name === name)
  }

  private findInRoot(name: string): Entry {
    return this.find(this.root.exports.find((one) => one.name === name)!)!
  }

  private formatEntry(entry: Entry): string[] {
    const types = [...new Set(entry.mentionedTypes)]
      .filter((type) => type !== entry.declaration)
      .flatMap((type) => this.entries.find(({ declaration }) => declaration === type) ?? [])
    return [
      `### ${getHeading(entry)}`,
      formatCode(entry.signature),
      ...this.formatDocstring(entry.doc, entry.page, formatCode),
      ...(entry.members.length === 0 ? [] : [this.formatMembers(entry.members, '', entry.page)]),
      ...(types.length === 0 ? [] : [`Types: ${types.map(formatLink).join(', ')}.`]),
    ]
  }

  private formatMembers(members: readonly Member[], prefix: string, page = ''): string {
    const rows = members.map(({ signature, doc }) => [
      formatInlineCode(`${prefix}${signature}`),
      toOneLine(
        this.formatDocstring(doc, page, (code) => `Example: ${formatInlineCode(code)}.`).join(' '),
      ),
    ])
    return formatTable(['Member', 'Description'], rows)
  }

  private formatSummary({ doc, page }: Entry): string {
    const [paragraph] = this.formatText(doc.text, page).split('\n\n')
    return toOneLine(paragraph!)
      .replace(/(?<=[.]) [A-Z`].*/, '')
      .replace(/:$/, '.')
  }

  private formatDocstring(
    doc: Docstring,
    page: string,
    formatExample: (code: string) => string,
  ): string[] {
    const tags = doc.tags.map(({ name, text }) => {
      if (name === 'example') return formatExample(text.replace(/^```\w*\n|\n```$/g, ''))
      const prose = this.formatText(text, page).replace(/\.?$/, '.')
      if (name === 'param' || name === 'typeParam') return prose.replace(/^(\w+)( -)?/, '`$1`:')
      const label = { defaultValue: 'Default:' }[name]
      return `${label ?? name[0]!.toUpperCase() + name.slice(1)} ${prose}`
    })
    return [this.formatText(doc.text, page), ...tags].filter((block) => block !== '')
  }

  /** Resolves `{@link}` tags, and escapes `<` outside code. */
  private formatText(text: string, page: string): string {
    return text
      .replace(/(`+)[\s\S]*?\1|^ {4}.*|</gm, (match) => (match === '<' ? '\\<' : match))
      .replace(/\{@link\s+([^\s}]+)\s*\}/g, (_, name: string) => {
        const entry = this.resolve(name, page)
        return entry === undefined ? `\`${name}\`` : formatLink(entry)
      })
  }

  /** Finds a name on the given page, or else in the root import path. */
  private resolve(name: string, page: string): Entry | undefined {
    const inRoot = this.root.exports.find((one) => one.name === name)
    return (
      this.entries.find((entry) => entry.name === name && entry.page === page) ??
      (inRoot && this.find(inRoot))
    )
  }
}

function getPage({ path }: Module): string {
  return path.slice('lightcone/'.length)
}

/** The prefix keeps the anchors of `scenario` and `Scenario` apart. */
function getHeading({ name, kind }: Export): string {
  return kind === 'value' ? name : `${kind} ${name}`
}

function formatLink(entry: Entry): string {
  return `[\`${entry.name}\`](${entry.page}.md#${getHeading(entry).toLowerCase().replace(' ', '-')})`
}

function formatCode(code: string): string {
  return `\`\`\`ts\n${code}\n\`\`\``
}

function formatInlineCode(code: string): string {
  return code.includes('`') ? `\`\` ${code} \`\`` : `\`${code}\``
}

function toOneLine(text: string): string {
  return text.replace(/```\w*/g, '`').replace(/\s+/g, ' ')
}
