// The parts of the details that show the servers' states at the selected event.
/* exported logsPart, statePart, statesPart */
/* global Role, element, tablePart */

const ServersMax = 6;

/**
 * Shows the states of all servers side by side, because a difference is often the reason.
 * @param {ShownPage} page
 */
function statesPart({ run, selected }) {
  /** @type {(state: Map<string, StatePart>) => string[]} */
  const namesIn = state => [...state.values()].filter(({ role }) => role !== Role.log && role !== Role.cut).map(({ name }) => name);
  const all = run.nodes.map(node => ({ node, state: run.stateOf(node, selected) })).filter(({ state }) => namesIn(state).length);
  // With many servers, there is only room for the leader of each group.
  const shown = all.filter(({ node }) =>
    all.length <= ServersMax || (run.stretchAt(node, selected).up && run.stretchAt(node, selected).role === Role.leads));
  const rows = [...new Set(shown.flatMap(({ state }) => namesIn(state)))].map(name => {
    const texts = shown.map(({ state }) => state.get(name)?.text || '–');
    const kind = texts.some(other => other !== texts[0]) && 'unequal';
    return element('tr', {}, element('th', {}, name), ...texts.map(text => element('td', { class: kind }, text)));
  });
  const heads = ['', ...shown.map(({ node }) => run.labelOf(node, selected))];
  return tablePart(`All ${shown.length < all.length ? 'leaders' : 'servers'} at this moment`, heads, rows, 'all');
}

/** @param {ShownPage} page */
function statePart(page) {
  const { run, selected } = page;
  const node = run.node[run.stretches.has(run.node[selected]) ? selected : run.breaking];
  const state = [...run.stateOf(node, selected).values()].filter(value => value.role !== Role.log && (value.text || value.since === selected));
  const title = `${run.labelOf(node, selected)} ${run.sideOf(selected)} this event`;
  return tablePart(title, ['state', 'now', 'before', 'since'], state.map(value =>
    element('tr', { class: value.since === selected && 'new' },
      element('td', {}, value.name), element('td', {}, value.text || 'none'), element('td', { class: 'old' }, value.before || '–'),
      element('td', {}, element('button', { click: () => page.select(value.since) }, String(run.idOf(value.since)))))));
}

/** @param {ShownPage} page */
function logsPart({ run, selected }) {
  const logs = run.nodes.flatMap(node => {
    const state = [...run.stateOf(node, selected).values()];
    const log = state.find(value => value.role === Role.log);
    const commit = parseInt(state.find(value => value.role === Role.commit)?.text || '0', 10);
    return log ? [element('span', {}, run.labelOf(node, selected)), logElement(log.text, commit)] : [];
  });
  return logs.length
    ? [element('h2', {}, 'Logs now: term and command; dashed entries are not committed'), element('div', { class: 'logs' }, ...logs)] : [];
}

/**
 * @param {string} log The entries, in the form that StateRole.Log describes.
 * @param {number} commit
 */
function logElement(log, commit) {
  const cells = element('div', { class: 'cells' });
  let index = 0;
  for (const entry of log.split(' ')) {
    if (!entry.includes(':')) {
      index = parseInt(entry, 10) || 0;
      if (index) cells.append(`1–${index} `);
      continue;
    }
    const cell = cells.appendChild(element('span', { title: `index ${++index}, ${entry}`, class: index > commit && 'open' }, entry));
    const epoch = Number(entry.split(':')[0].replace(/\D/g, ''));
    cell.style.setProperty('--cell', epoch ? `var(--epoch-${(epoch - 1) % 8 + 1})` : 'var(--soft)');
  }
  return cells;
}
