/** Types of the chunks that make up a course site. The page loads them on demand. */

import type { ProtocolScript } from '../../../failures/recording/recording.ts'
import type { Judge } from './judge.ts'

/** What a browser recognizes a site by, besides its address. */
export interface SiteIdentity {
  readonly title: string
  /** Random. It stays when the site is moved, or is rebuilt in place with the same title. */
  readonly id: string
  /** The other titles that the course had in this site's folder, oldest first. */
  readonly formerTitles: readonly string[]
}

/** The table of contents. */
export interface SiteContents extends SiteIdentity {
  /** Introduction in Markdown. */
  readonly about: string
  readonly links: SiteLinks
  readonly topics: readonly SiteTopic[]
  /** The lightcone version that generated the site. */
  readonly engine: string
  /** Whether the site has the chunks `typescript` and `types`. If not, it has `names`. */
  readonly hasTypes: boolean
}

interface SiteTopic {
  readonly title: string
  readonly chapter: SitePage | null
  readonly exercises: readonly ListedExercise[]
}

export interface ListedExercise extends SitePage {
  /** The `digestStarter` of its starter code. */
  readonly starterDigest: string
  /** Changes with its grader, so that stored answers are checked again. */
  readonly graderDigest: string
}

/** A chapter or an exercise. Its name is the fragment of its URL. */
export interface SitePage {
  readonly name: string
  readonly title: string
}

export interface SiteChapter extends SitePage {
  /** Markdown. */
  readonly text: string
  readonly links: SiteLinks
}

/** What the targets of a text's links and images stand for. */
export type SiteLinks = Record<
  string,
  | { readonly type: 'page'; readonly name: string }
  | { readonly type: 'image'; readonly url: string }
  | FigureLink
>

/** The chunk is a function that returns the exports of the figure's file. */
export interface FigureLink {
  readonly type: 'figure'
  readonly chunk: string
  readonly name: string
}

export function getChapterChunkName(chapter: string): string {
  return `chapter.${chapter.replaceAll('/', '.')}`
}

/** The full contents of an exercise. */
export interface SiteExercise {
  /** Markdown, like `hints` and `afterwards` (the discussion shown once it is solved). */
  readonly task: string
  readonly hints: readonly string[]
  readonly afterwards: string
  readonly links: SiteLinks
  /** The starter code. */
  readonly start: string
  /** The index of the first line of `start` that the student has to change. */
  readonly taskLine: number
  /** Empty in a student copy. */
  readonly solution: string
  readonly judge: Judge
}

export function getExerciseChunkName(exercise: string): string {
  return `exercise.${exercise.replaceAll('/', '.')}`
}

/** A completion item with its documentation. */
export interface SiteName {
  readonly name: string
  readonly about: string
}

/** Completion items for sites without TypeScript. */
export interface SiteNames {
  /** The exports of `lightcone`. */
  readonly exports: readonly SiteName[]
  /** The members of `ctx`. */
  readonly context: readonly SiteName[]
}

/** The bundled viewer. */
export interface SiteViewer {
  readonly script: string
  readonly style: string
  readonly views: readonly ProtocolScript[]
}
