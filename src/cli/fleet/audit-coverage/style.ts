const css = String.raw;

/** Wraps each matrix row onto several lines. The headings wrap in the same way, and each cell shows the ID of its requirement. */
const wrapRows = (table: string) => css`
  ${table} tr {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(5.25rem, 1fr));
    gap: 2px;
    position: relative;
    padding: 0.5rem 0;
    border-bottom: 1px solid var(--line);
    counter-reset: requirement;
  }
  ${table} tr > * {
    width: auto;
    padding: 0.2rem 0.25rem;
    border: 0;
    font-size: 0.75rem;
  }
  ${table} tr > :first-child {
    grid-column: 1 / -1;
    width: auto;
    padding: 0 7rem 0.25rem 0;
    font-size: 0.875rem;
  }
  ${table} tr > :nth-child(2) {
    position: absolute;
    top: 0.5rem;
    right: 0;
    width: auto;
    padding: 0;
  }
  ${table} td[class]::before {
    content: 'R' counter(requirement) / '';
    counter-increment: requirement;
    display: block;
    color: var(--muted);
    font-size: 0.6875rem;
    font-style: normal;
    font-weight: 400;
  }
  ${table} thead tr {
    border-bottom: 2px solid var(--ink);
  }
  ${table} td.pass {
    background: var(--panel);
  }
`;

