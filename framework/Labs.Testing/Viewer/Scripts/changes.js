// The part of the details with the changes of the value that the reader has clicked.
/* exported changesPart */
/* global candidateElements, describe, element, listAt */

const ListedStepsMax = 40;
const ChangesOfStepMax = 5;

/** @param {ShownPage} page */
function changesPart(page) {
  const { tree } = page;
  if (!tree?.picked) return [];
  const { history, picked: { node, path } } = tree;
  /** @type {Map<number, FieldChange[]>} */
  const bySteps = new Map();
  for (const change of history.changesOf(node, path)) listAt(bySteps, change.step).push(change);
  const steps = [...bySteps.values()].reverse();
  // The list begins a little after the selected event, and moves with it.
  const current = steps.filter(([{ step }]) => history.eventOf[step] > page.selected).length;
  const first = Math.max(0, Math.min(current - 3, steps.length - ListedStepsMax));
  const items = steps.slice(first, first + ListedStepsMax).map(changes => stepElement(page, tree, path, changes));
  items[current - first]?.setAttribute('aria-current', 'true');
  const older = steps.length - first - items.length;
  if (first > 0) items.unshift(element('li', {}, `${first} more after these`));
  if (older > 0) items.push(element('li', {}, `${older} more before these`));
  const close = () => {
    tree.picked = null;
    page.showDetails();
  };
  const title = `Changes of ${history.longNameOf(path)} on ${history.texts[node]}, latest first · `;
  return [element('h2', {}, title, element('button', { class: 'link', click: close }, 'close')), element('ol', { class: 'steps' }, ...items)];
}

/**
 * Shows the changes of one step, with its event and the lines that made them.
 * @type {(page: ShownPage, tree: FieldTree, path: number, changes: FieldChange[]) => HTMLElement}
 */
function stepElement(page, tree, path, changes) {
  const { run } = page;
  const { history } = tree;
  const { earlier, method, node } = history.columns;
  const [{ step }] = changes;
  const event = history.eventOf[step];
  const levels = history.ancestryOf(path).length;
  const lines = changes.slice(0, ChangesOfStepMax).map(({ path: inner, before, after }) =>
    element('code', {}, `${history.longNameOf(inner, levels)} ${before ?? 'absent'} → ${after ?? 'absent'}`.trim()));
  if (changes.length > ChangesOfStepMax) lines.push(element('code', {}, `and ${changes.length - ChangesOfStepMax} more`));
  const isOfEvent = earlier[step] < 0;
  const seconds = run.seconds[event] - Math.max(0, earlier[step]) / 1000;
  const when = `${seconds.toFixed(3)} s, ${isOfEvent ? '' : 'before '}event ${run.idOf(event)}`;
  const name = history.texts[method[step]];
  // A change of state has no text, so the message before it is the occasion.
  const cause = run.causeOf[event];
  const input = !run.textOf(event) && run.seconds[cause] === run.seconds[event] && run.node[cause] === run.node[event] ? cause : event;
  const isNamedByEvent = isOfEvent && run.textOf(input).startsWith(name);
  const call = name && !isNamedByEvent ? `, after ${name}` : '';
  const occasion =
    element('span', { class: 'occasion' }, element('small', {}, `${when}${call} `), ...isOfEvent ? describe(run, input) : []);
  const go = () => {
    page.select(event, true);
    tree.show(node[step]);
  };
  // The changes often have the same lines.
  const lists = new Map(changes.slice(0, ChangesOfStepMax).map(({ sources }) => [sources.join(), sources]));
  const places = [...lists.values()].flatMap(sources => candidateElements(run, sources));
  return element('li', {}, element('button', { id: `step${step}`, click: go }, ...lines, occasion), ...places);
}
