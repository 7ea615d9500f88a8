// The parts of the page that all others are made of, and the types that the scripts share.
/* exported Role, element, refill, describe, descriptionOf, changeText, timeText */
'use strict';

/**
 * @typedef {{ at: string, node: number, text: string, details: string[], event: number, source: number, paths: number[],
 *   candidates: number[], outer: number, depth: number, isNearby: boolean, isLead: boolean }} Evidence
 * @typedef {{ name: string, text: string, role: number }} StateValue
 * @typedef {StateValue & { since: number, before: string }} StatePart
 *
 * @typedef {object} ShownRun The data that RunData.cs writes, with the look-ups of run.js. An event is its place in the columns.
 * @property {string[]} texts
 * @property {string} title
 * @property {string} during What the scenario was doing when the run went wrong; empty if that is unknown.
 * @property {CodeLink} test The line of that story, or else of the scenario. Its file is empty if reports don't name it.
 * @property {string} verdict
 * @property {string} reason
 * @property {string} after A sentence on what went wrong after the reason; empty if the reason is the failure itself.
 * @property {string} rule The id and the sentence of the broken rule, in Markdown; empty if there is none.
 * @property {string} see
 * @property {string[]} hint
 * @property {string} details
 * @property {string} console
 * @property {string} hash
 * @property {string} without
 * @property {string[]} replays
 * @property {[number, number, string][]} story The event, time and text of each sentence.
 * @property {number} count
 * @property {number} end
 * @property {number} opening
 * @property {number} violation
 * @property {number} breaking
 * @property {number} thrown The event that threw the failure's exception; -1 if there is none.
 * @property {boolean} hasFailed
 * @property {boolean} isBrokenByEvent
 * @property {boolean} isBreakingCited Whether the failed check named the breaking event, which is otherwise a guess.
 * @property {string} missing Says which events a long run has lost; otherwise empty.
 * @property {Evidence[]} evidence The rows of the report, in the order of time.
 * @property {boolean} isStall
 * @property {{ title: string, steps: number[] }[]} accused
 * @property {number[]} silent
 * @property {number[]} nodes
 * @property {CodeLine[]} code
 * @property {number[]} source For each event, its line's number in the list of code, from 1; 0 for none.
 * @property {number[]} caller The same for the line that called that line's method.
 * @property {number[]} node
 * @property {number[]} kind
 * @property {number[]} type
 * @property {number[]} delayed
 * @property {number[]} hidden
 * @property {Float64Array} seconds
 * @property {Int32Array} origin For the arrival of a message, the event that sent it.
 * @property {Int32Array} causeOf
 * @property {Int32Array} callOf
 * @property {Map<number, StateValue[]>} changes
 * @property {Map<number, unknown>} stretches
 * @property {(event: number) => number} idOf
 * @property {(event: number) => string} kindOf
 * @property {(event: number) => string} nodeOf
 * @property {(event: number) => string} peerOf
 * @property {(event: number) => string} textOf
 * @property {(event: number) => string} fateOf
 * @property {(event: number) => boolean} isResponse Whether it belongs to a call, but is neither the request nor its arrival.
 * @property {(event: number) => { mark: string, code: string, arrow: string, hasLabel: boolean }} lookOf
 * @property {(event: number, end: number) => number[]} effectsOf
 * @property {(node: number, event: number) => Map<string, StatePart>} stateOf
 * @property {(node: number, event: number) => { up: boolean, role: number }} stretchAt
 * @property {(node: number, event: number) => string} labelOf
 * @property {(event: number) => string} sideOf
 *
 * @typedef {object} ShownPage The part of page.js that the other scripts use.
 * @property {ShownRun} run
 * @property {number} selected
 * @property {(event: number, isCentered?: boolean) => void} select
 * @property {(causesMax: number) => { causes: number[], points: number[] }} past
 * @property {() => void} compareWithPassing
 * @property {FieldTree | null} tree Null if the run has no fields.
 * @property {HTMLElement} side The pane of the details.
 * @property {() => void} fitList
 * @property {() => void} showDetails
 */

// The values of StateRole.
const Role = { plain: 0, follows: 1, stands: 2, leads: 3, epoch: 4, log: 5, commit: 6, cut: 7 };

/**
 * @param {string} name
 * @param {Record<string, string | number | boolean | (() => void) | undefined>} attributes A function handles the event of its name.
 * @param {(Node | string | null | undefined)[]} children
 */
function element(name, attributes = {}, ...children) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') made.addEventListener(key, value);
    else if (value !== undefined && value !== false) made.setAttribute(key, value === true ? '' : String(value));
  }
  // All text becomes text nodes, because a submission can write anything into a run.
  made.append(...children.filter(child => child !== null && child !== undefined));
  return made;
}

/**
 * Replaces the content of a pane, and keeps the focus in it: on the control with the same id, or else on the pane itself.
 * @param {HTMLElement} pane
 * @param {(Node | string)[]} children
 */
function refill(pane, children) {
  const focused = pane.querySelector(':focus');
  pane.replaceChildren(...children);
  if (focused) (document.getElementById(focused.id) ?? pane).focus({ preventScroll: true });
}

/**
 * Describes an event: its kind, the other node, the text, and the changes of state.
 * @param {ShownRun} run
 * @param {number} i
 */
function descriptionOf(run, i) {
  const { arrow, hasLabel } = run.lookOf(i);
  const parts = [{ style: 'kind', text: hasLabel ? run.kindOf(i) : '' }];
  if (arrow && run.peerOf(i)) parts.push({ style: 'peer', text: `${arrow} ${run.peerOf(i)}` });
  if (run.fateOf(i)) parts.push({ style: 'fate', text: `✕ ${run.fateOf(i)}` });
  if (run.delayed[i] && run.callOf[i] >= 0)
    parts.push({ style: 'sent', text: `request sent at ${run.seconds[run.callOf[i]].toFixed(3)} s:` });
  parts.push({ style: 'text', text: run.textOf(i) });
  // Changes come last, so that they never cut a message. The columns and the details show them, too.
  for (const value of run.changes.get(i) ?? []) parts.push({ style: 'change', text: changeText(value) });
  return parts;
}

/** @type {(run: ShownRun, i: number) => (Node | string)[]} */
function describe(run, i) {
  const [kind, ...others] = descriptionOf(run, i).map(({ style, text }) => element('span', { class: style }, text));
  // The kind has a fixed width, which includes its space.
  if (kind.textContent) kind.append(' ');
  return [kind, ...others.flatMap(part => [' ', part]).slice(1)];
}

/** @param {StateValue} value */
function changeText(value) {
  const text = value.role === Role.log && value.text.length > 24 ? `…${value.text.slice(-22)}` : value.text;
  if (value.role >= Role.follows && value.role <= Role.leads) return `${'○◐●'[value.role - 1]} ${text}`;
  if (value.role === Role.cut) return text ? `cut off from ${text}` : 'connected to all';
  return text ? `${value.name} ${text}` : `no ${value.name}`;
}

/** @param {number} seconds */
function timeText(seconds) {
  // The terminal drops the last digit of a tick, and both must show the same time.
  const microseconds = Math.floor(Math.round(seconds * 1e7) / 10);
  return (microseconds / 1e6).toFixed(6);
}
