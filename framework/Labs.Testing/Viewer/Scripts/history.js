// The student's fields over time: look-ups in the columns that FieldData.cs writes. A path and a step are places in these columns.
/* exported FieldHistory, listAt */
/* global searchForm */

const PreviewPartsMax = 6;

/**
 * @typedef {{ step: number, path: number, before: string | null, after: string | null, sources: number[] }} FieldChange
 *
 * @typedef {object} FieldColumns
 * @property {number[]} parent For each path, the one that contains it; -1 for a main object.
 * @property {number[]} name
 * @property {number[]} isTime
 * @property {number[]} isLower Whether a path is a main object of a lower lab.
 * @property {number[]} event For each step, the distance of its event from that of the step before.
 * @property {number[]} earlier The milliseconds by which a step came before its event; -1 if it belongs to the event.
 * @property {number[]} node
 * @property {number[]} method
 * @property {number[]} count The number of a step's changes in the next three columns.
 * @property {number[]} path
 * @property {number[]} value The new text; -1 if the path is gone.
 * @property {number[]} sourceCount The number of a change's lines in the next column; 0 if they are unknown.
 * @property {number[]} source The lines that may have made the change.
 * @property {number} member The text of each member of a set.
 * @property {number | null} fullAt The time after which only the end of the run was recorded.
 * @property {number} focus The node that the failure is about.
 */

/**
 * Returns the list that a map has for a key, after adding an empty one if there is none.
 * @template Key, Item
 * @param {Map<Key, Item[]>} lists
 * @param {Key} key
 */
function listAt(lists, key) {
  const list = lists.get(key) ?? [];
  lists.set(key, list);
  return list;
}

class FieldHistory {
  /**
   * @param {FieldColumns} columns
   * @param {string[]} texts
   */
  constructor(columns, texts) {
    this.columns = columns;
    this.texts = texts;
    this.nodes = new Set(columns.node);
    /** @type {number[]} */
    this.eventOf = [];
    /** @type {Map<number, number[]>} */
    this.parts = new Map();
    /** @type {Map<string, FieldChange[]>} */
    this.byPath = new Map();
    /** @type {Map<number, FieldChange[]>} */
    this.byEvent = new Map();
    /** @type {{ event: number, path: number, text: string }[] | undefined} The first search lists them. */
    this.previews = undefined;
    columns.parent.forEach((parent, path) => listAt(this.parts, parent).push(path));
    let [next, nextSource] = [0, 0];
    columns.count.forEach((count, step) => {
      this.eventOf.push((this.eventOf.at(-1) ?? 0) + columns.event[step]);
      for (const end = next + count; next < end; next++)
        this.add(step, next, columns.source.slice(nextSource, nextSource += columns.sourceCount[next]));
    });
  }

  /** @type {(step: number, at: number, sources: number[]) => void} */
  add(step, at, sources) {
    const [path, after] = [this.columns.path[at], this.texts[this.columns.value[at]] ?? null];
    const earlier = listAt(this.byPath, `${this.columns.node[step]} ${path}`);
    const change = { step, path, before: earlier.at(-1)?.after ?? null, after, sources };
    earlier.push(change);
    listAt(this.byEvent, this.eventOf[step]).push(change);
  }

  /** @param {number} path */
  partsOf(path) { return this.parts.get(path) ?? []; }

  /** @type {(path: number) => number[]} */
  treeOf(path) { return [path, ...this.partsOf(path).flatMap(part => this.treeOf(part))]; }

  /**
   * Lists the paths from the main object down to a path.
   * @type {(path: number) => number[]}
   */
  ancestryOf(path) { return path < 0 ? [] : [...this.ancestryOf(this.columns.parent[path]), path]; }

  /** @param {number} path */
  nameOf(path) { return this.texts[this.columns.name[path]]; }

  /**
   * Names a path as the code would, without some of its outer levels.
   * @param {number} path
   */
  longNameOf(path, levelsLeftOut = 0) {
    const names = this.ancestryOf(path).slice(levelsLeftOut).map(outer => this.nameOf(outer));
    return names.map((name, at) => at === 0 || name.startsWith('[') ? name : `.${name}`).join('');
  }

