// The page: its layout, and the selected event.

const SearchKeys = 'Enter finds the next, Shift+Enter the previous';

// Shortens a node's name, but keeps the number of its group: server 2 becomes s2, and group-1/2 becomes g1/2.
function shorten(name) {
  return name.replace(/^(.)[^\d/ ]*(\d*)[/ ]/, (_, letter, group) => letter + (group && `${group}/`));
}

class Page {
  constructor(run, app) {
    this.run = run;
    this.selected = run.opening;
    app.replaceChildren();
    app.className = run.hasFailed ? 'failed' : run.verdict;
    if (run.idOf(run.count - 1) >= 1e5) app.style.setProperty('--number-width', '54px');
    const overview = element('canvas', { 'aria-hidden': 'true' });
    this.overview = new Overview(overview, run);
    app.append(headElement(this), element('div', { class: 'overview' }, overview));
    this.tree = run.fields ? new FieldTree(this, new FieldHistory(run.fields, run.texts)) : null;
    this.makeEvents(app);
    this.story = storyElement(this);
    this.side = element('section', { class: 'side', 'aria-label': 'The selected event', tabindex: 0 });
    this.help = helpElement(this.keys());
    this.comparison = new Comparison(run, (event, isCentered) => this.select(event, isCentered));
    // The details come first for the Tab key, because the fields and the story can have hundreds of buttons.
    app.append(this.side, this.tree?.pane ?? '', this.story, this.help, this.comparison.dialog);
    this.spacer = this.box.appendChild(element('div', { role: 'presentation' }));
    this.list = new List(run, this.box);
    this.finder = new EventSearch(run, this.list, this.tree);
    this.showLanes(run.firstLanes);
    this.fitList();
    this.listen();
    this.followAddress();
  }

  // Selects the event that the address names, or else says why not. After a reload, the file may have another run.
  followAddress() {
    const { run } = this;
    // An address that is copied from a message may end with that sentence's punctuation.
    const address = location.hash.replace(/[.,;:!?)\]']+$/, '');
    const [, number, hash = run.hash] = /^#e=(\d+)(?:&run=(\w+))?$/.exec(address) ?? [];
    const event = Number(number) - run.first;
    const isFound = hash === run.hash && event >= 0 && event < run.count;
    this.select(isFound ? event : this.selected, true);
    if (isFound || address.length <= 1) return;
    this.notify(hash === run.hash
      ? 'The address names no event that this picture has, so it was ignored.'
      : `The address belongs to another run, so its event ${number} was not selected. A later run may have replaced this file.`);
  }

  // The notice stays until the next selection.
  notify(text) {
    this.notice.textContent = text;
    this.fitList();
  }

  get hits() { return this.finder.hits; }

  makeEvents(app) {
    const { run } = this;
    this.search = element('input', { type: 'search', placeholder: 'Search', 'aria-label': 'Search events', title: SearchKeys });
    this.menu = this.makeFilters();
    this.count = element('span', { class: 'count', role: 'status' });
    this.notice = element('div', { class: 'notice', role: 'alert' });
    this.why = element('button', { click: () => this.showOnlyPath(!this.list.only), 'aria-pressed': 'false' }, 'Only related events');
    this.box = element('div', { class: 'list', role: 'listbox', tabindex: 0, 'aria-label': 'Events' });
    const canvas = element('canvas', { 'aria-hidden': 'true' });
    this.box.append(element('div', { class: 'lanes', role: 'presentation' }, canvas));
    this.canvas = canvas;
    this.heads = element('div', { class: 'heads', 'aria-hidden': 'true' });
    this.allNodes = element('button', { click: () => this.toggleLanes(), hidden: run.firstLanes.length === run.nodes.length });
    app.append(element('section', { class: 'events', 'aria-label': 'All events' },
      element('div', { class: 'tools' },
        this.search, this.menu, this.allNodes, this.why,
        element('button', { click: () => this.select(this.run.violation, true) }, 'Go to the failure'),
        element('button', { click: () => this.compareWithFile(), title: 'Shows where another picture of this scenario begins to differ' }, 'Compare…'),
        element('button', { click: () => this.help.showModal() }, 'Keys'), this.count, this.notice),
      this.heads, this.box));
  }

