// Every page, in the order of the navigation.
/** @import {Child} from './lib/dom.js' */
/** @import {Permission} from './lib/session.js' */
/** @import {Params} from './lib/types.js' */
/** @import {IconName} from './ui/icons.js' */
import { approvalPage, approvalsPage } from './pages/approvals.js';
import { QUEUES, attentionPage } from './pages/attention.js';
import { auditPage } from './pages/audit.js';
import { bulkJobPage, bulkJobsPage } from './pages/bulk-jobs.js';
import { newBulkJobPage } from './pages/bulk-start.js';
import { clusterPage } from './pages/cluster.js';
import { dueDiligencePage } from './pages/due-diligence.js';
import { exceptionsPage } from './pages/exceptions.js';
import { keysPage } from './pages/keys.js';
import { monthEndPage } from './pages/month-end.js';
import { overviewPage } from './pages/overview.js';
import { paymentsPage } from './pages/payments.js';
import { playPage } from './pages/play.js';
import { playerPage } from './pages/player.js';
import { playersPage } from './pages/players.js';
import { gatewayPage, providerPage, providersPage } from './pages/providers.js';
import { reconciliationPage } from './pages/reconciliation.js';
import { reportsPage } from './pages/reports.js';
import { roundPage } from './pages/round.js';
import { searchPage } from './pages/search.js';
import { setupPage } from './pages/setup.js';
import { personPage, staffPage } from './pages/staff.js';
import { statementPage } from './pages/statement.js';
import { stopsPage } from './pages/stops.js';
import { transactionPage } from './pages/transaction.js';
import { unallocatedPage } from './pages/unallocated.js';

/**
 * @typedef {object} Route
 * @property {string} name
 * @property {(params: Params) => Child} render
 * @property {IconName} [icon] Set on the pages that the navigation lists.
 * @property {string} [group] Starts a group in the navigation.
 * @property {string} [parent] The listed page that this one belongs to.
 * @property {Permission} [needs]
 * @property {string[]} [queues] The navigation shows how many items wait in these.
 */

/** @type {Route[]} */
export const ROUTES = [
  { name: 'overview', render: overviewPage, icon: 'overview' },
  { name: 'players', render: playersPage, icon: 'player', group: 'Support' },
  { name: 'attention', render: attentionPage, icon: 'inbox', queues: QUEUES.map(({ name }) => name) },
  { name: 'approvals', render: approvalsPage, icon: 'check', queues: ['approvals'] },
  { name: 'bulk-jobs', render: bulkJobsPage, icon: 'layers' },
  { name: 'due-diligence', render: dueDiligencePage, icon: 'search' },
  { name: 'payments', render: paymentsPage, icon: 'payment', group: 'Finance' },
  { name: 'reports', render: reportsPage, icon: 'report' },
  { name: 'reconciliation', render: reconciliationPage, icon: 'reconcile' },
  { name: 'month-end', render: monthEndPage, icon: 'calendar' },
  { name: 'providers', render: providersPage, icon: 'plug', group: 'Operations' },
  { name: 'stops', render: stopsPage, icon: 'stop' },
  { name: 'setup', render: setupPage, icon: 'settings' },
  { name: 'cluster', render: clusterPage, icon: 'cluster' },
  { name: 'staff', render: staffPage, icon: 'staff', needs: 'audit' },
  { name: 'keys', render: keysPage, icon: 'key', needs: 'audit' },
  { name: 'audit', render: auditPage, icon: 'audit', needs: 'audit' },
  { name: 'search', render: searchPage },
  { name: 'player', render: playerPage, parent: 'players' },
  { name: 'statement', render: statementPage, parent: 'players' },
  { name: 'round', render: roundPage, parent: 'players' },
  { name: 'transaction', render: transactionPage, parent: 'players' },
  { name: 'unallocated', render: unallocatedPage, parent: 'attention' },
  { name: 'play', render: playPage, parent: 'attention' },
  { name: 'exceptions', render: exceptionsPage, parent: 'attention' },
  { name: 'approval', render: approvalPage, parent: 'approvals' },
  { name: 'bulk-job', render: bulkJobPage, parent: 'bulk-jobs' },
  { name: 'new-bulk-job', render: newBulkJobPage, parent: 'bulk-jobs' },
  { name: 'person', render: personPage, parent: 'staff', needs: 'audit' },
  { name: 'provider', render: providerPage, parent: 'providers' },
  { name: 'gateway', render: gatewayPage, parent: 'providers' },
];
