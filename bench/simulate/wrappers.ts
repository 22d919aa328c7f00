/** Functions that wrap a kube-apiserver log line, keyed by the program that produces the format. */
export const WRAPPERS: Readonly<Record<string, (line: string) => string[]>> = {
  k0s: (line) =>
    splitIntoChunks(line).map((piece, index, { length }) => {
      const chunk = length > 1 ? ` chunk=${index + 1}` : '';
      return `time="2026-11-24 10:00:00" level=info msg=${JSON.stringify(piece)}${chunk} component=kube-apiserver stream=stdout`;
    }),
  containerd: (line) =>
    splitIntoChunks(line).map((piece, index, { length }) => {
      const tag = index + 1 < length ? 'P' : 'F';
      return `2026-11-24T10:00:00.123456789Z stdout ${tag} ${piece}`;
    }),
  docker: (line) =>
    splitIntoChunks(`${line}\n`).map((log) =>
      JSON.stringify({ log, stream: 'stdout', time: '2026-11-24T10:00:00.123456789Z' }),
    ),
  'a collector': (line) => [JSON.stringify({ _time: '2026-11-24T10:00:00.123456Z', _msg: line })],
};

/** Splits a line every 16 KiB, as these programs do. The line is ASCII, so a character is a byte. */
function splitIntoChunks(line: string): string[] {
  return line.match(/[^]{1,16384}/g) ?? [];
}