  // Shows the lanes and the events of only these nodes.
  showLanes(wanted) {
    const { run } = this;
    const hidden = this.list.hidden.node;
    const nodes = run.nodes.filter(node => wanted.includes(node));
    for (const node of run.nodes) hidden[nodes.includes(node) ? 'delete' : 'add'](node);
    for (const box of document.querySelectorAll('.filters input[name=node]')) box.checked = !hidden.has(Number(box.value));
    this.allNodes.textContent = nodes.length < run.nodes.length ? `Show all ${run.nodes.length} nodes` : 'Show fewer nodes';
    this.box.style.setProperty('--names', `${0.9 * Math.max(...nodes.map(node => run.texts[node].length))}ch`);
    this.overview.nodes = nodes;
    this.lanes = new Lanes(this.canvas, run, nodes);
    this.box.style.setProperty('--lanes-width', `${this.lanes.width}px`);
    this.showHeads();
  }

  // If neither the whole names nor the short ones fit their lanes and differ, the whole names stand upright.
  showHeads() {
    const { run } = this;
    const { nodes, lane, column } = this.lanes;
    const pen = this.canvas.getContext('2d');
    pen.font = '10px system-ui, sans-serif';
    const widthOf = names => Math.max(...names.map(name => pen.measureText(name).width));
    const whole = nodes.map(node => run.shortNameOf(node));
    const level = [whole, whole.map(shorten)].find(names => widthOf(names) + 2 <= lane && new Set(names).size === names.length);
    this.heads.classList.toggle('upright', !level);
    this.heads.style.height = level ? '' : `${Math.ceil(widthOf(whole)) + 6}px`;
    this.heads.replaceChildren(...nodes.map((node, i) => {
      const head = element('span', { title: run.texts[node] }, (level || whole)[i]);
      head.style.left = `${column.get(node)}px`;
      head.style.maxWidth = `${lane}px`;
      return head;
    }));
  }

  toggleLanes() {
    const { run } = this;
    this.showLanes(this.lanes.nodes.length < run.nodes.length ? run.nodes : [...run.firstLanes, run.node[this.selected]]);
    this.rebuild();
  }

  makeFilters() {
    const { run } = this;
    const part = (title, column, values) => values.length < 2 ? null : element('fieldset', {}, element('legend', {}, title), ...values.map(value => {
      const box = element('input', { type: 'checkbox', checked: true, name: column, value });
      box.addEventListener('change', () => {
        this.list.hidden[column][box.checked ? 'delete' : 'add'](value);
        this.showLanes(run.nodes.filter(node => !this.list.hidden.node.has(node)));
        this.rebuild();
      });
      return element('label', {}, box, ` ${run.texts[value]}`);
    }));
    const types = new Set();
    for (let i = 0; i < run.count; i++) if (run.peer[i]) types.add(run.type[i]);
    return element('details', {}, element('summary', {}, 'Filter'), element('div', { class: 'filters' },
      part('Servers', 'node', [...new Set(run.node)]), part('Events', 'kind', [...new Set(run.kind)]), part('Messages', 'type', [...types])));
  }

  async compareWithPassing() {
    const packed = document.getElementById('passing').textContent;
    this.comparison.show(new Run(await unpack(packed)), `Without this: ${this.run.without}`);
  }

  compareWithFile() {
    const chooser = element('input', { type: 'file', accept: '.html' });
    chooser.addEventListener('change', async () => {
      const [file] = chooser.files;
      const [, packed] = / id="run">([^<]*)/.exec(await file.text()) || [];
      if (packed === undefined) return this.notify(`${file.name} is not a picture of a run; choose another file`);
      try {
        this.comparison.show(new Run(await unpack(packed)), file.name);
        this.notify('');
      } catch {
        this.notify(`${file.name} is damaged or has no events; choose another file`);
      }
    });
    chooser.click();
  }

  // ---- Selecting ---------------------------------------------------------------------------------------------------------------

  select(i, isCentered = false) {
    this.selected = i;
    if (this.list.hidden.node.has(this.run.node[i])) this.showLanes([...this.lanes.nodes, this.run.node[i]]);
    this.tree?.followSelection();
    this.overview.reveal(this.run.seconds[i]);
    if (!this.list.only) this.list.setPath(i);
    // A clue may be one of thousands of similar events, which should stay folded.
    if (this.run.evidence.some(shown => shown.event === i)) this.list.build();
    this.list.open(i);
    this.list.build();
    const isHidden = this.list.rowOf[i] < 0;
    if (isHidden) this.showAll();
    this.notice.textContent = isHidden ? `The filters hid event ${this.run.idOf(i)}, so all events are shown again.` : '';
    this.fitList(isCentered);
    try {
      history.replaceState(null, '', `#e=${this.run.idOf(i)}&run=${this.run.hash}`);
    } catch {
      // Safari and Firefox limit the number of these calls. After a reload, the page then opens at an earlier event.
    }
    this.showDetails();
    followStory(this, this.story);
    this.revealList();
  }

