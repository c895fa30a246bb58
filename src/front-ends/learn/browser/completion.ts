import {
  autocompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
  type CompletionSource,
  ifNotIn,
} from '@codemirror/autocomplete'
import { linter } from '@codemirror/lint'
import type { Extension } from '@codemirror/state'
import { hoverTooltip } from '@codemirror/view'
import { type Remote, wrap } from 'comlink'
import type { SiteContents, SiteName, SiteNames } from '../exercises/site-parts.ts'
import { loadChunk } from './chunk-loader.ts'
import type { TypedFile } from './typed-file.ts'
import type { OpenFile } from './types-worker.ts'
import TypesWorker from './types-worker.ts?worker&inline'

let cachedSupport: Promise<Extension> | undefined

/** Completion, diagnostics and hover for the editor. Loaded once, after the first file opens. */
export function loadLanguageSupport({ hasTypes }: SiteContents): Promise<Extension> {
  cachedSupport ??= hasTypes
    ? loadTypeScriptSupport()
    : loadChunk<SiteNames>('names').then(createNameCompletion)
  return cachedSupport
}

async function loadTypeScriptSupport(): Promise<Extension> {
  const [compiler, files] = await Promise.all([
    loadChunk<string>('typescript'),
    loadChunk<Readonly<Record<string, string>>>('types'),
  ])
  const types = await wrap<OpenFile>(new TypesWorker())(compiler, files)
  return [
    offerCompletions((context) => complete(types, context)),
    linter(async ({ state }) =>
      (await types.getDiagnostics(state.doc.toString())).map((problem) => ({
        ...problem,
        severity: 'warning',
      })),
    ),
    hoverTooltip(async ({ state }, position) => {
      const found = await types.quickInfo(state.doc.toString(), position)
      return (
        found && {
          pos: found.from,
          end: found.to,
          above: true,
          create: () => ({ dom: createTooltip(found.description) }),
        }
      )
    }),
  ]
}

async function complete(
  types: Remote<TypedFile>,
  context: CompletionContext,
): Promise<CompletionResult | null> {
  const word = context.matchBefore(/\w+|\./)
  if (word === null && !context.explicit) return null
  const text = context.state.doc.toString()
  const options = (await types.getCompletions(text, context.pos)).map(
    (completion): Completion => ({
      ...completion,
      info: async () =>
        createTooltip(await types.describeCompletion(text, context.pos, completion.label)),
    }),
  )
  return {
    from: word === null || word.text === '.' ? context.pos : word.from,
    options,
    validFor: /^\w*$/,
  }
}

/** Fallback without TypeScript: completes lightcone's exports and the members of `ctx`. */
function createNameCompletion({ exports, context }: SiteNames): Extension {
  const options = (names: readonly SiteName[]) =>
    names.map(
      ({ name, about }): Completion => ({
        label: name,
        ...(about && { info: () => createTooltip(about) }),
      }),
    )
  const exportOptions = options(exports)
  const contextOptions = options(context)
  return offerCompletions((cursor) => {
    const member = cursor.matchBefore(/\bctx\.\w*/)
    if (member)
      return { from: member.from + 'ctx.'.length, options: contextOptions, validFor: /^\w*$/ }
    const word = cursor.matchBefore(/(?<![.\w])\w+/)
    return word && { from: word.from, options: exportOptions, validFor: /^\w*$/ }
  })
}

/** Lists the names that start with the typed word. None is selected, so Enter ends the line. */
function offerCompletions(source: CompletionSource): Extension {
  const prose = ['LineComment', 'BlockComment', 'String', 'TemplateString', 'RegExp']
  return autocompletion({
    override: [ifNotIn(prose, source)],
    selectOnOpen: false,
    filterStrict: true,
  })
}

function createTooltip(text: string): HTMLElement {
  const element = document.createElement('div')
  element.className = 'note'
  element.textContent = text
  return element
}
