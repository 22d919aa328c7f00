const css = String.raw;

/** Tests check for a text contrast of at least 4.5 in both colour schemes. Machine accounts are blue or grey; people are orange. */
export const STYLE = css`
  :root {
    color-scheme: light dark;
    --ground: light-dark(#fff, #14171c);
    --line: light-dark(#dde2e8, #2f3640);
    --ink: light-dark(#1b1f24, #e6e9ee);
    --muted: light-dark(#59636e, #a0abb7);
    --accent: light-dark(#1f66b0, #6cabec);
    --warm: light-dark(#b84c08, #f29a56);
    --bad: light-dark(#b3261e, #ff9b93);
  }
  * {
    box-sizing: border-box;
  }
  body {
    max-width: 68rem;
    margin: 0 auto;
    padding: 2.5rem 1.5rem 4rem;
    background: var(--ground);
    color: var(--ink);
    font:
      0.9375rem/1.5 system-ui,
      sans-serif;
    font-variant-numeric: tabular-nums;
    overflow-wrap: break-word;
  }
  h1 {
    margin: 0.25rem 0;
    font-size: clamp(1.625rem, 5vw, 2.5rem);
    line-height: 1.15;
    letter-spacing: -0.02em;
    text-wrap: balance;
  }
  h2 {
    margin: 3.5rem 0 0.75rem;
    font-size: 1.375rem;
  }
  h3 {
    margin: 1.75rem 0 0.5rem;
    font-size: 1rem;
  }
  :is(h1, h2, h3, b, strong) {
    font-weight: 600;
  }
  :is(strong, a) {
    color: var(--accent);
  }
  :is(p, ul, pre, figure) {
    margin: 0 0 0.5rem;
  }
  nav {
    margin: 1rem 0 2rem;
  }
  nav a {
    margin-right: 1rem;
  }
  :is(code, pre) {
    font:
      0.8125rem/1.5 ui-monospace,
      monospace;
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
  .lead {
    font-size: 1.125rem;
  }
  :is(.note, .axis, thead th) {
    color: var(--muted);
    font-size: 0.8125rem;
  }
  :is(.hidden, #who thead) {
    position: absolute;
    width: 1px;
    overflow: hidden;
    clip-path: inset(50%);
  }
  .error {
    color: var(--bad);
  }
  .warning {
    color: var(--warm);
  }

  table {
    width: 100%;
    border-collapse: collapse;
  }
  :is(th, td) {
    padding: 0.4rem 1rem 0.4rem 0;
    border-bottom: 1px solid var(--line);
    font-weight: 400;
    text-align: left;
    vertical-align: baseline;
  }
  table + table {
    margin-top: 1.5rem;
  }
  tr > :last-child {
    padding-right: 0;
  }
  tbody th {
    overflow-wrap: anywhere;
  }
  .num {
    text-align: right;
    white-space: nowrap;
  }
  #lost td {
    width: 11rem;
  }
  #lost td.num {
    width: 6rem;
  }
  #lost code {
    display: inline-block;
    font-size: 0.75rem;
  }
  #who .num {
    width: 6.5rem;
  }
  #who td:nth-child(2) {
    width: 15rem;
  }

  summary {
    display: grid;
    grid-template-columns: 0.5rem minmax(0, 1fr);
    grid-auto-flow: column;
    gap: 0 1rem;
    align-items: baseline;
    padding: 0.4rem 0;
    border-bottom: 1px solid var(--line);
    cursor: pointer;
  }
  #rules .fold details > summary {
    grid-template-columns: 0.5rem 10rem 13rem minmax(0, 1fr) 8rem;
  }
  summary::before {
    content: '▸';
    color: var(--muted);
  }
  [open] > summary::before {
    content: '▾';
  }
  details > :not(summary) {
    width: calc(100% - 1.5rem);
    margin: 0.5rem 0 0 1.5rem;
  }
  details > table {
    margin-top: 0;
  }

  .fold > summary {
    grid-template-columns: 0.5rem minmax(0, auto) minmax(0, auto);
    padding: 0.55rem 0;
  }
  .fold > summary > .note {
    text-align: right;
  }
  .fold > summary:hover > b {
    color: var(--accent);
  }
  .fold[open] {
    margin-bottom: 1rem;
  }
  .fold > details {
    margin-top: 0;
  }
  .fold + p {
    margin-top: 0.75rem;
  }
  .searchable {
    left: 0;
    height: 1px;
    white-space: nowrap;
  }

  .masthead h1 {
    font-size: clamp(1.375rem, 4vw, 1.875rem);
  }
  .masthead nav {
    display: flex;
    flex-wrap: wrap;
    gap: 0.25rem 0.5rem;
    margin: 1.25rem 0 0;
    padding-bottom: 0.75rem;
    border-bottom: 1px solid var(--line);
  }
  .masthead nav a:not(:hover) {
    text-decoration: none;
  }
  .key-figures {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: 0 1rem;
    margin: 1.25rem 0 1rem;
  }
  .key-figures > div {
    display: grid;
    grid-row: span 2;
    grid-template-rows: subgrid;
    grid-template-columns: minmax(0, 1fr);
    padding: 1rem 1.25rem;
    border: 1px solid var(--line);
    border-radius: 0.5rem;
    background: color-mix(in srgb, var(--accent) 4%, var(--ground));
  }
  .key-figures dt {
    font-weight: 600;
  }
  .key-figures dd {
    margin: 0;
    color: var(--muted);
    font-size: 0.8125rem;
  }
  .key-figures b {
    display: block;
    margin: 0.125rem 0 0.25rem;
    font-size: clamp(1.5rem, 2.4vw, 1.875rem);
    line-height: 1.2;
    letter-spacing: -0.02em;
  }
  .key-figures b:not(.warning) {
    color: var(--accent);
  }
  .key-figures small {
    font-size: 0.9375rem;
    letter-spacing: 0;
    white-space: nowrap;
  }
  .key-figures a {
    color: inherit;
  }
  .caveats {
    padding: 0.125rem 0 0.125rem 0.75rem;
    border-left: 3px solid var(--warm);
    list-style: none;
    font-size: 0.8125rem;
  }
  .simulation h2 {
    margin: 2.25rem 0 0.5rem;
    font-size: 1.25rem;
  }
  .simulation section:has(.days) + section h2 {
    margin-top: 0.75rem;
  }
  .simulation h3 {
    margin-top: 0.75rem;
  }
  .simulation .fold ~ h3 {
    margin-top: 1.75rem;
  }
  .simulation + footer {
    margin-top: 2.5rem;
  }

  .bar {
    width: 100%;
    height: 1.25em;
    vertical-align: middle;
  }
  summary .bar {
    height: 0.75em;
  }
  td:has(.bar) {
    width: 50%;
  }
  .key {
    width: 0.75rem;
    height: 0.75rem;
  }
  :is(.sure, .workload) {
    fill: var(--accent);
  }
  .guess {
    fill: color-mix(in srgb, var(--accent) 45%, var(--ground));
  }
  .open {
    fill: none;
    stroke: var(--accent);
    stroke-dasharray: 3;
  }
  .person {
    fill: var(--warm);
  }
  .unauthenticated {
    fill: var(--ink);
  }
  .node {
    fill: light-dark(#5896d4, #3872ad);
  }
  .control-plane {
    fill: light-dark(#8a94a0, #78838f);
  }
  .legend {
    display: flex;
    flex-wrap: wrap;
    gap: 0.25rem 1rem;
    margin-top: 0.5rem;
    padding: 0;
    list-style: none;
    font-size: 0.8125rem;
  }
  .days {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 20rem), 1fr));
    gap: 0 2rem;
  }
  .legend + .days {
    margin-top: 1.5rem;
  }
  /* The charts in a row stay aligned even if a long name wraps. */
  .days figure {
    display: grid;
    grid-row: span 5;
    grid-template-rows: subgrid;
    margin-bottom: 1.5rem;
  }
  .largest {
    margin: 0.75rem 0 0;
    padding: 0;
    list-style: none;
    font-size: 0.8125rem;
  }
  .largest li {
    display: grid;
    grid-template-columns: 2.75rem minmax(0, 1fr);
    gap: 0.5rem;
  }
  .day {
    display: block;
    width: 100%;
    height: 9rem;
    border-bottom: 1px solid var(--muted);
    shape-rendering: crispEdges;
  }
  :is(.axis, figcaption) {
    display: flex;
    justify-content: space-between;
    align-items: baseline;
  }

  .scroll {
    overflow-x: auto;
  }
  .heat {
    border-collapse: separate;
    border-spacing: 2px;
    font-size: 0.8125rem;
  }
  .heat :is(th, td) {
    padding: 0.3rem 0.5rem;
    border: 0;
    text-align: right;
    white-space: nowrap;
  }
  .heat tr > :first-child {
    position: sticky;
    left: 0;
    background: var(--ground);
    min-width: 10rem;
    padding-left: 0;
    text-align: left;
    white-space: normal;
    overflow-wrap: break-word;
  }
  .heat td {
    background: color-mix(in srgb, var(--accent) var(--heat, 0%), var(--ground));
  }
  .heat-1 {
    --heat: 6%;
  }
  .heat-2 {
    --heat: 13%;
  }
  .heat-3 {
    --heat: 22%;
  }
  .heat-4 {
    --heat: 33%;
  }
  .heat-5 {
    --heat: 46%;
  }

  /* On a phone, each row is a paragraph. */
  @media screen and (max-width: 40rem) {
    body {
      padding: 1.5rem 1rem;
    }
    table:not(.heat) thead {
      position: absolute;
      width: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
    table:not(.heat) tr {
      display: flex;
      flex-wrap: wrap;
      gap: 0 1rem;
      padding: 0.5rem 0;
      border-bottom: 1px solid var(--line);
    }
    table:not(.heat) :is(th, td) {
      width: auto !important;
      padding: 0;
      border: 0;
      white-space: normal;
    }
    :is(tbody th, td:has(.bar)) {
      flex-basis: 100%;
    }
    td.num::before {
      content: attr(data-title) ' ';
      color: var(--muted);
      font-size: 0.8125rem;
    }
    summary {
      display: block;
      padding-left: 1.5rem;
    }
    summary::before {
      position: absolute;
      margin-left: -1.5rem;
    }
    summary > :first-child,
    #rules .fold details > summary > :nth-child(3) {
      display: block;
    }
    summary > .num {
      margin-right: 1rem;
    }
    .fold > summary {
      padding-left: 1.5rem;
    }
    .fold > :not(summary) {
      width: calc(100% - 0.75rem);
      margin-left: 0.75rem;
    }
    #lost td:not(.num)::before {
      content: attr(data-title) ' ';
      color: var(--muted);
      font-size: 0.8125rem;
    }
    .key-figures {
      display: block;
    }
    .key-figures > div {
      display: block;
      margin-bottom: 0.5rem;
      padding: 0.625rem 0.875rem;
    }
  }
  @page {
    margin: 15mm;
  }
  @media print {
    :root {
      color-scheme: light;
      font-size: 12px;
    }
    body {
      padding: 0;
      print-color-adjust: exact;
    }
    nav,
    .masthead nav {
      display: none;
    }
    .heat :is(th, td) {
      min-width: 0 !important;
      overflow-wrap: anywhere;
      white-space: normal;
    }
    details::details-content {
      content-visibility: visible;
    }
    :is(h2, h3, summary, thead) {
      break-after: avoid;
    }
    :is(tr, figure, pre, details) {
      break-inside: avoid;
    }
    .fold {
      break-inside: auto;
    }
  }
`;
