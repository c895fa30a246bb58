/** Answers in this browser that are stored outside the course's own entries. */

import { groupBy } from '../../../../simulator/data/collections.ts'
import type { SiteIdentity } from '../../exercises/site-parts.ts'
import { normalizeText, parseProgress, type Work } from '../answer-files.ts'
import type { AnswerStore } from './answer-store.ts'
import { readEntries, readItems } from './stored-format.ts'

/** Up to 0.10.0, the keys were `lightcone: <title>: <exercise>` and `lightcone: <title>: progress`. */
const titlePrefix = 'lightcone: '

export interface OtherWork extends Work {
  /** The site's title, and its folder if that is known. */
  readonly label: string
}

/**
 * Copies what sites up to 0.10.0 stored under this course's titles. The old keys stay, because such a
 * site may still use them. A copied text becomes a version, so none is copied twice.
 */
export function carryOver(
  store: AnswerStore,
  { title, formerTitles }: SiteIdentity,
  names: readonly string[],
): void {
  const items = readItems()
  const works = [...formerTitles, title].map((each) => readTitle(items, each, names))
  // A full storage may have taken the version, but not the answer.
  for (const { answers } of works)
    for (const { name, text } of answers)
      if (store.isNew(name, text) || store.storage.get('answer', name) === undefined)
        store.importAnswer(name, text)
  for (const { progress, damaged } of works) {
    for (const each of progress) store.importProgress(each)
    if (damaged !== undefined) store.storage.keepDamaged('progress', damaged)
  }
}

/**
 * Finds other sites' answers to exercises with these names. Only the student knows whether such a
 * site is this course, such as a new build at a new address.
 */
export function findOtherWork(store: AnswerStore, names: readonly string[]): OtherWork[] {
  const items = readItems()
  const titles = [...items.keys()].flatMap((key) => {
    const name = key.startsWith(titlePrefix) && names.find((each) => key.endsWith(`: ${each}`))
    return name ? [key.slice(titlePrefix.length, -`: ${name}`.length)] : []
  })
  const others = readEntries('answer').filter(({ course }) => course !== store.storage.course)
  const works = [
    ...[...groupBy(others, ({ course }) => course).keys()].map((course) =>
      readCourse(course, names),
    ),
    ...[...new Set(titles)].map((title) => readTitle(items, title, names)),
  ]
  return works.filter(({ answers }) =>
    answers.some(({ name, text }) => text.trim() !== '' && store.isNew(name, text)),
  )
}

function readTitle(
  items: ReadonlyMap<string, string>,
  title: string,
  names: readonly string[],
): OtherWork & { readonly damaged?: string } {
  const read = (name: string) => items.get(`${titlePrefix}${title}: ${name}`)
  const answers = names.flatMap((name) => {
    const text = read(name)
    return text === undefined ? [] : [{ name, text: normalizeText(text) }]
  })
  const raw = read('progress')
  const work = { label: title, answers, progress: [] }
  if (raw === undefined) return work
  try {
    return { ...work, progress: [parseProgress(raw)] }
  } catch {
    return { ...work, damaged: raw }
  }
}

function readCourse(course: string, names: readonly string[]): OtherWork {
  const isOwn = (entry: { course: string; name: string }) =>
    entry.course === course && names.includes(entry.name)
  const site = readEntries('site').find((entry) => entry.course === course)
  const answers = readEntries('answer')
    .filter(isOwn)
    .flatMap(({ name, value }) => (value?.text ? [{ name, text: value.text }] : []))
  const done = readEntries('solved').filter(isOwn)
  const hints = readEntries('hints').filter(isOwn)
  return {
    label: site?.value ? `${site.value.title} (${site.name})` : 'Another site',
    answers,
    progress: [
      {
        done: done.map(({ name }) => name),
        hints: Object.fromEntries(hints.map(({ name, value }) => [name, value ?? 0])),
      },
    ],
  }
}
