// The frame of the console: opens the page in the address, and keeps it up to date.

import {Refusal} from './api.js';
import {cluster, findings, isStandby, refreshCluster} from './cluster.js';
import {findOperator, operator} from './dialogs.js';
import {setClass, setText} from './dom.js';
import {showSections} from './navigation.js';
import {openPage} from './router.js';
import {name} from './text.js';

// These register their pages.
import './channel.js';
import './clients.js';
import './consumers.js';
import './lists.js';
import './mqtt.js';
import './nodes.js';
import './overview.js';
import './streams.js';

const PAUSE_MILLIS = 2_000;
const NOT_FOUND = 404;

const byId = id => document.getElementById(id);

/** Repeats a task while the console is visible, one run at a time. */
class Poller {
  constructor(task) {
    this.task = task;
  }

  async run() {
    clearTimeout(this.timer);
    this.isDue = true;
    if (this.isRunning) {
      return;
    }
    this.isDue = false;
    this.isRunning = true;
    const began = performance.now();
    try {
      await this.task();
      this.refusal = undefined;
    } catch (refusal) {
      if (!(refusal instanceof Refusal)) {
        throw refusal;
      }
      this.refusal = refusal;
    } finally {
      this.isRunning = false;
      showTrouble();
      if (!this.isStopped && !document.hidden) { // a slow node is asked less often
        const pause = Math.min(Math.max(PAUSE_MILLIS, 5 * (performance.now() - began)), 5 * PAUSE_MILLIS);
        this.timer = setTimeout(() => this.run(), this.isDue ? 0 : pause);
      }
    }
  }

  stop() {
    this.isStopped = true;
    clearTimeout(this.timer);
  }
}

const frame = new Poller(() => Promise.all([operator.isKnown || findOperator(), refreshCluster()]));
let current;

function showTrouble() {
  const refusal = frame.refusal ?? current.poller.refusal;
  byId('trouble').hidden = !refusal;
  if (refusal) {
    const sentence = name(refusal.message).replace(/^./, first => first.toUpperCase()).replace(/[^.?]$/, '$&.');
    setText(byId('trouble'), isStandby() || refusal.status === NOT_FOUND ? sentence : `${sentence} What you see may be old; trying again.`);
  }
}

function showCluster() {
  const {troubles, warnings} = findings();
  const verdict = [...troubles, ...warnings].join(', ');
  setText(byId('cluster'), cluster.id);
  setText(byId('verdict'), verdict || 'all is well');
  setClass(byId('verdict'), `badge ${troubles.length > 0 ? 'stuck' : verdict ? 'behind' : ''}`);
  document.title = `${verdict ? `(${verdict}) ` : ''}${cluster.id} \u00b7 Stanchion`;
  showSections(current.section);
  current.page.onCluster?.();
}

function go() {
  current?.poller.stop();
  current?.page.close?.();
  const {section, page} = openPage();
  current = {section, page, poller: new Poller(() => page.refresh?.())};
  byId('main').replaceChildren(page.element);
  showSections(section);
  page.onCluster?.();
  current.poller.run();
}

function refresh() {
  frame.run();
  current.poller.run();
}

addEventListener('hashchange', () => {
  go();
  scrollTo(0, 0);
  byId('main').focus({preventScroll: true});
});
addEventListener('cluster', showCluster);
addEventListener('changed', refresh);
addEventListener('operator', () => current.poller.run());
document.addEventListener('visibilitychange', refresh);
go();
frame.run();
