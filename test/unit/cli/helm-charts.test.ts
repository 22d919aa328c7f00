import { policy, run, TestFolder } from './run.ts';

const listFailingFiles = (out: string) => [...new Set(out.match(/^\S+?(?=:\d+:\d+: error)/gm))];
const BARE = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n';

describe.each(['validate', 'lint'])('%s', (command) => {
  async function checkChart(file: string, text: string) {
    const folder = new TestFolder();
    folder.write('chart/Chart.yaml', 'apiVersion: v2\nname: fleet\nversion: 0.1.0\n');
    folder.write(`chart/${file}`, text);
    return run([command, folder.path]).finally(() => folder.remove());
  }

  test.each([
    [
      'templates/loop.yaml',
      `{{- range .Values.namespaces }}\n---\n${policy('a', undefined, '{{ . }}')}{{- end }}\n`,
    ],
    ['templates/comment.yaml', `# Policies\n---\n{{- if .Values.a }}\n${policy('a')}{{- end }}\n`],
    ['templates/name.yaml', policy('{{ .Release.Name }}')],
    ['templates/quoted.yaml', policy('"{{ .Release.Name }}"')],
    [
      'templates/included.yaml',
      policy('a').replace(/spec:.*/, 'spec:\n  policy:\n    {{- toYaml .Values.policy | nindent 4 }}'),
    ],
    [
      'templates/mixed.yaml',
      `apiVersion: v1\nkind: Namespace\n---\n{{- if .Values.a }}\n${policy('a')}{{- end }}\n`,
    ],
    ['files/level.yaml', `${BARE}- level: {{ .Values.level }}\n`],
    ['files/rules.yaml', `${BARE}{{- toYaml .Values.rules | nindent 0 }}\n`],
  ])('a valid chart passes, and the output mentions %s', async (file, text) => {
    const { code, err, out } = await checkChart(file, text);
    expect([code, out + err]).toEqual([0, expect.stringContaining(file)]);
  });

  test.each([
    ['templates/policy.yaml', policy('"{{ .Release.Name }}"', '[{level: Metdata}]')],
    ['files/policy.yaml', `${BARE}- level: None\n---\n${BARE}- level: Metadata\n`],
  ])('a real mistake in %s still fails', async (file, text) =>
    expect((await checkChart(file, text)).code).toBe(1),
  );

  test('our charts pass', async () => expect(await run([command, 'charts'])).toMatchObject({ code: 0 }));

  test('of our examples, only those fail that demonstrate a mistake', async () => {
    const unsafe = ['recording/bodies', 'refused/rke2-wrong-order'];
    const invalid = ['refused/article-typos', 'refused/no-rules', 'refused/user-for-users'];
    const expected = [...(command === 'lint' ? unsafe : []), ...invalid]
      .sort()
      .map((name) => `examples/${name}.yaml`);
    expect(listFailingFiles((await run([command, 'examples'])).out)).toEqual(expected);
  });
});
