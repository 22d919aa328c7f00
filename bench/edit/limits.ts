/** The chart's default for `resources.limits.memory`. */
export const MEMORY_LIMIT_MIB = 512;

/**
 * The heap limits that the Dockerfile's options give under that memory limit.
 * https://nodejs.org/api/cli.html#--max-semi-space-sizesize-in-mib
 */
export const HEAP_FLAGS = ['--max-old-space-size=384', '--max-semi-space-size=8'];
