// The list of sections, and the keyboard.

import {cluster} from './cluster.js';
import {button, h, setText, svg} from './dom.js';
import {link} from './router.js';
import {count} from './text.js';

const withJetStream = id => cluster.hasStreams || cluster.totals[id] > 0;

/** `total` names a field of the cluster's totals. The icons are paths in a square of 16. */
const SECTIONS = [
  {id: 'overview', title: 'Overview', key: 'o', icon: 'M1 8h3l2-5 4 10 2-5h3'},
  {id: 'streams', title: 'Streams', key: 's', total: 'streams', isOn: withJetStream, icon: 'M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3'},
  {id: 'buckets', title: 'Buckets', key: 'b', total: 'buckets', isOn: withJetStream, icon: 'M2 3h12v10H2zM2 8h12M6 3v10'},
  {id: 'objects', title: 'Object stores', key: 'f', total: 'object_stores', isOn: withJetStream, icon: 'M3 2h6l4 4v8H3zM9 2v4h4'},
  {id: 'channels', title: 'Channels', key: 'h', total: 'channels', icon: 'M2 4h12M2 8h12M2 12h8'},
  {id: 'consumers', title: 'Consumers', key: 'c', total: 'consumers', icon: 'M8 2v8M5 7l3 3 3-3M2 10v4h12v-4'},
  {id: 'clients', title: 'Clients', key: 'l', icon: 'M2 3h12v8H2zM5 14h6M8 11v3'},
  {id: 'mqtt', title: 'MQTT', key: 'm', isOn: () => cluster.hasMqtt, icon: 'M3 3a10 10 0 0 1 10 10M3 8a5 5 0 0 1 5 5M3 13h.1'},
  {id: 'nodes', title: 'Nodes and links', key: 'n', icon: 'M2 2h12v5H2zM2 9h12v5H2zM5 4.5h.1M5 11.5h.1'}
].map(section => ({...section, element: h('a', {href: link(section.id)},
    svg('svg', {viewBox: '0 0 16 16', 'aria-hidden': true}, svg('path', {d: section.icon})), section.title, h('small'))}));

const main = document.getElementById('main');

export function showSections(current) {
  for (const {id, total, isOn = () => true, element} of SECTIONS) {
    element.hidden = id !== current && !isOn(total);
    setText(element.lastChild, cluster.totals[total] > 0 ? count(cluster.totals[total]) : '');
    if (id !== current) {
      element.removeAttribute('aria-current');
    } else if (!element.hasAttribute('aria-current')) {
      element.setAttribute('aria-current', 'page');
      element.parentElement.scrollLeft = element.offsetLeft - innerWidth / 3; // on a phone, the sections are one long row
    }
  }
}

function showShortcuts() {
  const keys = [['/', 'Search the list'], ['j k', 'Next and previous row'], ['[ ]', 'Previous and next page'], ['Esc', 'Leave a field or a dialog'],
    ...SECTIONS.filter(section => !section.element.hidden).map(section => [`g ${section.key}`, section.title])];
  const dialog = h('dialog', {'aria-label': 'Keyboard shortcuts', close: () => dialog.remove()}, h('h2', {}, 'Keyboard shortcuts'),
      h('dl', {class: 'shortcuts'}, ...keys.flatMap(([pressed, effect]) =>
        [h('dt', {}, ...pressed.split(' ').map(key => h('kbd', {}, key))), h('dd', {}, effect)])),
      h('p', {class: 'buttons'}, button('Close', () => dialog.close())));
  document.body.append(dialog);
  dialog.showModal();
}

function moveFocus(step) {
  const rows = [...main.querySelectorAll('tbody tr, summary')].filter(row => row.offsetParent);
  const row = rows[Math.max(0, rows.findIndex(each => each.contains(document.activeElement)) + step)];
  const target = row?.matches('tr') && row.querySelector('a, button') || row;
  if (target?.matches('tr')) {
    target.tabIndex = -1;
  }
  target?.focus();
}

const press = key => main.querySelector(`[aria-keyshortcuts="${key}"]`)?.click();
const ACTIONS = new Map([['/', () => main.querySelector('input[type=search]')?.focus()], ['j', () => moveFocus(1)], ['k', () => moveFocus(-1)],
  ['[', press], [']', press], ['?', showShortcuts]]);

let previousKey = '';

function onKey(event) {
  const {key, target} = event;
  const isChord = event.metaKey || event.ctrlKey && !event.altKey; // some layouts need Alt or AltGr for brackets
  if (isChord || document.querySelector('dialog[open]')) {
    return;
  }
  const section = previousKey === 'g' && SECTIONS.find(each => each.key === key && !each.element.hidden);
  const isTyping = target.matches('input, textarea, select');
  const action = isTyping ? key === 'Escape' && (() => main.focus({preventScroll: true})) : section ? () => section.element.click() : ACTIONS.get(key);
  previousKey = isTyping ? '' : key;
  if (action) {
    event.preventDefault();
    action(key);
  }
}

document.getElementById('sections').append(...SECTIONS.map(section => section.element));
document.getElementById('skip').addEventListener('click', () => main.focus());
document.getElementById('keys').addEventListener('click', showShortcuts);
document.addEventListener('keydown', onKey);