  showDetails() {
    refill(this.side, detailElements(this));
    const focused = this.side.querySelector(':focus');
    if (focused) focused.scrollIntoView({ block: 'nearest' });
    else this.side.scrollTop = 0;
  }

  focusTimeline() {
    if (!this.side.querySelector('.evidence')) this.select(this.run.opening, true);
    (this.side.querySelector('.evidence button') ?? this.side).focus();
  }

  showAll() {
    this.list.only = null;
    for (const hidden of Object.values(this.list.hidden)) hidden.clear();
    for (const box of document.querySelectorAll('.filters input')) box.checked = true;
    this.showLanes(this.run.nodes);
    this.why.setAttribute('aria-pressed', 'false');
    this.list.setPath(this.selected);
    this.list.build();
  }

  showOnlyPath(isOnly) {
    this.list.only = null;
    this.list.setPath(this.selected);
    if (isOnly) {
      this.list.only = Uint8Array.from(this.list.path);
      for (const i of this.run.effectsOf(this.selected).slice(0, 200)) this.list.only[i] = 1;
      for (const i of this.past(Infinity).points) this.list.only[i] = 1;
    }
    this.why.setAttribute('aria-pressed', String(isOnly));
    this.rebuild();
    this.revealList();
  }

  // Scrolls the list to the selected event, and draws it.
  fitList(isCentered = false) {
    // These parts decide how much room the list has.
    this.drawAboveList();
    this.spacer.style.height = `${this.list.rows.length * this.list.rowHeight}px`;
    this.list.scrollTo(this.selected, isCentered);
    this.draw();
  }

  // In a small window, the page itself scrolls.
  revealList() {
    for (const part of [this.box.parentElement, this.box]) part.scrollIntoView({ block: 'nearest' });
  }

  rebuild() {
    this.list.build();
    this.fitList(true);
  }

  step(by) {
    const isFilteredOut = this.list.rowOf[this.selected] < 0;
    let row = this.list.rowAtOrAbove(this.selected);
    if (by > 0 || !isFilteredOut) row += by;
    row = Math.max(0, Math.min(row, this.list.rows.length - 1));
    const event = this.list.rows[row];
    this.select(event >= 0 ? event : this.list.folds[-event - 1][by > 0 ? 'first' : 'last']);
  }

  stepOnNode(by) {
    const { run } = this;
    for (let i = this.selected + by; i >= 0 && i < run.count; i += by)
      if (run.node[i] === run.node[this.selected] && this.list.isVisible(i)) return this.select(i);
  }

  otherEnd() {
    const { run, selected } = this;
    const cause = run.causeOf[selected];
    if (run.arrival[selected] >= 0) this.select(run.arrival[selected]);
    else if (cause >= 0 && run.node[cause] !== run.node[selected]) this.select(cause);
  }

  find() {
    this.finder.find(this.search.value);
    this.draw();
  }

  goToHit(isBackwards) {
    const hit = this.finder.takeNext(this.selected, isBackwards);
    if (hit !== undefined) this.select(hit, true);
  }

  // ---- Showing -----------------------------------------------------------------------------------------------------------------

  // While the list scrolls, rows that stay visible are reused.
  draw(isScrolling = false) {
    const { list, box } = this;
    const [first, last] = [list.firstRow, list.lastRow];
    const shown = new Map();
    for (const row of box.querySelectorAll('.row')) {
      const number = Number(row.dataset.row);
      if (isScrolling && number >= first && number <= last) shown.set(number, row);
      else row.remove();
    }
    let next = null;
    const added = [];
    for (let row = last; row >= first; row--) {
      const kept = shown.get(row);
      next = kept || box.insertBefore(list.rowElement(row, this.selected), next);
      if (!kept) added.push(next);
    }
    list.showChanges(added);
    this.lanes.draw(list);
    box.setAttribute('aria-activedescendant', `row${list.rowOf[this.selected]}`);
    this.drawAboveList();
  }

