// The failure at the top of the page, and the story beside the events.
/* exported headElement, storyElement, followStory */
/* global element, hintLink, placeElement, styled, timeText */

/**
 * The header has room for two lines of the reason, the rule, the test, and one line of facts. The details of the failure have the rest.
 * @param {ShownPage} page
 */
function headElement(page) {
  const { run } = page;
  /** @type {(text: string, event: number) => HTMLElement} */
  const link = (text, event) => element('button', { click: () => page.select(event, true) }, text);
  /** @type {(event: number) => string} */
  const numberOf = event => `event ${run.idOf(event)} of ${run.idOf(run.count - 1)}`;
  const relation = run.isBreakingCited ? 'broken by' : 'noticed after';
  // The run ends when a check notices the failure, which may be much later.
  const wrong = run.seconds[run.violation] < run.end ? `, went wrong at ${timeText(run.seconds[run.violation])} s` : '';
  return element('header', {},
    element('h1', { title: run.reason }, run.reason || 'Nothing failed.'),
    // After a wrong state, the rule is about what has followed it.
    run.after ? element('div', { class: 'after', title: run.after }, run.after) : ruleElement(run),
    testElement(run),
    run.missing ? element('div', { class: 'notice' }, run.missing) : null,
    element('p', {},
      element('span', { class: 'title', title: run.title }, run.title),
      element('span', {}, ` · ${run.hasFailed ? `failed (${run.verdict})` : run.verdict} at ${timeText(run.end)} s${wrong} · `,
        run.isStall ? link(`start at ${numberOf(run.opening)}`, run.opening)
          : run.isBrokenByEvent ? link(`${relation} ${numberOf(run.breaking)}, at ${run.nodeOf(run.breaking)}`, run.breaking)
            : `${run.count} events`,
        run.see ? element('span', {}, ' · read ', hintLink(run.see, run.hint)) : null)));
}

/** @param {ShownRun} run */
function ruleElement(run) {
  return run.rule ? element('div', { class: 'rule' }, 'The rule ', ...styled(run.rule)) : null;
}

/** @param {ShownRun} run */
function testElement({ during, test }) {
  if (!during && !test.file) return null;
  return element('div', { class: 'test' }, during ? `During: ${during} ` : 'Test: ', test.file ? placeElement(test) : null);
}

/** @param {ShownPage} page */
function storyElement(page) {
  const sentences = page.run.story.map(([event, seconds, text]) => element('li', {},
    element('button', { click: () => page.select(event, true), title: text },
      element('small', {}, `${(Math.round(seconds * 1000) / 1000).toFixed(3)} `), text)));
  return element('ol', { class: 'story', 'aria-label': 'What happened', tabindex: 0 }, ...sentences);
}

/**
 * Scrolls the story to the sentences just before the selected event, unless the reader is using it.
 * @param {ShownPage} page
 * @param {HTMLElement} story
 */
function followStory({ run, selected }, story) {
  const last = story.children[run.story.filter(([event]) => event <= selected).length - 1];
  if (last instanceof HTMLElement && !story.contains(document.activeElement))
    story.scrollTop = last.offsetTop + last.offsetHeight - story.clientHeight + 4;
}
