// The search for events, by their numbers and by the text of their rows, of the timeline and of the fields.
/* exported EventSearch, searchForm */
/* global descriptionOf, timeText */

/**
 * @typedef {{ events: number[] }} Fold
 *
 * @typedef {object} SearchedList The part of list.js that the search uses.
 * @property {Fold[]} folds
 * @property {Int32Array} rowOf
 * @property {(fold: Fold) => string} foldText
 * @property {(row: number) => string} gapText
 * @property {(event: number) => ReturnType<typeof importantFirst>} rearranged
 */

/**
 * Removes the differences that a search ignores. The list writes members as Term=5, other reports as Term = 5.
 * @param {string} text
 */
function searchForm(text) {
  return text.trim().toLowerCase().replace(/\s+/g, ' ').replaceAll(' = ', '=');
}

class EventSearch {
  /**
   * @param {ShownRun} run
   * @param {SearchedList} list
   * @param {FieldTree | null} tree
   */
  constructor(run, list, tree) {
    this.run = run;
    this.list = list;
    this.tree = tree;
    /** @type {number[]} The events that were found, in their order. */
    this.hits = [];
    /** The event whose number was typed, until the reader has gone there; otherwise -1. */
    this.numbered = -1;
    /** @type {string[]} The sentences of the events. The first search writes them. */
    this.sentences = [];
  }

  /** @param {string} typed */
  find(typed) {
    const { run, list } = this;
    const wanted = searchForm(typed);
    const isHit = run.texts.map(text => wanted !== '' && searchForm(text).includes(wanted));
    const found = this.tree?.search(wanted, isHit) ?? new Set();
    const event = Number(/^(?:event |#)?(\d+)$/.exec(wanted)?.[1]) - run.idOf(0);
    this.numbered = event >= 0 && event < run.count ? event : -1;
    this.hits = [];
    if (!wanted) return;
    const pieces = wanted.split(/[ ,…()[\]{}]/);
    for (let i = 0; i < run.count; i++)
      if (i === this.numbered || isHit[run.kind[i]] || isHit[run.type[i]] || this.isInRow(i, wanted, pieces)) found.add(i);
    for (const fold of list.folds)
      if (!fold.events.some(i => found.has(i)) && searchForm(list.foldText(fold)).includes(wanted)) found.add(fold.events[0]);
    for (const row of run.evidence) if (this.textOfEvidence(row).includes(wanted)) found.add(row.event);
    // The headings of the operations are shown with the failure.
    if (run.accused.some(({ title }) => searchForm(title).includes(wanted)) && this.numbered < 0) found.add(run.violation);
    this.hits = [...found].sort((one, other) => one - other);
  }

  /** @param {Evidence} row */
  textOfEvidence({ at, node, text, details, source, candidates, outer }) {
    const { run } = this;
    const lines = [source, ...candidates, outer].filter(number => number > 0).map(number => run.code[number - 1]);
    // The digits of an event's number are also in many times and lines.
    const [time, places] = this.numbered < 0 ? [at, lines.map(({ file, line }) => `${file}:${line}`)] : ['', []];
    return searchForm([time, run.texts[node], text, ...details, ...places].join(' '));
  }

  /**
   * Returns the hit to go to from an event; undefined if there is none. An event whose number was typed comes first.
   * @type {(from: number, isBackwards: boolean) => number | undefined}
   */
  takeNext(from, isBackwards) {
    const { hits, numbered } = this;
    this.numbered = -1;
    if (numbered >= 0) return numbered;
    return isBackwards ? hits.filter(i => i < from).at(-1) ?? hits.at(-1) : hits.find(i => i > from) ?? hits[0];
  }

  /** @type {(event: number, wanted: string, pieces: string[]) => boolean} */
  isInRow(event, wanted, pieces) {
    // The digits of an event's number are also in many times and longer numbers.
    const start = this.numbered < 0 ? this.numbersOf(event) : '';
    this.sentences[event] ??= this.sentenceOf(event, this.run.textOf(event));
    const row = `${start} ${this.sentences[event]}`;
    if (row.includes(wanted)) return true;
    // A row that is cut off has its fields in another order. That order is slow to find, so the row must first have all pieces.
    const parts = pieces.every(piece => row.includes(piece)) ? this.list.rearranged(event) : null;
    return parts !== null && `${start} ${this.sentenceOf(event, parts.head + parts.important + parts.rest)}`.includes(wanted);
  }

  /** @param {number} event */
  numbersOf(event) {
    const { run, list } = this;
    return `${run.idOf(event)} ${timeText(run.seconds[event])} ${list.gapText(list.rowOf[event])}`.trim();
  }

  /** @type {(event: number, text: string) => string} */
  sentenceOf(event, text) {
    const parts = descriptionOf(this.run, event).map(part => part.style === 'text' ? text : part.text);
    return searchForm([this.run.nodeOf(event), ...parts].join(' '));
  }
}
