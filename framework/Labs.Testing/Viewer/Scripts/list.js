// The list of events. Only the rows on the screen are elements of the page.

class List {
  constructor(run, box) {
    this.run = run;
    this.box = box;
    this.rowHeight = 22;
    this.opened = new Set();
    this.hidden = { node: new Set(), kind: new Set(), type: new Set() };
    this.only = null;
    this.path = new Uint8Array(run.count);
    this.pathEvents = [];
    this.rowOf = new Int32Array(run.count).fill(-1);
    this.build();
  }

  get top() { return this.box.scrollTop; }
  get height() { return this.box.clientHeight; }
  get firstRow() { return Math.max(0, Math.floor(this.top / this.rowHeight) - 1); }
  get lastRow() { return Math.min(this.rows.length - 1, Math.ceil((this.top + this.height) / this.rowHeight)); }

  isPath(i) { return this.path[i] > 0; }

  eventAt(row) {
    const event = this.rows[row];
    return event === undefined ? -1 : event >= 0 ? event : this.folds[-event - 1].last;
  }

  // Returns the row of an event. If a filter hides the event, it returns the row above its place; -1 if there is none.
  rowAtOrAbove(i) {
    while (i > 0 && this.rowOf[i] < 0) i--;
    return this.rowOf[i];
  }

  isVisible(i) {
    const { run, hidden } = this;
    if (this.only) return this.only[i] > 0;
    if (i === run.violation) return true;
    if (run.hidden[i] && i !== this.pathEvents[0]) return false;
    return !hidden.node.has(run.node[i]) && !hidden.kind.has(run.kind[i]) && !(run.peer[i] && hidden.type.has(run.type[i]));
  }

  // Folds consecutive events that only repeat others, or only set up the network, into one row, which is a negative number in this.rows.
  build() {
    const { run } = this;
    this.rows = [];
    this.folds = [];
    this.rowOf.fill(-1);
    let fold = null;
    for (let i = 0; i < run.count; i++) {
      if (!this.isVisible(i)) continue;
      const { isSetting } = run.lookOf(i);
      const isFolded = (run.repeated[i] || isSetting) && !this.path[i] && !this.opened.has(i) && !this.only;
      if (isFolded && fold && fold.isSetting === isSetting) {
        fold.events.push(i);
        fold.last = i;
      } else if (isFolded) {
        fold = { events: [i], first: i, last: i, isSetting };
        this.folds.push(fold);
        this.rows.push(-this.folds.length);
      } else {
        fold = null;
        this.rows.push(i);
      }
      this.rowOf[i] = this.rows.length - 1;
    }
    for (const { isSetting, first, last } of this.folds) if (isSetting && first === last) this.rows[this.rowOf[first]] = first;
  }

  open(i) {
    const row = this.rowOf[i];
    if (row < 0 || this.rows[row] >= 0) return;
    for (const event of this.folds[-this.rows[row] - 1].events) this.opened.add(event);
    this.build();
  }

  // Marks an event and its chain of causes.
  setPath(i) {
    this.path.fill(0);
    this.pathEvents = [i, ...this.run.causesOf(i)];
    for (const event of this.pathEvents) this.path[event] = 1;
  }

  scrollTo(i, isCentered) {
    const at = this.rowAtOrAbove(i) * this.rowHeight;
    // What follows a clue matters as much as what led to it.
    const isInChain = this.run.isStall && this.run.evidence.some(clue => clue.event === i);
    if (isCentered) this.box.scrollTop = at - this.height * (isInChain ? 0.4 : 0.7);
    else if (at < this.top + 3 * this.rowHeight) this.box.scrollTop = at - 3 * this.rowHeight;
    else if (at > this.top + this.height - 4 * this.rowHeight) this.box.scrollTop = at - this.height + 4 * this.rowHeight;
  }

  // Returns the seconds since the row above.
  gapBefore(row) {
    if (row <= 0) return 0;
    const event = this.rows[row];
    return this.run.seconds[event < 0 ? this.folds[-event - 1].first : event] - this.run.seconds[this.eventAt(row - 1)];
  }

  gapText(row) {
    const gap = this.gapBefore(row);
    return gap > 0 ? `+${spanText(gap)}` : '';
  }

  rowElement(row, selected) {
    const { run } = this;
    const event = this.rows[row];
    const shown = element('div', {
      class: 'row', role: 'option', id: `row${row}`, 'aria-posinset': row + 1, 'aria-setsize': this.rows.length,
      'aria-selected': event >= 0 && event === selected ? 'true' : 'false',
    });
    shown.style.top = `${row * this.rowHeight}px`;
    shown.dataset.row = row;
    const at = this.eventAt(row);
    const what = element('span', { class: 'what' });
    shown.append(
      element('span', { class: 'number' }, event < 0 ? '' : String(run.idOf(event))),
      element('span', { class: 'time' }, timeText(run.seconds[at])),
      element('span', { class: this.gapBefore(row) >= 0.01 ? 'gap long' : 'gap' }, this.gapText(row)),
      what);
    if (event < 0) {
      shown.classList.add('fold');
      what.append(this.foldText(this.folds[-event - 1]));
      return shown;
    }
    const kind = run.kindOf(event);
    shown.classList.add(kind === 'story' ? 'story-row' : kind.replace(/\W/g, ''));
    if (run.changes.has(event)) shown.classList.add('changes');
    if (this.path[event]) shown.classList.add('path');
    if (event === run.violation && run.hasFailed) shown.classList.add('failure');
    const node = run.nodeOf(event);
    what.append(element('span', { class: 'node' }, node === 'world' || node === 'tester' ? '' : node), ' ');
    what.append(...describe(run, event));
    return shown;
  }

  // Moves the fields that matter to the front of each row that is cut off.
  showChanges(rows) {
    const full = rows.filter(row => row.lastChild.scrollWidth > row.lastChild.clientWidth);
    const cut = full.filter(row => row.querySelector('.text')?.getBoundingClientRect().right > row.lastChild.getBoundingClientRect().right);
    for (const row of full) row.title = row.lastChild.textContent;
    for (const row of cut) {
      const parts = this.rearranged(this.rows[row.dataset.row]);
      if (parts) row.querySelector('.text').replaceChildren(parts.head, element('b', {}, parts.important), parts.rest);
    }
  }

  // Returns the text of an event with the fields that matter first; null if it has no such form.
  rearranged(event) {
    const { run } = this;
    if (event < 0 || !(run.peer[event] || run.lookOf(event).mark === 'square')) return null;
    return importantFirst(run.textOf(run.lastLike(event)) ?? '', run.textOf(event), run.isResponse(event));
  }

  foldText(fold) {
    const { run } = this;
    if (fold.isSetting)
      return `+ ${fold.events.length} changes of ${run.kindOf(fold.first)}, such as ${run.nodeOf(fold.first)}: ${run.textOf(fold.first)}`;
    // A fold can have thousands of events, but only a few of them differ.
    const events = [...new Map(fold.events.map(i => [`${run.type[i]} ${run.node[i]} ${run.peer[i]}`, i])).values()];
    const links = new Set(events.map(i => `${run.typeOf(i)} ${[run.nodeOf(i), run.peerOf(i)].sort().join(' – ')}`));
    const what = links.size > 2 ? `${[...new Set(events.map(i => run.typeOf(i)))].join(', ')} between several servers` : [...links].join(', ');
    return `+ ${fold.events.length} similar: ${what}`;
  }
}