/** Extends the simulation report's stylesheet. Verdicts differ in font weight and border as well as colour, for greyscale printing. */
export const COVERAGE_STYLE = css`
  :root {
    --panel: light-dark(#f4f6f8, #1c2128);
  }
  .pass {
    --tone: light-dark(#17692f, #6fd08c);
    --tint: light-dark(#e6f4ea, #16291d);
  }
  .fail {
    --tone: var(--bad);
    --tint: light-dark(#fbdedb, #42201f);
  }
  .unverified {
    --tone: light-dark(#7a4f00, #f0c15c);
    --tint: light-dark(#fff6dc, #2f2814);
  }
  body {
    max-width: 76rem;
    padding-top: 2rem;
  }
  h1 {
    font-size: clamp(1.375rem, 3vw, 1.875rem);
  }
  h2 {
    margin-top: 3rem;
  }
  h3 {
    margin: 0 0 0.25rem;
    font-size: 0.9375rem;
  }
  :is(h3, p, dd) {
    overflow-wrap: anywhere;
  }
  time {
    white-space: nowrap;
  }
  nav {
    display: flex;
    flex-wrap: wrap;
    gap: 0.25rem 0;
    margin: 0.75rem 0 1rem;
    font-size: 0.875rem;
  }
  .counts {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem;
    align-items: baseline;
    margin-top: 1rem;
  }
  .counts span {
    padding: 0.25rem 0.625rem;
    border-radius: 0.25rem;
    background: var(--tint);
    color: var(--tone);
  }
  .badge {
    display: inline-block;
    width: 6.25rem;
    padding: 0.125rem 0;
    border: 1px solid var(--tone);
    border-radius: 0.25rem;
    color: var(--tone);
    font-size: 0.75rem;
    font-weight: 600;
    text-align: center;
    white-space: nowrap;
  }
  .badge.fail {
    background: var(--tone);
    color: var(--ground);
  }
  .badge.unverified {
    border-style: dashed;
    background: var(--tint);
  }

  #matrix {
    table-layout: fixed;
    border-collapse: separate;
    border-spacing: 0;
  }
  #matrix thead {
    position: static;
    width: auto;
    overflow: visible;
    clip-path: none;
    background: var(--ground);
  }
  #matrix.columns thead {
    position: sticky;
    top: 0;
    z-index: 1;
  }
  #matrix tr > * {
    padding: 0.4rem 0.25rem;
    font-size: 0.8125rem;
    line-height: 1.3;
    text-align: center;
    vertical-align: middle;
  }
  #matrix thead th {
    border-bottom: 2px solid var(--ink);
    color: var(--ink);
    font-size: clamp(0.6875rem, 1vw, 0.8125rem);
    vertical-align: top;
  }
  #matrix thead th:nth-child(-n + 2) {
    font-size: 0.8125rem;
    font-weight: 600;
  }
  #matrix thead a {
    display: block;
    color: inherit;
    text-decoration: none;
  }
  #matrix thead b {
    display: block;
    color: var(--accent);
    text-decoration: underline;
  }
  #matrix tr > :first-child {
    width: 27%;
    padding-left: 0;
    font-size: 0.875rem;
    text-align: left;
  }
  #matrix tr > :nth-child(2) {
    width: 7.25rem;
  }
  #matrix small {
    display: block;
    color: var(--muted);
    font-size: 0.75rem;
  }
  #matrix summary {
    display: flex;
    gap: 0.375rem;
    padding: 0;
    border: 0;
  }
  #matrix summary::before {
    margin: 0;
  }
  #matrix ul {
    width: auto;
    margin: 0.25rem 0;
    padding: 0;
    list-style: none;
  }
  #matrix tr:has([open]) > * {
    vertical-align: top;
  }
  #matrix td[class] {
    border-left: 2px solid var(--ground);
    color: var(--tone);
  }
  #matrix td.fail {
    background: var(--tint);
    font-weight: 600;
  }
  #matrix td.unverified {
    background: var(--tint);
    font-style: italic;
  }
  ${wrapRows('#matrix.wrapped')}
  .verdicts {
    margin-top: 0.75rem;
  }

  .periods {
    table-layout: fixed;
    margin-bottom: 1.5rem;
  }
  .periods tr > * {
    padding: 0.25rem 0.5rem 0.25rem 0;
    font-size: 0.8125rem;
    text-align: left;
    overflow-wrap: anywhere;
  }
  .periods b {
    color: var(--ink);
  }

  :is(.reason, .entry) {
    padding: 0.75rem 0 0.5rem;
    border-top: 1px solid var(--line);
  }
  :is(.reason, .entry):target {
    outline: 2px solid var(--accent);
    outline-offset: 0.375rem;
  }
  .reason h3 {
    display: grid;
    grid-template-columns: 7.25rem minmax(0, 1fr);
    align-items: baseline;
  }
  .reason > :not(h3) {
    margin-left: 7.25rem;
  }
  .reason summary {
    padding: 0 0 0.5rem;
    border: 0;
  }
  .names span {
    display: inline-block;
    margin-right: 0.75em;
  }
  details .names {
    margin-bottom: 0.5rem;
    font-size: 0.8125rem;
  }
  :is(#minimum pre, .violation code) {
    display: block;
    margin-top: 0.25rem;
    padding: 0.5rem 0.75rem;
    border-radius: 0.25rem;
    background: var(--panel);
  }
  .entry {
    display: grid;
    grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    gap: 0 2rem;
    align-items: start;
  }
  .id {
    margin-right: 0.25rem;
    color: var(--muted);
  }
  dl {
    display: grid;
    grid-template-columns: 11rem minmax(0, 1fr);
    gap: 0.375rem 1rem;
    margin: 0;
  }
  dt {
    color: var(--muted);
  }
  dd {
    margin: 0;
  }
  #limits ul {
    max-width: 52rem;
    padding-left: 1.25rem;
  }
  #limits li {
    margin-bottom: 0.375rem;
  }

  @media screen and (max-width: 62rem) {
    ${wrapRows('#matrix.columns')}
    #matrix.columns thead th:nth-child(n + 3) {
      padding: 0;
      font-size: 0.6875rem;
    }
  }
  @media screen and (max-width: 40rem) {
    body {
      padding-top: 1.25rem;
    }
    :is(.entry, .reason h3) {
      grid-template-columns: minmax(0, 1fr);
      gap: 0.25rem;
    }
    .reason > :not(h3) {
      margin-left: 0;
    }
    .reason summary {
      padding-left: 1.5rem;
    }
    table.periods thead {
      position: static;
      clip-path: none;
    }
    table.periods thead tr + tr {
      display: none;
    }
    .periods td:first-of-type::before {
      content: 'until ';
    }
    #matrix.columns tr:not(:has(> :nth-child(6))) {
      grid-template-columns: repeat(3, 1fr);
    }
    dl {
      display: block;
    }
    dd {
      margin-bottom: 0.5rem;
    }
  }
  @page {
    size: A4;
    margin: 14mm 12mm 16mm;
    @bottom-right {
      content: 'Audit coverage, page ' counter(page) ' of ' counter(pages);
      font:
        8pt system-ui,
        sans-serif;
    }
  }
  @media print {
    body {
      padding: 0;
    }
    h1 {
      font-size: 1.5rem;
    }
    h2 {
      margin-top: 2rem;
    }
    nav {
      display: none;
    }
    header {
      margin-bottom: 1rem;
    }
    #matrix.columns thead {
      position: static;
    }
    #matrix.columns tr > :first-child {
      width: 22%;
      font-size: 0.8125rem;
    }
    #matrix.columns tr > :nth-child(2) {
      width: 6.5rem;
      padding-inline: 0;
    }
    #matrix.columns tr > :nth-child(n + 3) {
      padding-inline: 0;
      font-size: 0.75rem;
    }
    #minimum > p {
      break-after: avoid;
    }
    :is(.entry, .violation, .reason:not(:has(details)), #scope, #limits) {
      break-inside: avoid;
    }
    :is(.reason, #matrix) details,
    #matrix tr:has(li:nth-child(12)) {
      break-inside: auto;
    }
    #matrix tr:has(details) > * {
      vertical-align: top;
    }
  }
`;