  drawAboveList() {
    const { list, run } = this;
    const [from, to] = [list.firstRow, list.lastRow].map(row => run.seconds[list.eventAt(row)] || 0);
    this.overview.draw({ hits: this.hits, from, to });
    this.count.textContent = this.search.value.trim()
      ? `${this.hits.length} found` : `${list.rows.length} of ${run.count} events`;
  }

  // Returns the selected event's latest causes, and the turning points of each node before its last step among these events.
  past(causesMax) {
    const { run, selected } = this;
    const causes = run.causesOf(selected).filter(event => !run.hidden[event]).slice(0, causesMax);
    const lastSteps = new Map([selected, ...causes].reverse().map(event => [run.node[event], event]));
    const points = [...lastSteps].filter(([node]) => run.stretches.has(node))
      .flatMap(([node, event]) => run.turningPoints(node, event, 5, new Set(causes)));
    return { causes, points };
  }

  // ---- Keys and mouse ----------------------------------------------------------------------------------------------------------

  listen() {
    const { box, overview } = this;
    let isScheduled = false;
    const drawSoon = () => {
      if (isScheduled) return;
      isScheduled = true;
      requestAnimationFrame(() => {
        isScheduled = false;
        this.draw(true);
      });
    };
    box.addEventListener('scroll', drawSoon);
    window.addEventListener('hashchange', () => this.followAddress());
    window.addEventListener('resize', () => {
      this.showLanes(this.lanes.nodes);
      this.fitList();
      this.revealList();
    });
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.select(this.selected));
    box.addEventListener('click', click => {
      const row = click.target.closest('.row');
      if (!row) return;
      const event = this.list.rows[row.dataset.row];
      this.select(event >= 0 ? event : this.list.folds[-event - 1].first);
    });
    this.search.addEventListener('input', () => this.find());
    this.search.addEventListener('keydown', key => { if (key.key === 'Enter') this.goToHit(key.shiftKey); });
    closeWhenLeft(this.menu);
    listenToKeys(this.keys());
    listenToOverview(overview, seconds => this.goToTime(seconds), drawSoon);
  }

  goToTime(seconds) {
    const { run } = this;
    let low = 0, high = run.count - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (run.seconds[middle] < seconds) low = middle + 1; else high = middle;
    }
    while (low > 0 && this.list.rowOf[low] < 0) low--;
    this.select(low, true);
  }

  keys() {
    const [down, up] = [() => this.step(1), () => this.step(-1)];
    const zoom = factor => () => { this.overview.zoom(factor, this.run.seconds[this.selected]); this.draw(); };
    return [
      ['↑ ↓ or k j', 'previous and next event', { ArrowUp: up, k: up, ArrowDown: down, j: down }],
      ['← →', 'previous and next event of the same server', { ArrowLeft: () => this.stepOnNode(-1), ArrowRight: () => this.stepOnNode(1) }],
      ['Enter', 'the other end of the message', { Enter: () => this.otherEnd() }],
      ['w', 'only the chain of causes, or all events again', { w: () => this.showOnlyPath(!this.list.only) }],
      ['v', 'the failure', { v: () => this.select(this.run.violation, true) }],
      ['t', 'the timeline; Tab and Enter choose a row', { t: () => this.focusTimeline() }],
      ['/', `search for a text or an event's number; ${SearchKeys}`, { '/': () => this.search.focus() }],
      ['+ −', 'zoom the overview', { '+': zoom(0.5), '-': zoom(2) }],
      ['Esc', 'close the menu, or else end the search, or else show everything', { Escape: () => this.escape() }],
      ['?', 'this list', { '?': () => this.help.showModal() }],
    ].map(([label, text, actions]) => ({ label, text, actions }));
  }

  escape() {
    if (this.menu.open) {
      this.menu.open = false;
      this.menu.querySelector('summary').focus();
    } else if (this.search.value || document.activeElement === this.search) {
      this.search.value = '';
      this.find();
      this.box.focus();
    } else {
      this.showAll();
      this.overview.showWholeRun();
      this.rebuild();
    }
  }
}

unpack(document.getElementById('run').textContent).then(data => {
  // Without events, the text that is already on the page is enough.
  if (data.at) window.page = new Page(new Run(data), document.getElementById('app'));
}).catch(error => document.getElementById('app').append(
  element('p', {}, `This browser can't draw the run (${error.message}). Open the file in a current Chrome, Edge, Firefox or Safari.`)));
