import { isObject } from '../../../api/json.ts';
import { quoteShellWord } from '../../../text/escape.ts';
import { formatList } from '../../../text/format.ts';
import type { CommitOptions } from '../../fleet/forecast/read-commit.ts';
import { MAX_NAMES } from '../../fleet/names.ts';
import { findFileBuilders, findFolderBuilders, type Builders } from '../../input/builders.ts';
import { readInputs, type Input } from '../../input/files.ts';
import { buildKustomization } from '../../input/kustomize.ts';
import { requireQuotedMetadata } from '../../input/unquoted.ts';
import type { Io } from '../../io.ts';
import { warnAboutIgnoredFiles } from './ignored.ts';

interface DiffInputs {
  inputs: Input[];
  /** Says that something other than the inputs would be applied. */
  blindSpots: string[];
  /** Set for -k. */
  folder?: CommitOptions['folder'];
}

const RELEVANT_TEXT = /ClusterAuditPolicy|ClusterDeployment|HelmRelease|auditpolicy\.dev\//;
const NEUTRAL_FIELDS = new Set(['apiVersion', 'kind', 'metadata', 'resources', 'bases']);

/** Reads the files of -f, or builds the folder of -k. @throws UsageError */
export async function readDiffInputs(
  { filename, kustomize }: { filename: readonly string[]; kustomize?: string },
  io: Io,
): Promise<DiffInputs> {
  const inputs =
    kustomize === undefined ? await readInputs(filename, io) : [buildKustomization(kustomize, io)];
  for (const input of inputs) requireQuotedMetadata(input);
  if (kustomize === undefined) {
    const builders = await findFileBuilders(
      inputs.filter(({ isNamed, text }) => isNamed || RELEVANT_TEXT.test(text)),
    );
    const cause = 'kustomize builds these files, and -f ignores its namespaces, patches and other files';
    return { inputs, blindSpots: builders.all.length > 0 ? [formatWarning(cause, builders)] : [] };
  }
  const builders = await findFolderBuilders(kustomize);
  const isChanged = builders.all.some(
    ({ value }) => isObject(value) && Object.keys(value).some((field) => !NEUTRAL_FIELDS.has(field)),
  );
  return {
    inputs,
    blindSpots: [
      ...(isChanged ? [formatWarning('another kustomization changes this folder', builders)] : []),
      ...(await warnAboutIgnoredFiles(kustomize, io)),
    ],
    folder: builders.all.length > 0 ? 'part' : 'whole',
  };
}

function formatWarning(cause: string, { all, outermost }: Builders): string {
  // Kustomizations that include each other have no outermost one.
  const options = (outermost.length > 0 ? outermost : all)
    .slice(0, MAX_NAMES)
    .map(({ folder }) => `"kubectl audit-policy diff -k ${quoteShellWord(folder)}"`);
  return `The forecast is incomplete, because ${cause}. Use -k with the folder that you apply, as in ${formatList(options, 'or')}.`;
}
