/** File contents, keyed by path. */
export type Files = Readonly<Record<string, string | Uint8Array>>;
export type Lines = readonly string[];

/** A format in which users store or export audit events, together with the expected result. */
export interface Shape {
  name: string;
  /** A public URL that documents the format. */
  source: string;
  /** `seen` if the source shows audit events in this format, and `derived` if it only documents the format. */
  proof: 'seen' | 'derived';
  /** Converts kube-apiserver's log lines to this format. Long lines are split the way the real program splits them. */
  files: (lines: Lines) => Files;
  /** Returns the plain log that must be recovered from the files. Defaults to the original lines. */
  holds?: (lines: Lines) => Lines;
  /** Describes the information that this format loses. Event sizes are not compared if the loss affects them. */
  loses?: string;
  hasSizes?: false;
  /** Re-encodes an event as the last program in the pipeline did. The size of either encoding is accepted. */
  spelling?: (line: string) => string;
  /** The indices of damaged events. Each must either be recovered intact or be reported as missing. */
  damaged?: readonly number[];
  /** Patterns that the error message must match if the format is not supported. */
  names?: readonly RegExp[];
}
