// The comparison of two runs, side by side from their first difference.

const Compared = { reach: 60, before: 4, rows: 400, same: 8 };
// Steps have other numbers in a shorter plan, and the row of a message already shows that it was lost.
const Uncompared = ['deviates', 'lost'];

// Returns the events to compare, each with a text that contains everything except its time.
function linesOf(run) {
  const events = [];
  for (let i = 0; i < run.count; i++)
    if (!run.repeated[i] && !Uncompared.includes(run.kindOf(i))) events.push(i);
  const line = i => [run.nodeOf(i), run.kindOf(i), run.peerOf(i), run.textOf(i), ...(run.changes.get(i) || []).map(changeText)].join(' ');
  return { run, events, text: events.map(line) };
}

// Pairs the equal events of both runs. If only one run has an event, its partner is undefined.
function align(left, right) {
  let same = 0;
  while (same < left.text.length && left.text[same] === right.text[same]) same++;
  const pairs = [];
  let [i, j] = [Math.max(0, same - Compared.before), Math.max(0, same - Compared.before)];
  while (pairs.length < Compared.rows && (i < left.text.length || j < right.text.length)) {
    const [skippedLeft, skippedRight] = nextMatch(left.text, right.text, i, j);
    for (let n = 0; n < skippedLeft; n++) pairs.push([left.events[i++], undefined]);
    for (let n = 0; n < skippedRight; n++) pairs.push([undefined, right.events[j++]]);
    if (i < left.text.length && left.text[i] === right.text[j]) pairs.push([left.events[i++], right.events[j++]]);
  }
  return { same, pairs };
}

// Returns how many events to skip on each side until the next equal pair, as few as possible.
function nextMatch(left, right, i, j) {
  for (let distance = 0; distance <= Compared.reach; distance++)
    for (let onLeft = 0; onLeft <= distance; onLeft++)
      if (i + onLeft < left.length && left[i + onLeft] === right[j + distance - onLeft]) return [onLeft, distance - onLeft];
  return [Math.min(Compared.reach, left.length - i), Math.min(Compared.reach, right.length - j)];
}

class Comparison {
  constructor(run, select) {
    this.run = run;
    this.select = select;
    this.dialog = element('dialog', { class: 'comparison', 'aria-label': 'Two runs compared' });
  }

  show(other, title) {
    const current = linesOf(this.run);
    const { same, pairs } = align(current, linesOf(other));
    const rows = element('tbody');
    let equal = [];
    const flush = isEnd => {
      const isLong = equal.length > Compared.same;
      const shown = isLong ? [...equal.slice(0, 2), null, ...(isEnd ? [] : equal.slice(-2))] : equal;
      for (const pair of shown) rows.append(pair ? this.row(other, pair) : element('tr', {}, element('td', { colspan: 2, class: 'fold' }, `${equal.length - (shown.length - 1)} more equal events`)));
      equal = [];
    };
    for (const pair of pairs) {
      if (pair[0] !== undefined && pair[1] !== undefined) equal.push(pair);
      else {
        flush(false);
        rows.append(this.row(other, pair));
      }
    }
    flush(true);
    const isEqual = pairs.every(([left, right]) => left !== undefined && right !== undefined);
    this.dialog.replaceChildren(
      element('header', {}, element('h2', {}, isEqual ? 'Both runs are the same.' : `The runs are the same up to event ${same > 0 ? this.run.idOf(current.events[same - 1]) : 0}:`),
        element('button', { click: () => this.dialog.close() }, 'Close')),
      element('table', {}, element('thead', {}, element('tr', {}, element('th', {}, 'This run'), element('th', {}, title))), rows));
    this.dialog.showModal();
  }

  row(other, [left, right]) {
    const goTo = () => {
      this.dialog.close();
      this.select(left, true);
    };
    const cell = (run, i, number, sign) => i === undefined ? element('td') : element('td', { class: sign ? 'differs' : undefined },
      element('small', {}, sign, number, ` ${timeText(run.seconds[i])} `), element('b', {}, run.nodeOf(i)), ' ', ...describe(run, i));
    return element('tr', {},
      cell(this.run, left, element('button', { click: goTo }, String(this.run.idOf(left))), right === undefined ? '− ' : ''),
      cell(other, right, String(other.idOf(right)), left === undefined ? '+ ' : ''));
  }
}
