import type { Plugin } from 'vite'

/** The folders with nodes and properties, whose code reports quote. */
const quotedFolders = /\/src\/(?:protocols|catalogue|simulator\/node)\//

/**
 * Removes the engine's sources from the source maps, which nearly halves them. All positions stay
 * mapped. The texts are empty rather than absent, because Vite warns of absent ones.
 */
export const trimEmbeddedSources: Plugin = {
  name: 'trim-embedded-sources',
  generateBundle(_options, files) {
    for (const file of Object.values(files)) {
      if (file.type !== 'asset' || !file.fileName.endsWith('.js.map')) continue
      const map = JSON.parse(String(file.source))
      map.sourcesContent = map.sources.map((source: string, index: number) =>
        quotedFolders.test(source) ? map.sourcesContent[index] : '',
      )
      file.source = JSON.stringify(map)
    }
  },
}
