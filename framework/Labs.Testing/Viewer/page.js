// The page: the selected event, its details, and the keys.

const StepsMax = 16;
const TitleMax = 400;
const SilentLinksMax = 6;
const ServersMax = 6;
const TrafficMax = 10;
const Keys = [
  ['↑ ↓ or k j', 'previous and next event'], ['← →', 'previous and next event of the same server'],
  ['Enter', 'the other end of the message'], ['w', 'only the chain of causes, or all events again'],
  ['v', 'the failure'], ['/', 'search; Enter finds the next'], ['+ −', 'zoom the overview'], ['Esc', 'close, or show everything'], ['?', 'this list'],
];

// Shortens a node's address, but keeps the number of its group: server/2 becomes s2, and group-1/2 becomes g1/2.
function shorten(name) {
  return name.replace(/^(.)[^\d/]*(\d*)\//, (_, letter, group) => letter + (group && `${group}/`));
}

class Page {
  constructor(run, app) {
    this.run = run;
    this.hits = [];
    this.selected = run.opening;
    app.replaceChildren();
    app.className = run.hasFailed ? 'failed' : run.verdict;
    this.makeHead(app);
    this.makeEvents(app);
    this.side = element('section', { class: 'side', 'aria-label': 'The selected event', tabindex: 0 });
    app.append(this.side);
    this.makeHelp(app);
    this.spacer = this.box.appendChild(element('div', { role: 'presentation' }));
    this.list = new List(run, this.box);
    this.resize();
    this.listen();
    // After a reload, the file may have another run.
    const wanted = /^#e=(\d+)&run=(\w+)$/.exec(location.hash);
    const event = wanted && wanted[2] === run.hash ? Number(wanted[1]) - run.first : run.opening;
    this.select(event >= 0 && event < run.count ? event : run.opening, true);
  }

  makeHead(app) {
    const { run } = this;
    const { reason, see: where, after } = run;
    const broke = run.breaking;
    // The run ends when a check notices the failure, which may be much later.
    const wrong = run.seconds[run.violation];
    app.append(element('header', {},
      element('h1', { title: reason }, reason.length > TitleMax ? `${reason.slice(0, TitleMax)}…` : reason || 'Nothing failed.'),
      element('p', {},
        `${run.title} · ${run.hasFailed ? `failed (${run.verdict})` : run.verdict} at ${timeText(run.end)} s${wrong < run.end ? `, went wrong at ${timeText(wrong)} s` : ''} · `,
        run.clues.length ? element('button', { click: () => this.select(run.opening, true) }, `first clue at event ${run.idOf(run.opening)} of ${run.idOf(run.count - 1)}`)
          : !run.isBrokenByEvent ? `${run.count} events` : element('button', { click: () => this.select(broke, true) }, `broken by event ${run.idOf(broke)} of ${run.idOf(run.count - 1)}, at ${run.nodeOf(broke)}`),
        where ? element('span', {}, ' · read ', hintLink(where, run.hint)) : null),
      after ? element('p', {}, 'After that: ', element('b', {}, after)) : null,
      run.without ? element('p', {}, 'It passes without this: ', element('b', {}, run.without), ' · ', element('button', { class: 'link', click: () => this.compareWithPassing() }, 'compare the two runs')) : null));
    const story = element('ol', { class: 'story', 'aria-label': 'What happened', tabindex: 0 });
    for (let i = 0; i + 5 < run.story.length; i += 3) {
      const [id, seconds, text] = run.story.slice(i, i + 3);
      const event = Math.max(0, id - run.first);
      story.append(element('li', {}, element('button', { click: () => this.select(event, true), title: text },
        element('small', {}, `${timeText(seconds).slice(0, -4)} `), text)));
    }
    const box = element('div', { class: 'overview' });
    app.append(story, box);
    this.overview = new Overview(box.appendChild(element('canvas', { 'aria-hidden': 'true' })), run);
  }

  makeEvents(app) {
    const { run } = this;
    this.search = element('input', { type: 'search', placeholder: 'Search', 'aria-label': 'Search events' });
    this.count = element('span', { class: 'count', role: 'status' });
    this.why = element('button', { click: () => this.showOnlyPath(!this.list.only), 'aria-pressed': 'false' }, 'Only related events');
    this.box = element('div', { class: 'list', role: 'listbox', tabindex: 0, 'aria-label': 'Events' });
    const canvas = element('canvas', { 'aria-hidden': 'true' });
    this.box.append(element('div', { class: 'lanes', role: 'presentation' }, canvas));
    this.lanes = new Lanes(canvas, run);
    this.heads = element('div', { class: 'heads', 'aria-hidden': 'true' });
    this.box.style.setProperty('--names', `${0.9 * Math.max(...run.nodes.map(node => run.texts[node].length))}ch`);
    for (const node of run.nodes) {
      const name = run.shortNameOf(node);
      const head = element('span', { title: run.texts[node] }, this.lanes.lane < 14 ? '' : this.lanes.lane < 50 ? shorten(name) : name);
      head.style.left = `${148 + this.lanes.column.get(node)}px`;
      head.style.maxWidth = `${this.lanes.lane}px`;
      this.heads.append(head);
    }
    app.append(element('section', { class: 'events', 'aria-label': 'All events' },
      element('div', { class: 'tools' },
        this.search, this.makeFilters(), this.why,
        element('button', { click: () => this.select(this.run.violation, true) }, 'Go to the failure'),
        element('button', { click: () => this.compareWithFile(), title: 'Shows where another picture of this scenario begins to differ' }, 'Compare…'),
        element('button', { click: () => this.help.showModal() }, 'Keys'), this.count),
      this.heads, this.box));
  }

  makeFilters() {
    const { run } = this;
    const part = (title, column, values) => values.length < 2 ? null : element('fieldset', {}, element('legend', {}, title), ...values.map(value => {
      const box = element('input', { type: 'checkbox', checked: true });
      box.addEventListener('change', () => {
        this.list.hidden[column][box.checked ? 'delete' : 'add'](value);
        this.rebuild();
      });
      return element('label', {}, box, ` ${run.texts[value]}`);
    }));
    const types = new Set();
    for (let i = 0; i < run.count; i++) if (run.peer[i]) types.add(run.type[i]);
    return element('details', {}, element('summary', {}, 'Filter'), element('div', { class: 'filters' },
      part('Servers', 'node', [...new Set(run.node)]), part('Events', 'kind', [...new Set(run.kind)]), part('Messages', 'type', [...types])));
  }

  makeHelp(app) {
    const { run } = this;
    this.help = element('dialog', { 'aria-label': 'Keys' },
      element('table', {}, element('tbody', {}, ...Keys.map(([key, text]) => element('tr', {}, element('td', {}, element('kbd', {}, key)), element('td', {}, text))))),
      element('p', {}, 'Columns: the color and the number show the term or view. A wide line is a leader, a narrow line a follower. A server without a line is down, and one with a tinted column is cut off.'),
      element('button', { click: () => this.help.close() }, 'Close'));
    this.comparison = new Comparison(run, (event, isCentered) => this.select(event, isCentered));
    app.append(this.help, this.comparison.dialog);
  }

  async compareWithPassing() {
    const packed = document.getElementById('passing').textContent;
    this.comparison.show(new Run(await unpack(packed)), `Without this: ${this.run.without}`);
  }

  compareWithFile() {
    const chooser = element('input', { type: 'file', accept: '.html' });
    chooser.addEventListener('change', async () => {
      const [file] = chooser.files;
      const [, packed] = / id="run">([^<]+)</.exec(await file.text()) || [];
      if (packed) this.comparison.show(new Run(await unpack(packed)), file.name);
      else this.count.textContent = `${file.name} is not a picture of a run; choose another file`;
    });
    chooser.click();
  }

  // ---- Selecting ---------------------------------------------------------------------------------------------------------------

  select(i, isCentered = false) {
    this.selected = i;
    if (!this.list.only) this.list.setPath(i);
    // A clue may be one of thousands of similar events, which should stay folded.
    if (this.run.clues.some(clue => clue.event === i)) this.list.build();
    this.list.open(i);
    this.list.build();
    if (this.list.rowOf[i] < 0) this.showAll();
    this.resize();
    this.list.scrollTo(i, isCentered);
    try {
      history.replaceState(null, '', `#e=${this.run.idOf(i)}&run=${this.run.hash}`);
    } catch {
      // Safari and Firefox limit the number of these calls. After a reload, the page then opens at an earlier event.
    }
    this.draw();
    showDetails(this);
  }

  showAll() {
    this.list.only = null;
    this.list.key = '';
    for (const hidden of Object.values(this.list.hidden)) hidden.clear();
    for (const box of document.querySelectorAll('.filters input')) box.checked = true;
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
      for (const { points } of this.chain()) for (const i of points) this.list.only[i] = 1;
    }
    this.why.setAttribute('aria-pressed', String(isOnly));
    this.rebuild();
  }

  resize() { this.spacer.style.height = `${this.list.rows.length * this.list.rowHeight}px`; }

  rebuild() {
    this.list.build();
    this.resize();
    this.list.scrollTo(this.selected, true);
    this.draw();
  }

  step(by) {
    let row = this.list.rowOf[this.selected] + by;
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

  find(isNext) {
    const { run } = this;
    // The list writes members as Term=5, other reports as Term = 5.
    const wanted = this.search.value.trim().toLowerCase().replace(/ = /g, '=');
    if (!isNext) {
      const isHit = run.texts.map(text => wanted !== '' && text.toLowerCase().includes(wanted));
      this.hits = [];
      for (let i = 0; i < run.count && wanted; i++)
        if (isHit[run.text[i]] || isHit[run.node[i]] || isHit[run.kind[i]] || isHit[run.type[i]]) this.hits.push(i);
    }
    if (isNext && this.hits.length) this.select(this.hits.find(i => i > this.selected) ?? this.hits[0], true);
    this.draw();
  }

  // ---- Showing -----------------------------------------------------------------------------------------------------------------

  // While the list scrolls, rows that stay visible are reused.
  draw(isScrolling = false) {
    const { list, run, box } = this;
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
      next = kept || box.insertBefore(list.rowElement(row, this.selected, this.lanes.width), next);
      if (!kept) added.push(next);
    }
    list.showChanges(added);
    this.lanes.draw(list);
    box.setAttribute('aria-activedescendant', `row${list.rowOf[this.selected]}`);
    this.overview.draw({ hits: this.hits, from: run.seconds[list.eventAt(first)] || 0, to: run.seconds[list.eventAt(last)] || 0 });
    this.count.textContent = this.search.value.trim()
      ? `${this.hits.length} found` : `${list.rows.length} of ${run.count} events`;
  }

  // Returns the chain of causes. The latest step on each server also has that server's earlier turning points.
  chain() {
    const { run } = this;
    const known = new Set();
    return this.list.pathEvents.filter((event, at) => at === 0 || !run.isHidden[event]).map(event => {
      const node = run.node[event];
      const isServer = run.stretches.has(node);
      const points = isServer && !known.has(node) ? run.turningPoints(node, event, 5, this.list.path) : [];
      known.add(node);
      return { event, points };
    });
  }

  showEvent() {
    const { run, selected } = this;
    const isStart = selected === run.violation;
    this.show(`Event ${run.idOf(selected)} · ${timeText(run.seconds[selected])} s · ${run.nodeOf(selected)}`);
    // The title already has the text of a failure, unless it is too long.
    const isInTitle = isStart && ['failure', 'explanation'].includes(run.kindOf(selected));
    if (!isInTitle) this.side.append(element('p', { class: 'text' }, ...describe(run, selected)));
    if (['reply', 'answer', 'late', 'timeout'].includes(run.kindOf(selected)) && run.callOf[selected] >= 0)
      this.side.append(element('p', { class: 'text' }, element('span', { class: 'kind' }, 'request '), run.textOf(run.callOf[selected])));
    if (isStart && run.reason.length > TitleMax) this.side.append(element('p', { class: 'text' }, run.reason));
  }

  showReplays() {
    const { run } = this;
    if (run.replays.length) this.show('To repeat this run', ...run.replays.map(line => element('p', { class: 'mono' }, line)), element('p', {}, `trace ${run.hash}`));
  }

  // Each of these adds a part with a title to the details.
  show(title, ...content) { this.side.append(element('h2', {}, title), ...content); }
  showText(title, text) { if (text) this.show(title, element('p', { class: 'text mono' }, text)); }
  showCode(event) { this.side.append(...codeElements(this.run, event)); }
  showTable(title, heads, rows) {
    this.show(title, element('table', {},
      element('thead', {}, element('tr', {}, ...heads.map(text => element('th', {}, text)))), element('tbody', {}, ...rows)));
  }

  link(event, isAside = false) {
    const { run } = this;
    const text = [...describe(run, event)];
    const code = isAside ? undefined : run.code[run.source[event] - 1];
    return element('li', { class: isAside ? 'aside' : undefined }, element('button', { click: () => this.select(event) },
      element('small', {}, `${run.idOf(event)} `), element('b', {}, run.nodeOf(event)), ' ', ...text), code && placeElement(code));
  }

  // Shows the operations that the failure is about, from call to return.
  showOperations() {
    const { run } = this;
    for (const operation of run.accused.slice(0, 3)) {
      const steps = run.stepsOf(operation);
      const left = steps.length - StepsMax;
      if (left > 0) steps.splice(StepsMax / 2, left);
      const shown = steps.map(i => this.link(i));
      if (left > 0) shown.splice(StepsMax / 2, 0, element('li', { class: 'aside' }, `${left} more steps`));
      const title = operation.to < 0 ? 'Without an answer' : 'From call to return';
      this.show(`${title}: ${run.textOf(operation.from)}`, element('ol', { class: 'chain' }, ...shown));
    }
  }

  showCauses() {
    const steps = this.chain().slice(1, StepsMax);
    if (!steps.length) return;
    const chain = element('ol', { class: 'chain' });
    for (const { event, points } of steps) chain.append(this.link(event), ...points.map(i => this.link(i, true)));
    this.show('Why: the causes, latest first', chain);
  }

  showEffects() {
    const { run, selected } = this;
    const next = [];
    for (let i = selected + 1; i < run.count && next.length < 8; i++) if (run.causeOf[i] === selected && !run.isHidden[i]) next.push(i);
    if (next.length) this.show('Effects', element('ol', { class: 'chain' }, ...next.map(i => this.link(i))));
  }

  // A run that makes no progress often waits for a message that is never sent again.
  showSilentLinks() {
    const silent = this.run.silentLinks().slice(0, SilentLinksMax);
    if (silent.length) this.show('Silent links: the last message of each', element('ol', { class: 'chain' }, ...silent.map(i => this.link(i))));
  }

  // Shows which node sends which message most often, because a budget counts all messages together.
  showTraffic() {
    const { run } = this;
    const rows = new Map();
    for (let i = 0; i < run.count; i++) {
      const kind = run.kindOf(i);
      if (kind !== 'send' && kind !== 'reply') continue;
      const what = `${run.nodeOf(i)} ${run.typeOf(i)}${kind === 'reply' ? ', replies' : ''}`;
      const [, number, bytes] = rows.get(what) || [what, 0, 0];
      rows.set(what, [what, number + 1, bytes + run.size[i]]);
    }
    if (!rows.size) return;
    const column = run.topic === 'Bytes' ? 2 : 1;
    const most = [...rows.values()].sort((a, b) => b[column] - a[column]).slice(0, TrafficMax);
    this.showTable('Messages of the whole run', ['sent by', 'number', 'bytes'],
      most.map(row => element('tr', {}, ...row.map(cell => element('td', {}, cell.toLocaleString('en'))))));
  }

  // Shows the states of all servers side by side, because a difference is often the reason.
  showStates() {
    const { run, selected } = this;
    const isShown = value => ![Role.log, Role.cut].includes(value.role);
    const all = run.nodes.map(node => [node, run.stateOf(node, selected)]).filter(([, state]) => [...state.values()].some(isShown));
    const isLeader = ([node]) => {
      const now = run.stretchAt(node, selected);
      return now.up && now.role === Role.leads;
    };
    // With many servers, there is only room for the leader of each group.
    const states = all.length > ServersMax ? all.filter(isLeader) : all;
    const names = new Set(states.flatMap(([, state]) => [...state.values()].filter(isShown).map(value => value.name)));
    if (!names.size) return;
    const rows = [...names].map(name => {
      const texts = states.map(([, state]) => (state.get(name) || {}).text || '–');
      return element('tr', {}, element('th', {}, name), ...texts.map(text => element('td', { class: texts.every(other => other === texts[0]) ? undefined : 'unequal' }, text)));
    });
    this.show(`All ${states.length < all.length ? 'leaders' : 'servers'} at this moment`, element('table', { class: 'all' },
      element('thead', {}, element('tr', {}, element('td'), ...states.map(([node]) => element('th', {}, run.labelOf(node, selected))))), element('tbody', {}, ...rows)));
  }

  showState() {
    const { run, selected } = this;
    const node = run.stretches.has(run.node[selected]) ? run.node[selected] : run.node[run.breaking];
    const state = [...run.stateOf(node, selected).values()].filter(value => value.role !== Role.log && (value.text || value.since === selected));
    if (!state.length) return;
    const rows = state.map(value => element('tr', { class: value.since === selected ? 'new' : undefined },
      element('td', {}, value.name), element('td', {}, value.text || 'none'), element('td', { class: 'old' }, value.before || '–'),
      element('td', {}, element('button', { click: () => this.select(value.since) }, String(run.idOf(value.since))))));
    this.showTable(`${run.labelOf(node, selected)} after this event`, ['state', 'now', 'before', 'since'], rows);
  }

  showLogs() {
    const { run, selected } = this;
    const colors = theme();
    const logs = element('div', { class: 'logs' });
    for (const node of run.nodes) {
      const state = [...run.stateOf(node, selected).values()];
      const log = state.find(value => value.role === Role.log);
      if (!log) continue;
      const commit = parseInt((state.find(value => value.role === Role.commit) || {}).text || '0', 10);
      const cells = element('div', { class: 'cells' });
      let index = 0;
      for (const entry of log.text.split(' ')) {
        const at = entry.indexOf(':');
        if (at < 0) {
          index = parseInt(entry, 10) || 0;
          if (index) cells.append(`1–${index} `);
          continue;
        }
        index++;
        const cell = element('span', { title: `index ${index}, ${entry}`, class: index > commit ? 'open' : undefined }, entry);
        cell.style.setProperty('--cell', epochColor(colors, entry.slice(0, at)));
        cells.append(cell);
      }
      logs.append(element('span', {}, run.labelOf(node, selected)), cells);
    }
    if (logs.childElementCount) this.show('Logs now: term and command; dashed entries are not committed', logs);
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
    window.addEventListener('resize', drawSoon);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.select(this.selected));
    box.addEventListener('click', click => {
      const row = click.target.closest('.row');
      if (!row) return;
      const event = this.list.rows[row.dataset.row];
      this.select(event >= 0 ? event : this.list.folds[-event - 1].first);
    });
    this.search.addEventListener('input', () => this.find(false));
    this.search.addEventListener('keydown', key => { if (key.key === 'Enter') this.find(true); });
    window.addEventListener('keydown', key => this.press(key));
    const canvas = overview.canvas;
    let dragged = null;
    canvas.addEventListener('pointerdown', pointer => {
      canvas.setPointerCapture(pointer.pointerId);
      dragged = { x: pointer.offsetX, isMoved: false };
    });
    canvas.addEventListener('pointermove', pointer => {
      if (!dragged || (!dragged.isMoved && Math.abs(pointer.offsetX - dragged.x) < 4)) return;
      overview.pan(overview.secondsAt(dragged.x) - overview.secondsAt(pointer.offsetX));
      dragged = { x: pointer.offsetX, isMoved: true };
      drawSoon();
    });
    canvas.addEventListener('pointerup', pointer => {
      if (dragged && !dragged.isMoved) this.goToTime(overview.secondsAt(pointer.offsetX));
      dragged = null;
    });
    canvas.addEventListener('wheel', wheel => {
      wheel.preventDefault();
      overview.zoom(wheel.deltaY > 0 ? 1.25 : 0.8, overview.secondsAt(wheel.offsetX));
      drawSoon();
    }, { passive: false });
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

  press(key) {
    if (key.ctrlKey || key.metaKey || key.altKey || this.help.open || this.comparison.dialog.open) return;
    if (key.key === 'Escape') {
      this.search.value = '';
      this.search.blur();
      document.querySelector('details').open = false;
      this.find(false);
      this.showAll();
      this.rebuild();
      return;
    }
    if (key.target.closest('input') || (key.key === 'Enter' && key.target.closest('button, summary'))) return;
    const at = this.run.seconds[this.selected];
    const actions = {
      ArrowDown: () => this.step(1), j: () => this.step(1), ArrowUp: () => this.step(-1), k: () => this.step(-1),
      ArrowRight: () => this.stepOnNode(1), ArrowLeft: () => this.stepOnNode(-1), Enter: () => this.otherEnd(),
      w: () => this.showOnlyPath(!this.list.only), v: () => this.select(this.run.violation, true), '/': () => this.search.focus(),
      '+': () => { this.overview.zoom(0.5, at); this.draw(); }, '-': () => { this.overview.zoom(2, at); this.draw(); }, '?': () => this.help.showModal(),
    };
    if (!actions[key.key]) return;
    key.preventDefault();
    actions[key.key]();
  }
}

unpack(document.getElementById('run').textContent).then(data => {
  // Without events, the text that is already on the page is enough.
  if (data.at.length) window.page = new Page(new Run(data), document.getElementById('app'));
}).catch(error => document.getElementById('app').append(
  element('p', {}, `This browser can't draw the run (${error.message}). Open the file in a current Chrome, Edge, Firefox or Safari.`)));
