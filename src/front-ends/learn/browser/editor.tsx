import { indentWithTab, insertNewline } from '@codemirror/commands'
import { typescriptLanguage } from '@codemirror/lang-javascript'
import { LRLanguage, syntaxHighlighting } from '@codemirror/language'
import { EditorState, Prec, StateEffect } from '@codemirror/state'
import { EditorView, keymap } from '@codemirror/view'
import { classHighlighter } from '@lezer/highlight'
import { effect } from '@preact/signals'
import { basicSetup } from 'codemirror'
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { SiteContents } from '../exercises/site-parts.ts'
import { loadLanguageSupport } from './completion.ts'
import type { Lesson } from './lesson.ts'
import { findChange } from './text-change.ts'

/** TypeScript without its rules that close brackets, re-indent lines and insert snippets. */
const language = LRLanguage.define({
  parser: typescriptLanguage.parser,
  languageData: {
    closeBrackets: { brackets: [] },
    commentTokens: { line: '//', block: { open: '/*', close: '*/' } },
  },
})
const highlighting = [language, syntaxHighlighting(classHighlighter)]

/** The code editor for an exercise's answer. It holds exactly what the student types. */
export function Editor({
  contents,
  lesson,
}: {
  contents: SiteContents
  lesson: Lesson
}): JSX.Element {
  const container = useRef<HTMLDivElement>(null)
  useEffect(() => {
    const view = new EditorView({
      parent: container.current!,
      doc: lesson.text.value,
      extensions: [
        keymap.of([{ key: 'Enter', run: insertNewline, shift: insertNewline }, indentWithTab]),
        basicSetup,
        // By default, Escape frees Tab for two seconds, and not at all if it has closed a list.
        EditorView.domEventObservers({
          keyup: ({ key }, target) => {
            if (key === 'Escape') target.setTabFocusMode(Infinity)
          },
        }),
        highlighting,
        EditorView.contentAttributes.of({
          'aria-label': 'Your file',
          'aria-describedby': 'editor-keys',
          tabindex: '0',
        }),
        EditorView.updateListener.of(({ docChanged, changes, startState, state }) => {
          if (!docChanged || state.doc.toString() === lesson.text.peek()) return
          let replaced = ''
          changes.iterChangedRanges((from, to) => {
            replaced += startState.sliceDoc(from, to)
          })
          lesson.edit(state.doc.toString(), replaced)
        }),
      ],
    })
    showLine(view, lesson.exercise.taskLine)
    const dispose = effect(() => {
      const shown = view.state.doc.toString()
      if (lesson.text.value !== shown)
        view.dispatch({ changes: findChange(shown, lesson.text.value) })
    })
    let isMounted = true
    loadLanguageSupport(contents).then(
      (extension) =>
        isMounted && view.dispatch({ effects: StateEffect.appendConfig.of(Prec.high(extension)) }),
    )
    return () => {
      isMounted = false
      dispose()
      view.destroy()
    }
  }, [contents, lesson])
  return (
    <>
      <div class="editor" ref={container} />
      <p id="editor-keys">
        <kbd>Tab</kbd> indents. To leave the editor, press <kbd>Esc</kbd> and then <kbd>Tab</kbd>.
      </p>
    </>
  )
}

/** A read-only code listing. */
export function Code({ text, label }: { text: string; label: string }): JSX.Element {
  const container = useRef<HTMLDivElement>(null)
  useEffect(() => {
    const view = new EditorView({
      parent: container.current!,
      doc: text,
      extensions: [
        highlighting,
        EditorState.readOnly.of(true),
        EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
      ],
    })
    return () => view.destroy()
  }, [text, label])
  return <div class="editor" ref={container} />
}

/** Puts the cursor on a line and scrolls there. Unlike `scrollIntoView`, this leaves the page. */
function showLine(view: EditorView, index: number): void {
  const { doc } = view.state
  const { from } = doc.line(Math.min(index + 1, doc.lines))
  view.dispatch({ selection: { anchor: from } })
  view.requestMeasure({
    read: () => view.lineBlockAt(from).top - view.scrollDOM.clientHeight / 3,
    write: (top) => view.scrollDOM.scrollTo({ top }),
  })
}
