import { sortBy } from '../../../../simulator/data/collections.ts'
import type { ListedExercise, SiteIdentity } from '../../exercises/site-parts.ts'
import { digestText } from '../../exercises/text-digest.ts'
import { CourseStorage } from './course-storage.ts'
import { readEntries } from './stored-format.ts'

/**
 * Opens the entries of the course that this site shows. All sites of an origin share one storage,
 * as do all pages on disk, so the site continues the work of:
 *
 * 1. a site with its id, which has been moved or rebuilt;
 * 2. or else the last site in its folder that had its title or one of its exercises. One address,
 *    such as `localhost:8000`, may also serve unrelated courses in turn.
 */
export function openCourseStorage(
  { id, title, formerTitles }: SiteIdentity,
  listed: readonly ListedExercise[],
): CourseStorage {
  const folder = new URL('.', location.href).pathname
  const exercises = listed.map(({ name, starterDigest }) => digestText(name + starterDigest))
  const sites = sortBy(readEntries('site'), ({ value }) => -(value?.at ?? 0))
  const previous =
    sites.find(({ value }) => value?.id === id) ??
    sites.find(
      ({ name, value }) =>
        name === folder &&
        // Of a damaged entry, only the folder is known.
        (value === undefined ||
          [title, ...formerTitles].includes(value.title) ||
          value.exercises.some((digest) => exercises.includes(digest))),
    )
  const storage = new CourseStorage(previous?.course ?? id)
  if (listed.length > 0) storage.set('site', folder, { id, title, exercises, at: Date.now() })
  return storage
}
