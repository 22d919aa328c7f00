import { html, escapeLines } from '../../../../src/logs/report/html.ts';

test('values are HTML-escaped in elements and attributes', () => {
  const hostile = `<b>&"'\``;
  const escaped = '&#60;b&#62;&#38;&#34;&#39;&#96;';
  expect(html`<i title="${hostile}">${hostile}</i>`.toString()).toBe(`<i title="${escaped}">${escaped}</i>`);
});

test('a nested HTML fragment is not escaped twice, and undefined and false render as empty strings', () => {
  const part = html`<b>${1}</b>`;
  expect(html`<p>${[part, 'a<', part]}${undefined}${false}</p>`.toString()).toBe(
    '<p><b>1</b>a&#60;<b>1</b></p>',
  );
});

test('invisible and bidirectional control characters are made visible in HTML output', () => {
  expect(html`${'a\u202eb\u2028c\u0000\n\ud800'}`.toString()).toBe('a\\u{202e}b\\u{2028}c\\u{0}\\n\\u{d800}');
  expect(escapeLines(['<a>', 'b\u202e']).toString()).toBe('&#60;a&#62;\nb\\u{202e}');
});