  /**
   * Returns the text of a path after an event; null if the path doesn't exist.
   * @type {(node: number, path: number, event: number) => string | null}
   */
  valueAt(node, path, event) {
    const changes = this.byPath.get(`${node} ${path}`) ?? [];
    let [low, high] = [0, changes.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.eventOf[changes[middle].step] <= event) low = middle + 1; else high = middle;
    }
    return changes[low - 1]?.after ?? null;
  }

  /** @param {number} event */
  changesAt(event) { return this.byEvent.get(event) ?? []; }

  /**
   * Lists the changes of a path and of all inside it. Times change very often, so they are listed only if the path is one.
   * @type {(node: number, path: number) => FieldChange[]}
   */
  changesOf(node, path) {
    return this.treeOf(path).filter(inner => inner === path || !this.columns.isTime[inner])
      .flatMap(inner => this.byPath.get(`${node} ${inner}`) ?? []).sort((one, other) => one.step - other.step);
  }

  /**
   * Writes a closed value with its first parts, as it is after an event.
   * @type {(node: number, path: number, event: number, candidates?: number[]) => string | null}
   */
  previewAt(node, path, event, candidates = this.partsOf(path)) {
    const text = this.valueAt(node, path, event);
    const parts = candidates.filter(part => this.valueAt(node, part, event) !== null);
    if (!parts.length) return text;
    const isSet = this.valueAt(node, parts[0], event) === this.texts[this.columns.member];
    const shown = parts.slice(0, PreviewPartsMax)
      .map(part => isSet ? this.nameOf(part).slice(1, -1) : `${this.nameOf(part)}=${this.valueAt(node, part, event)}`);
    if (parts.length > PreviewPartsMax) shown.push('…');
    if (isSet) return `{${shown.join(', ')}}`;
    const isKind = text?.includes('.');
    return isKind || this.nameOf(parts[0]).startsWith('[') ? `${text}: ${shown.join(', ')}` : shown.join(', ');
  }

  // Lists each new preview of a value with parts. A collection can have had thousands of items, so this keeps track of the present ones.
  listPreviews() {
    const { node, parent } = this.columns;
    /** @type {Map<string, number[]>} For each node and path, its present parts in their order. */
    const present = new Map();
    /** @type {Map<string, string>} */
    const latest = new Map();
    const previews = [];
    for (const [event, changes] of [...this.byEvent].sort(([one], [other]) => one - other)) {
      for (const { step, path, before, after } of changes) {
        const parts = listAt(present, `${node[step]} ${parent[path]}`);
        if (before !== null && after === null) parts.splice(parts.indexOf(path), 1);
        if (before !== null || after === null) continue;
        let at = parts.length;
        while (at > 0 && parts[at - 1] > path) at--;
        parts.splice(at, 0, path);
      }
      const touched = new Map(changes.flatMap(({ step, path }) =>
        [path, parent[path]].map(outer => [`${node[step]} ${outer}`, { owner: node[step], path: outer }])));
      for (const [key, { owner, path }] of touched) {
        const parts = present.get(key)?.slice(0, PreviewPartsMax + 1);
        const text = path >= 0 && parts?.length ? searchForm(this.previewAt(owner, path, event, parts) ?? '') : '';
        if (text && text !== latest.get(key)) previews.push({ event, path, text });
        latest.set(key, text);
      }
    }
    return previews;
  }

  /**
   * Finds the paths whose name, value or preview has ever matched a search, and the events that have changed them.
   * @param {string} wanted
   * @param {boolean[]} isHit For each text, whether it matches.
   */
  search(wanted, isHit) {
    const hitTexts = new Set(this.texts.filter((_, text) => isHit[text]));
    const { name, parent } = this.columns;
    // A name of several parts, such as _view.Number, finds the outermost paths whose long names contain it.
    const isLong = /.[.[]/.test(wanted);
    const hasName = name.map((_, path) => isLong && searchForm(this.longNameOf(path)).includes(wanted));
    const named = [...name.keys()].filter(path => isHit[name[path]] || (hasName[path] && !hasName[parent[path]]));
    const inside = new Set(named.flatMap(path => this.treeOf(path).filter(inner => inner === path || !this.columns.isTime[inner])));
    const paths = new Set(named);
    /** @type {Set<number>} */
    const events = new Set();
    for (const [event, changes] of this.byEvent) {
      for (const { path, after } of changes) {
        const hasValue = after !== null && hitTexts.has(after);
        if (hasValue) paths.add(path);
        if (hasValue || inside.has(path)) events.add(event);
      }
    }
    // A single name or value is the more exact find, so the previews that merely contain it don't count.
    if (paths.size || !wanted) return { paths, events };
    this.previews ??= this.listPreviews();
    const found = this.previews.filter(({ text }) => text.includes(wanted));
    return { paths: new Set(found.map(({ path }) => path)), events: new Set(found.map(({ event }) => event)) };
  }
}
