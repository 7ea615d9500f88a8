// The right side of the page: which parts explain the selected event, and in which order. The clues of a stall come first.
/* exported showDetails */

/**
 * @typedef {object} RunWithClues
 * @property {{ text: string, event: number }[]} clues The strongest one first; none unless the run stalled.
 * @property {number} violation The event of the failure.
 * @property {number} breaking The event of a server or client that caused the failure.
 * @property {boolean} isBrokenByEvent
 * @property {boolean} isLate
 * @property {string} topic What the failure is about.
 * @property {string} details
 * @property {string} console
 * @property {(event: number) => string} kindOf
 *
 * @typedef {'showEvent' | 'showOperations' | 'showLogs' | 'showSilentLinks' | 'showTraffic' | 'showStates' | 'showCauses'
 *   | 'showState' | 'showEffects' | 'showReplays'} Part
 *
 * @typedef {object} Side
 * @property {RunWithClues} run
 * @property {number} selected
 * @property {HTMLElement} side
 * @property {(event: number, isCentered: boolean) => void} select
 * @property {(title: string, ...content: Node[]) => void} show
 * @property {(title: string, text: string) => void} showText
 * @property {(event: number) => void} showCode
 */

/** @param {Side & Record<Part, () => void>} page */
function showDetails(page) {
  const { run, selected } = page;
  const isStart = selected === run.violation;
  const isClue = run.clues.some(clue => clue.event === selected);
  // A timeout is caused only by the clock, so its clues replace its causes.
  const isTimeout = isStart && run.clues.length > 0;
  page.side.replaceChildren();
  page.side.scrollTop = 0;
  if (isClue || isTimeout) showClues(page);
  page.showEvent();
  // A stack trace names the line of code to look at first.
  const isTrace = isStart && /^\s*at /m.test(run.details);
  page.showCode(isTrace ? thrownBefore(run, selected) : isStart && run.isBrokenByEvent ? run.breaking : selected);
  if (isTrace) page.showText('Details of the failure', run.details);
  if (isStart) page.showOperations();
  page.showLogs();
  if (isStart && run.isLate) page.showSilentLinks();
  if (isStart && (run.topic === 'Calls' || run.topic === 'Bytes')) page.showTraffic();
  if (isStart || isClue) page.showStates();
  if (isClue) page.showOperations();
  if (!isTimeout) page.showCauses();
  if (!isStart) page.showState();
  page.showEffects();
  if (!isTrace) page.showText('Details of the failure', run.details);
  if (isStart) page.showText('The submission printed', run.console);
  page.showReplays();
}

/**
 * Returns the event in which a failure's exception was first thrown; the failure itself if there is none. Each await throws it again.
 * @param {RunWithClues} run
 * @param {number} failure
 */
function thrownBefore(run, failure) {
  let first = failure;
  while (first > 0 && run.kindOf(first - 1) === 'throw') first--;
  return first;
}

/** @param {Side} page */
function showClues(page) {
  const list = document.createElement('ol');
  list.className = 'clues';
  for (const clue of page.run.clues) {
    const item = list.appendChild(document.createElement('li'));
    item.setAttribute('aria-current', String(clue.event === page.selected));
    const button = item.appendChild(document.createElement('button'));
    button.textContent = clue.text;
    button.addEventListener('click', () => page.select(clue.event, true));
  }
  page.show('Why it is stuck: the strongest clue first', list);
}
