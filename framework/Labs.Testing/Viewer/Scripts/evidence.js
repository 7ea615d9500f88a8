// The evidence of the report, as a list whose rows lead to their events.
/* exported evidencePart */
/* global candidateElements, element, placeElement */

/** @param {ShownPage} page */
function evidencePart(page) {
  const { run, selected } = page;
  const isShown = [run.opening, run.violation, ...run.evidence.map(row => row.event)].includes(selected);
  if (!run.evidence.length || !isShown) return [];
  const rows = run.evidence.map(row => evidenceElement(page, row));
  return [element('h2', {}, 'What led to the failure'), element('ol', { class: 'evidence' }, ...rows)];
}

/** @type {(page: ShownPage, row: Evidence) => HTMLElement} */
function evidenceElement(page, row) {
  const { run, tree } = page;
  const show = () => {
    if (tree) tree.pointed = row.paths;
    page.select(row.event, true);
    if (tree?.history.nodes.has(row.node)) tree.show(row.node);
  };
  const details = row.details.map(text => element('code', {}, text));
  const code = run.code[row.source - 1];
  const outer = run.code[row.outer - 1];
  return element('li', { 'aria-current': String(row.event === page.selected), class: `depth${row.depth}${row.isLead ? ' lead' : ''}` },
    element('button', { id: `fact${run.evidence.indexOf(row)}`, click: show },
      row.isLead ? element('b', { class: 'start', role: 'img', 'aria-label': 'Start here:', title: 'Start here' }, '> ') : null,
      element('small', {}, `${row.at} `), element('b', {}, run.texts[row.node]), ` ${row.text}`, ...details),
    code && placeElement(code), ...candidateElements(run, row.candidates),
    outer && element('small', {}, ', called from ', placeElement(outer)),
    row.isNearby && row.event === page.selected
      ? element('div', {}, element('small', {}, 'This row has no event of its own, so a nearby one is selected.')) : null);
}
