import { defineConfig } from 'vite'
import { formatLicenceNotices } from '../src/platform/runner/loader/licence-notices.ts'

/** Workers are built first, and separately. */
const workerModules: string[] = []

// Builds the script and style sheet that `lightcone learn --site` copies into each site. The script
// is not an ES module, because browsers do not load modules from `file:` URLs. Workers are inlined
// in it and started from blobs.
export default defineConfig({
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  worker: {
    format: 'iife',
    plugins: () => [
      {
        name: 'list-modules',
        renderChunk(_code, { moduleIds }) {
          workerModules.push(...moduleIds)
        },
      },
    ],
  },
  build: {
    outDir: 'dist/classroom',
    emptyOutDir: false,
    modulePreload: false,
    target: 'es2022',
    cssCodeSplit: false,
    rolldownOptions: {
      output: {
        postFooter: ({ moduleIds }) => formatLicenceNotices([...moduleIds, ...workerModules]),
      },
    },
    lib: {
      entry: 'src/front-ends/learn/browser/main.tsx',
      formats: ['iife'],
      name: 'lightconeClassroom',
      fileName: () => 'page.js',
      cssFileName: 'page',
    },
  },
})
