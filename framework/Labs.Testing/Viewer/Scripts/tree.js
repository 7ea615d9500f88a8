// The pane below the events: the student's fields at the selected event, as a tree with a column for each server of a group.
/* exported FieldTree */
/* global element, refill */

const TreeColumnsMax = 5;
const TreeRowsMax = 600;
// A start or a snapshot changes nearly everything, and opening all of that would hide the rest.
const OpenedChangesMax = 12;

class FieldTree {
  /**
   * @param {ShownPage} page
   * @param {FieldHistory} history
   */
  constructor(page, history) {
    this.page = page;
    this.history = history;
    this.node = history.columns.focus;
    /** @type {Map<number, boolean>} Whether the reader has opened or closed a path. */
    this.toggled = new Map();
    /** @type {Set<number>} The paths that a search has found. */
    this.found = new Set();
    /** The paths that the chosen fact names. */
    this.pointed = [...page.run.evidence].sort((one, other) => Number(other.isLead) - Number(one.isLead))
      .find(row => row.paths.length)?.paths ?? [];
    /** @type {{ node: number, path: number } | null} The value whose changes are listed. */
    this.picked = null;
    this.title = element('summary');
    this.body = element('div', { class: 'tree', tabindex: 0, role: 'region', 'aria-label': 'Fields' });
    this.chooser = document.createElement('select');
    this.chooser.setAttribute('aria-label', 'The node whose fields are shown');
    for (const node of history.nodes) this.chooser.add(new Option(history.texts[node], String(node)));
    this.chooser.addEventListener('change', () => this.show(Number(this.chooser.value)));
    this.pane = element('details', { class: 'fields', open: true, toggle: () => page.fitList() }, this.title, this.chooser, this.body);
  }

  // A failure is often noticed at a client, but is about a server.
  followSelection() {
    const { run, selected } = this.page;
    if (selected === run.opening) this.show(this.history.columns.focus);
    else this.show(this.history.nodes.has(run.node[selected]) ? run.node[selected] : this.node);
  }

  /** @param {number} node */
  show(node) {
    this.node = node;
    this.chooser.value = String(node);
    this.draw();
    const wanted = ['.found', this.isAtFact() ? '.foremost' : '.changed', '.changed']
      .map(kind => this.body.querySelector(kind)).find(Boolean)?.closest('tr');
    if (wanted) this.body.scrollTop = wanted.offsetTop - this.body.clientHeight / 2;
  }

  /**
   * Marks and opens the paths that match a search, and returns the events that have changed them.
   * @param {string} wanted
   * @param {boolean[]} isHit For each text, whether it matches.
   */
  search(wanted, isHit) {
    const { paths, events } = this.history.search(wanted, isHit);
    this.found = paths;
    this.show(this.node);
    return events;
  }

  draw() {
    const { run, selected } = this.page;
    const { fullAt } = this.history.columns;
    const isStale = fullAt !== null && run.seconds[selected] >= fullAt && selected < run.count - 1;
    this.title.textContent = isStale
      ? `Your fields at ${fullAt.toFixed(3)} s. Later changes were too many to record, but the last event has the final values.`
      : `Your fields ${run.sideOf(selected)} event ${run.idOf(selected)}. Click a value to list its changes.`;
    const nodes = this.group();
    const heads = nodes.map(node => element('th', { scope: 'col', class: node === this.node && 'own' }, run.labelOf(node, selected)));
    const opened = this.openedPaths(nodes);
    const paths = this.visibleParts(-1, nodes, opened);
    const rows = paths.slice(0, TreeRowsMax).map(path => this.rowElement(path, nodes, opened.has(path)));
    refill(this.body, [
      element('table', {}, element('thead', {}, element('tr', {}, element('td'), ...heads)), element('tbody', {}, ...rows)),
      paths.length > TreeRowsMax ? `${paths.length - TreeRowsMax} more rows are left out. Close some values to see them.` : '',
    ]);
  }

  isAtFact() {
    const { run, selected } = this.page;
    return selected === run.opening || run.evidence.some(fact => fact.event === selected);
  }

