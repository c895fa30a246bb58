import { defineConfig } from 'vite'

// Builds the script and style sheet that `lightcone learn --site` copies into each site. The script
// is not an ES module, because browsers do not load modules from `file:` URLs. Workers are inlined
// in it and started from blobs.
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
