import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { NEWEST_TESTED } from '../../../src/policy/kubernetes-version.ts';
import { checkInput } from '../../../src/cli/input/policies.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => {
  folder.remove();
});

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n';
const GOOD = `${HEAD}- level: Metadata\n`;
const BAD = `${GOOD}  verb: [create]\n`;
const MISTAKE = 'error: rule 1: unknown field "verb", did you mean "verbs"?';
const base64 = (data: string | Uint8Array) => Buffer.from(data).toString('base64');
const secret = (data: string) => `apiVersion: v1\nkind: Secret\ndata:\n  a: ${base64(data)}\n`;
const cloudInit = (encoding: string, content: string) =>
  `#cloud-config\nwrite_files:\n- encoding: ${encoding}\n  content: ${content}\n`;
const butane = (contents: string) => `variant: fcos\nstorage:\n  files:\n  - contents:\n      ${contents}\n`;

/** Validates a folder that contains the given file and one valid policy. */
function validateWithValidFile(name: string, content: string | Uint8Array) {
  folder.write(`${name}.d/good.yaml`, GOOD);
  return run(['validate', dirname(folder.write(`${name}.d/${name}`, content))]);
}

describe('folders', () => {
  test.each([
    ['policy.yaml.j2', `# {{ ansible_managed }}\n${BAD}`],
    ['with-placeholder.j2', `${BAD}  users: ["{{ admin }}"]\n`],
    ['policy.tpl', BAD],
    ['install.sh', `#!/bin/sh\ncat > "$1" <<EOF\n${BAD}EOF\n`],
    ['node.bu', butane(`inline: ${JSON.stringify(BAD)}`)],
  ])('validate finds the mistake in %s', async (name, text) => {
    const { code, out } = await validateWithValidFile(name, text);
    expect(out).toContain(MISTAKE);
    expect(code).toBe(1);
  });

  test.each([
    ['loop.j2', `${HEAD}{% for rule in rules %}\n- {{ rule }}\n{% endfor %}\n`],
    ['name.sh', `cat <<EOF\n${GOOD}  users: [$BOT]\nEOF\n`],
    ['value.j2', `${HEAD}- level: {{ level }}\n`],
    ['rules.j2', `${HEAD}  {{ rules | to_nice_yaml | indent(2) }}\n`],
    ['branches.j2', `${HEAD}  {% if a %}\n  - level: None\n  {% endif %}\n`],
    ['_helpers.tpl', `{{- define "policy" -}}\n${GOOD}{{- end }}\n`],
    ['terraform.tftpl', `${HEAD}- level: \${level}\n`],
    ['variable.sh', `cat <<EOF\n${HEAD}- level: $LEVEL\nEOF\n`],
    ['command.sh', `cat <<EOF\n${GOOD}$(cat more)\nEOF\n`],
    ['parts.sh', `cat > a <<EOF\n${HEAD}EOF\ncat rules >> a\n`],
    ['echo.sh', `echo '${GOOD}' > a\n`],
  ])('the template %s is reported as skipped', async (name, text) => {
    const { code, err } = await validateWithValidFile(name, text);
    expect(err).toMatch(new RegExp(`^skipped .*/${name}.*: a program generates part of this audit policy`));
    expect(code).toBe(0);
  });

  test('a Helm chart template is reported as skipped', async () => {
    folder.write('chart/templates/policy.yaml', `${HEAD}- level: {{ .Values.level }}\n`);
    const { code, err } = await run(['validate', dirname(folder.write('chart/good.yaml', GOOD))]);
    expect(err).toMatch(/^skipped .*templates\/policy\.yaml: a program generates part of this audit policy/);
    expect(code).toBe(0);
  });

  test.each<[string, string | Uint8Array]>([
    ['README.md', BAD],
    ['README.md.j2', BAD],
    ['main.go', BAD],
    ['audit.log', BAD],
    ['other.sh', 'echo "rules: $1" | base64\n'],
    ['nginx.conf.j2', 'server { listen {{ port }}; }\n'],
    ['latin1.sh', Buffer.from('# \xe9', 'latin1')],
  ])('the unrelated file %s does not fail validation', async (name, content) => {
    const { code, out } = await validateWithValidFile(name, content);
    expect(out).toContain('1 policy checked, 0 invalid');
    expect(code).toBe(0);
  });
});

describe('encoded policies', () => {
  test.each([
    ['a Secret', secret(BAD), '4:6'],
    ['cloud-init', cloudInit('b64', base64(BAD)), '4:12'],
    ['wrapped lines', cloudInit('b64', `|\n${base64(BAD).replaceAll(/.{1,60}/g, '    $&\n')}`), '4:12'],
    ['gzip', cloudInit('gz+b64', base64(gzipSync(BAD))), '4:12'],
    ['gzip with a tag', cloudInit('gzip', `!!binary |\n    ${base64(gzipSync(BAD))}`), '4:21'],
    ['cloud-init in a Secret', secret(cloudInit('gzip+base64', base64(gzipSync(BAD)))), '4:6'],
    ['a data URL', butane(`source: data:,${encodeURIComponent(BAD)}`), '5:15'],
    ['a data URL with gzip', butane(`source: data:;base64,${base64(gzipSync(BAD))}`), '5:15'],
    ['a Secret in a script', `kubectl apply -f - <<EOF\n${secret(BAD)}EOF\n`, '5:6'],
  ])(
    'a mistake in an encoded policy (%s) is reported at the position of the value',
    async (_, text, place) => {
      const { code, out } = await run(['validate', '-'], { stdin: text });
      expect(out).toContain(`standard input:${place}: ${MISTAKE}`);
      expect(code).toBe(1);
      const checked = checkInput(
        { name: 'a', text, isNamed: true },
        { version: NEWEST_TESTED, isChosen: true },
      );
      expect(checked).toMatchObject([{ isDerived: true }]);
    },
  );

  test.each([
    ['a password', secret('correct horse battery staple')],
    ['cloud-init with another file', cloudInit('b64', base64('nameserver 192.0.2.1\n'))],
    ['a gzip bomb', cloudInit('gz+b64', base64(gzipSync(BAD + ' '.repeat(5e6))))],
  ])('%s is not treated as a policy', async (_, stdin) => {
    expect(await run(['validate', '-'], { stdin })).toEqual({
      code: 2,
      out: '',
      err: 'error: -: no audit policy found (kind Policy or ClusterAuditPolicy).\n',
    });
  });
});
