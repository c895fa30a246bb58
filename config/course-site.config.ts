import { defineConfig } from 'vite'

// What `lightcone learn --site` puts into each site: a script and a style sheet. They are no
// modules, which browsers do not load from disk; and workers are in the script, from where they
// start as blobs.
export default defineConfig({
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  worker: { format: 'iife' },
  build: {
    outDir: 'dist/classroom',
    emptyOutDir: false,
    modulePreload: false,
    target: 'es2022',
    cssCodeSplit: false,
    license: { fileName: 'page-licences.md' },
    lib: {
      entry: 'src/learn/browser/main.tsx',
      formats: ['iife'],
      name: 'lightconeClassroom',
      fileName: () => 'page.js',
      cssFileName: 'page',
    },
  },
})
