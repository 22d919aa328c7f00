export function buildSbom(version: string, licenses: string, nodeVersion: string): object;
export function readNodeVersion(path: string): string;
