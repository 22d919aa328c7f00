import { isScalar, visit } from 'yaml';
import type { Minimum } from '../../../analysis/minimum/minimum.ts';
import { escapeLines, html, type Html } from '../../../logs/report/html.ts';
import { count, formatNumber } from '../../../text/format.ts';
import { createDocument, stringifyYaml } from '../../output/yaml.ts';
import { formatSince } from '../state/periods.ts';
import { type Coverage, type Requirement } from './coverage.ts';
import { renderDates } from './matrix.ts';

/** Renders every rule of the minimum policy in order. Exemptions are included, because they narrow the requirements after them. */
export function renderMinimumText(minimum: Minimum, { requirements, rows }: Coverage): Html {
  const { rules = [], ...settings } = minimum.policy;
  const items = rules.map((rule, index) => {
    const requirement = requirements.find((each) => each.minimum === minimum && each.rule === index + 1);
    const facts = requirement ? describePassRate(requirement, rows.length) : 'requires nothing';
    return html`<div class="entry" ${requirement && html`id="${requirement.id}"`}>
      <div>
        <h3><span class="id">${requirement?.id ?? 'Exempt'}</span> ${minimum.reasons[index]}</h3>
        <p class="note">
          Rule ${index + 1}${minimum.isWarning === true && ', announced but not yet enforced'} ·
          ${renderDates(facts)}
        </p>
      </div>
      ${renderYaml(rule)}
    </div>`;
  });
  return html`${minimum.preamble && html`<pre class="preamble">${escapeLines(minimum.preamble)}</pre>`}
  ${Object.keys(settings).length > 0 && renderYaml(settings)} ${items}`;
}

function describePassRate({ kept, since }: Requirement, clusters: number): string {
  const share = `${formatNumber(kept)} of ${count(clusters, 'cluster')} ${kept === 1 || clusters === 1 ? 'passes' : 'pass'}`;
  return since === null ? share : `${share} since ${formatSince(since)}`;
}

function renderYaml(value: object): Html {
  const document = createDocument(value);
  visit(document, {
    Seq(_, list) {
      list.flow = list.items.every(isScalar);
    },
  });
  const lines = stringifyYaml(document, { flowCollectionPadding: false }).trimEnd().split('\n');
  return html`<pre>${escapeLines(lines)}</pre>`;
}
