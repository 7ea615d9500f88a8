// The right side of the page: the parts that explain the selected event.
/* exported detailElements, tablePart */
/* global changesPart, codeElements, describe, element, evidencePart, logsPart, placeElement, statePart, statesPart, styled, timeText */

const StepsMax = 16;
const EffectsMax = 8;
const DetailLines = { first: 4, last: 6 };

/** @param {ShownPage} page */
function detailElements(page) {
  const { run, selected } = page;
  const isStart = selected === run.violation;
  const isClue = run.isStall && run.evidence.some(row => row.event === selected);
  // A timeout is caused only by the clock, so its evidence replaces its causes.
  const isTimeout = isStart && run.isStall;
  // A stack trace names the line of code to look at first.
  const isTrace = isStart && run.thrown >= 0;
  const details = detailsPart(run.details);
  // Other details define the names that the reason uses, such as T1, so at the failure they come first.
  const isReason = isStart && !isTrace;
  const code = codeElements(run, isTrace ? run.thrown : isStart && run.isBrokenByEvent ? run.breaking : selected, selected);
  /** @type {(isShown: boolean, part: (page: ShownPage) => HTMLElement[]) => HTMLElement[]} */
  const when = (isShown, part) => isShown ? part(page) : [];
  return [
    changesPart(page), isReason ? details : [], evidencePart(page),
    eventPart(page), when(isStart, failurePart), isTrace ? [...code, ...details] : [],
    when(isStart, operationsPart), isTrace ? [] : code, logsPart(page),
    when(isStart, () => linksPart(page, 'Silent links: the last message of each', run.silent)),
    when(isStart || isClue, statesPart), when(isClue && !isStart, operationsPart), when(!isTimeout, causesPart), when(!isStart, statePart),
    effectsPart(page), isStart ? [] : details, isStart ? textPart('The submission printed', run.console) : [],
    textPart('To repeat this run', run.replays.length ? [...run.replays, `trace ${run.hash}`].join('\n') : ''),
  ].flat();
}

/** @type {(title: string, text: string) => HTMLElement[]} */
const textPart = (title, text) => text ? [element('h2', {}, title), element('p', { class: 'text mono', tabindex: 0 }, text)] : [];

/**
 * Folds the middle of long details, because a stack trace begins with what matters most, and a check's reasoning ends with it.
 * @param {string} details
 */
function detailsPart(details) {
  if (!details) return [];
  const lines = details.trimEnd().split('\n');
  const middle = lines.slice(DetailLines.first, -DetailLines.last);
  const parts = middle.length < 3 ? [details] : [
    lines.slice(0, DetailLines.first).join('\n'),
    element('details', {}, element('summary', { class: 'link' }, `${middle.length} more lines`), middle.join('\n')),
    lines.slice(-DetailLines.last).join('\n'),
  ];
  return [element('h2', {}, 'Details of the failure'), element('div', { class: 'text mono' }, ...parts)];
}

/** @type {(title: string, heads: string[], rows: HTMLElement[], kind?: string) => HTMLElement[]} */
const tablePart = (title, heads, rows, kind) => rows.length ? [element('h2', {}, title), element('table', { class: kind },
  element('thead', {}, element('tr', {}, ...heads.map(text => element(text ? 'th' : 'td', {}, text)))), element('tbody', {}, ...rows))] : [];

/** @type {(title: string, items: HTMLElement[]) => HTMLElement[]} */
const chainPart = (title, items) => items.length ? [element('h2', {}, title), element('ol', { class: 'chain' }, ...items)] : [];

/** @type {(page: ShownPage, title: string, events: number[]) => HTMLElement[]} */
const linksPart = (page, title, events) => chainPart(title, events.map(event => eventLink(page, event)));

/**
 * @param {ShownPage} page
 * @param {number} event
 */
function eventLink(page, event, isAside = false) {
  const { run } = page;
  const code = isAside ? undefined : run.code[run.source[event] - 1];
  return element('li', { class: isAside && 'aside' }, element('button', { click: () => page.select(event) },
    element('small', {}, `${run.idOf(event)} `), element('b', {}, run.nodeOf(event)), ' ', ...describe(run, event)), code && placeElement(code));
}

/** @param {ShownPage} page */
function eventPart({ run, selected }) {
  const parts = [element('h2', {}, `Event ${run.idOf(selected)} · ${timeText(run.seconds[selected])} s · ${run.nodeOf(selected)}`)];
  // The header already has the text of a failure, unless it is too long.
  const title = document.querySelector('h1');
  if (selected !== run.violation || run.stretches.has(run.node[selected]) || !title || title.scrollHeight > title.clientHeight + 2)
    parts.push(element('p', { class: 'text', tabindex: 0 }, ...describe(run, selected)));
  if (run.isResponse(selected))
    parts.push(element('p', { class: 'text', tabindex: 0 },
      element('span', { class: 'kind' }, 'request '), run.textOf(run.callOf[selected])));
  return parts;
}

/** @param {ShownPage} page */
function failurePart(page) {
  const { after, rule, without } = page.run;
  const compare = element('button', { class: 'link', click: () => page.compareWithPassing() }, 'compare the two runs');
  return [
    ...after ? [element('p', {}, element('b', {}, after))] : [],
    ...after && rule ? [element('p', {}, 'That broke the rule ', ...styled(rule))] : [],
    ...without ? [element('p', {}, 'It passes without this: ', element('b', {}, without), ' · ', compare)] : [],
  ];
}

/** @param {ShownPage} page */
function operationsPart(page) {
  return page.run.accused.flatMap(({ title, steps }) => {
    const left = steps.length - StepsMax;
    const shown = steps.filter((_, at) => at < StepsMax / 2 || at >= StepsMax / 2 + left).map(event => eventLink(page, event));
    if (left > 0) shown.splice(StepsMax / 2, 0, element('li', { class: 'aside' }, `${left} more steps`));
    return chainPart(title, shown);
  });
}

/** @param {ShownPage} page */
function causesPart(page) {
  const { causes, points } = page.past(StepsMax - 1);
  const events = [...causes, ...points].sort((one, other) => other - one);
  const title = `Why: the causes${points.length ? ', and indented the turning points of their nodes' : ''}, latest first`;
  return chainPart(title, events.map(event => eventLink(page, event, points.includes(event))));
}

/** @param {ShownPage} page */
function effectsPart(page) {
  const { run, selected } = page;
  const next = [];
  for (let i = selected + 1; i < run.count && next.length < EffectsMax; i++) if (run.causeOf[i] === selected && !run.hidden[i]) next.push(i);
  return linksPart(page, 'Effects', next);
}