  // The chosen node and its neighbors in its group.
  group() {
    const { nodes, texts } = this.history;
    /** @type {(node: number) => string} */
    const groupOf = node => texts[node].split(/[/ ]/)[0];
    const all = [...nodes].filter(node => groupOf(node) === groupOf(this.node))
      .sort((one, other) => texts[one].localeCompare(texts[other], 'en', { numeric: true }));
    const first = Math.max(0, all.indexOf(this.node) - TreeColumnsMax + 1);
    return all.slice(first, first + TreeColumnsMax);
  }

  /** @param {number} node */
  changesOn(node) { return this.history.changesAt(this.page.selected).filter(({ step }) => this.history.columns.node[step] === node); }

  /** @param {number[]} nodes */
  openedPaths(nodes) {
    const { history } = this;
    const changed = nodes.flatMap(node => this.changesOn(node)).map(({ path }) => path).filter(path => !history.columns.isTime[path]);
    const wanted = [...changed.length <= OpenedChangesMax ? changed : [], ...this.found, ...this.pointed];
    const opened = new Set(wanted.flatMap(path => history.ancestryOf(path).slice(0, -1)));
    for (const main of history.partsOf(-1)) if (!history.columns.isLower[main]) opened.add(main);
    for (const [path, isOpen] of this.toggled) if (isOpen) opened.add(path); else opened.delete(path);
    return opened;
  }

  /**
   * Lists the parts of a path that a node has now, or has just lost.
   * @type {(path: number, nodes: number[]) => number[]}
   */
  presentParts(path, nodes) {
    const { history, page: { selected } } = this;
    return history.partsOf(path).filter(part =>
      nodes.some(node => history.valueAt(node, part, selected) !== null || history.valueAt(node, part, selected - 1) !== null));
  }

  /** @type {(path: number, nodes: number[], opened: Set<number>) => number[]} */
  visibleParts(path, nodes, opened) {
    const { isLower } = this.history.columns;
    let parts = this.presentParts(path, nodes);
    if (path < 0) parts = parts.filter(main => this.presentParts(main, nodes).length).sort((one, other) => isLower[one] - isLower[other]);
    return parts.flatMap(part => opened.has(part) ? [part, ...this.visibleParts(part, nodes, opened)] : [part]);
  }

  /** @type {(path: number, nodes: number[], isOpen: boolean) => HTMLElement} */
  rowElement(path, nodes, isOpen) {
    const name = this.history.nameOf(path);
    const toggle = () => {
      this.toggled.set(path, !isOpen);
      this.draw();
    };
    const label = this.presentParts(path, nodes).length
      ? element('button', { id: `path${path}`, click: toggle, 'aria-expanded': String(isOpen) }, name) : name;
    const head = element('th', { scope: 'row', title: this.history.longNameOf(path) }, label);
    head.style.paddingLeft = `${14 + 14 * this.history.ancestryOf(path).length}px`;
    head.classList.toggle('found', this.found.has(path));
    head.classList.toggle('pointed', this.pointed.includes(path));
    head.classList.toggle('foremost', this.pointed[0] === path);
    return element('tr', {}, head, ...nodes.map(node => this.cellElement(node, path, isOpen)));
  }

  /** @type {(node: number, path: number, isOpen: boolean) => HTMLElement} */
  cellElement(node, path, isOpen) {
    const { history, page } = this;
    if (history.columns.parent[path] < 0 && isOpen) return element('td');
    const now = history.valueAt(node, path, page.selected);
    const before = history.valueAt(node, path, page.selected - 1);
    const text = isOpen ? now : history.previewAt(node, path, page.selected);
    const pick = () => {
      this.picked = { node, path };
      page.showDetails();
      page.side.scrollIntoView({ block: 'nearest' });
    };
    const old = before !== now && before !== null ? element('del', {}, before) : null;
    const button = element('button', { id: `value${node}-${path}`, click: pick }, old, text ?? '–');
    const cell = element('td', { title: text ?? 'absent' }, button);
    // A closed row stands for all that it contains.
    const covered = (isOpen ? [path] : history.treeOf(path)).filter(inner => !history.columns.isTime[inner]);
    /** @type {(other: number, event: number) => boolean} */
    const differsFrom = (other, event) =>
      covered.some(inner => history.valueAt(node, inner, page.selected) !== history.valueAt(other, inner, event));
    cell.classList.toggle('changed', differsFrom(node, page.selected - 1));
    cell.classList.toggle('unequal', node !== this.node && differsFrom(this.node, page.selected));
    return cell;
  }
}
