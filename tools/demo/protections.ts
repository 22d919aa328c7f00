import { join } from 'node:path';
import { REPO_ROOT } from '../../test/control-plane/paths.ts';
import { readDocuments } from '../../test/support/read-documents.ts';

/** A test keeps these equal to the chart's values-flux.yaml, so that the demo promises what an installation does. */
export const readProtections = () => readDocuments(join(REPO_ROOT, 'tools/demo/require-policy.yaml'));
