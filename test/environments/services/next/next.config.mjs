// Otherwise Next.js takes the repository, which has a lock file too, for the project.
export default { turbopack: { root: new URL('..', import.meta.url).pathname } }
