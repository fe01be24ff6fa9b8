/** The cache has no answer, and the plain code must give it. */
export class NotCached extends Error {}
