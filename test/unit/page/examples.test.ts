import { readPolicyFile } from '../../../src/policy/content.ts';
import { loadPageExamples } from '../../../tools/page-examples.ts';

test.each(Object.entries(loadPageExamples()))('%s is a file that kube-apiserver starts with', (_, text) => {
  const { accepted, running } = readPolicyFile(text);
  expect(accepted?.policy ?? running).toBeDefined();
});
