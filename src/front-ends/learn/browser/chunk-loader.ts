import { getOrCreate } from '../../../simulator/data/collections.ts'

/** Requested chunks of the site, by name. */
const chunks = new Map<string, Promise<unknown>>()
const resolvers = new Map<string, (value: unknown) => void>()

declare global {
  /** JSONP-style callback that each chunk's script calls with its value. */
  var lightconePart: (name: string, value: unknown) => void
}

globalThis.lightconePart = (name, value) => resolvers.get(name)?.(value)

/**
 * Loads a chunk of the site. Chunks are scripts because a `file:` page can load nothing else.
 * @throws Error if the chunk is missing.
 */
export function loadChunk<T>(name: string): Promise<T> {
  const load = () =>
    new Promise((resolve, reject) => {
      resolvers.set(name, resolve)
      const script = document.createElement('script')
      script.src = `lightcone/${name}.js`
      script.onerror = () => {
        chunks.delete(name)
        reject(new Error(`Expected the site to have lightcone/${name}.js, but it can't be loaded.`))
      }
      document.head.append(script)
    })
  return getOrCreate(chunks, name, load) as Promise<T>
}
