import { readPolicyFile } from '../../../src/policy/content.ts';
import { loadPageExamples } from '../../../tools/page-examples.ts';

test.each(Object.entries(loadPageExamples()))('kube-apiserver can start with the example %s', (_, text) => {
  const { accepted, running } = readPolicyFile(text);
  expect(accepted?.policy ?? running).toBeDefined();
});
