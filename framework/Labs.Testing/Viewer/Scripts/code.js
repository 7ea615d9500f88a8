// The lines of the submission's code that an event comes from.
/* exported candidateElements, codeElements, placeElement */
/* global element */

/**
 * @typedef {object} CodeLine
 * @property {string} file The path to show.
 * @property {number} line
 * @property {string} path The path to open; empty if the file is on another machine.
 * @property {number} first The number of the first line of the text.
 * @property {string[]} text The lines around it; none if the file is on another machine.
 */

/** @typedef {Pick<CodeLine, 'file' | 'line' | 'path'>} CodeLink */

/**
 * Returns a title for each line of an event, and quotes the most important one. A change of state has no line, so it gets the line of what
 * its node did next.
 * @param {ShownRun} run
 * @param {number} event
 * @param {number} selected If this is another event, the titles say which event they are about.
 */
function codeElements(run, event, selected) {
  const next = nextWithLine(run, event);
  const isOwn = run.source[event] > 0 || run.isResponse(event) || next === undefined;
  const lines = linesOfEvent(run, isOwn ? event : next).map(one => isOwn ? one : { ...one, title: `Then ${one.title.toLowerCase()}` });
  // The line of a clue may belong to another event, such as the wait in a loop.
  const clue = run.isStall ? run.evidence.find(one => one.event === event) : undefined;
  const blamed = run.code[(clue?.source ?? 0) - 1];
  if (blamed && !lines.some(({ line, caller }) => line === blamed || caller === blamed))
    lines.unshift({ title: 'Clue seen at', line: blamed, caller: undefined });
  // A clue without a line is about something that did not happen, so the code of its event would mislead.
  const quoted = clue ? blamed : lines[0]?.line;
  const owner = event === selected ? '' : `Event ${run.idOf(event)}: `;
  return lines.flatMap(({ title, line, caller }) => {
    const head = document.createElement('h2');
    head.append(`${owner}${title} `, placeElement(line), ...caller ? [', called from ', placeElement(caller)] : []);
    return quoted && (quoted === line || quoted === caller) ? [head, excerptElement(quoted)] : [head];
  });
}

/**
 * Finds the next effect of an event that has a line, on the same node and at the same instant. What follows the end of an operation, or the
 * start of another, is the scenario's doing, and says nothing about the event.
 * @param {ShownRun} run
 * @param {number} event
 */
function nextWithLine(run, event) {
  if (['return', 'returned'].includes(run.kindOf(event))) return undefined;
  for (const i of run.effectsOf(event, Math.min(run.count - 1, event + 20))) {
    if (run.node[i] !== run.node[event] || run.seconds[i] !== run.seconds[event]) continue;
    if (['invoke', 'called'].includes(run.kindOf(i))) break;
    if (run.source[i] && run.lookOf(i).mark !== 'dash') return i;
  }
  return undefined;
}

/**
 * Returns the lines of an event. An arrival has the line that sent the message, and the end of a call also the line that began it.
 * @param {ShownRun} run
 * @param {number} event
 * @returns {{ title: string, line: CodeLine, caller: CodeLine | undefined }[]}
 */
function linesOfEvent(run, event) {
  const endsCall = run.isResponse(event) && run.node[event] === run.node[run.callOf[event]];
  return [event, run.origin[event], endsCall ? run.callOf[event] : -1].filter(at => run.source[at] > 0).map(at => ({
    title: run.lookOf(at).code, line: run.code[run.source[at] - 1], caller: run.code[run.caller[at] - 1],
  }));
}

/**
 * Returns the file and number of a line, as a link to the editor if the file is on this machine.
 * @param {CodeLink} code
 */
function placeElement(code) {
  const place = document.createElement('a');
  place.className = 'place';
  place.textContent = `${code.file}:${code.line}`;
  if (!code.path) return place;
  const path = code.path.replace(/^\//, '').split('/').map(encodeURIComponent).join('/').replace(/^(\w)%3A/, '$1:');
  place.href = `vscode://file/${path}:${code.line}`;
  place.title = 'Open in Visual Studio Code';
  return place;
}

/**
 * Links to the line that made a change, or to each of the lines that may have.
 * @type {(run: ShownRun, sources: number[]) => HTMLElement[]}
 */
function candidateElements(run, sources) {
  return sources.map((source, at) => element('div', {}, at > 0 ? element('small', {}, 'or ') : null, placeElement(run.code[source - 1])));
}

/**
 * Returns a line with those around it; empty if the picture has no text of the file.
 * @param {CodeLine} code
 */
function excerptElement(code) {
  const excerpt = document.createElement('div');
  excerpt.className = 'excerpt mono';
  const indent = Math.min(...code.text.map(text => text.search(/\S/)).filter(column => column >= 0));
  code.text.forEach((text, at) => {
    const row = excerpt.appendChild(document.createElement(code.first + at === code.line ? 'mark' : 'span'));
    row.appendChild(document.createElement('small')).textContent = String(code.first + at);
    row.append(text.slice(indent));
  });
  return excerpt;
}
