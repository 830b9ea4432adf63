// Outline icons on a 20 by 20 grid.

const CIRCLE = 'M10 2.5a7.5 7.5 0 1 0 0 15 7.5 7.5 0 0 0 0-15';

const PATHS = {
  alert: `${CIRCLE}M10 6.5v4M10 13.5h.01`,
  audit: 'M10 2.5 4 5v5c0 3.5 2.5 6 6 7.5 3.5-1.5 6-4 6-7.5V5zM7.5 10l2 2 3-4',
  calendar: 'M3 4.5h14V17H3zM3 8.5h14M7 2.5v4M13 2.5v4',
  check: `${CIRCLE}M7 10l2 2.5 4-5`,
  cluster: 'M3 3.5h14v5H3zM3 11.5h14v5H3zM6 6h.01M6 14h.01',
  copy: 'M7 7h10v10H7zM4 13H3V3h10v1',
  down: 'M6 8l4 4 4-4',
  download: 'M10 3v10M6 9l4 4 4-4M4 17h12',
  filter: 'M3 5h14M6 10h8M8.5 15h3',
  inbox: 'M3 11l2-7h10l2 7v5H3zM3 11h4l1 2h4l1-2h4',
  key: 'M6.5 10a3.5 3.5 0 1 0 0 7 3.5 3.5 0 0 0 0-7M9 11l7.5-7.5M14 6l2.5 2.5',
  layers: 'M10 3 2.5 7l7.5 4 7.5-4zM2.5 10.5l7.5 4 7.5-4M2.5 14l7.5 4 7.5-4',
  overview: 'M3 3h5.5v7H3zM11.5 3H17v4h-5.5zM11.5 10H17v7h-5.5zM3 13h5.5v4H3z',
  payment: 'M2.5 4.5h15v11h-15zM2.5 8.5h15M5.5 12.5h3',
  player: 'M10 3a3 3 0 1 0 0 6 3 3 0 0 0 0-6M4 17c0-7 12-7 12 0',
  plug: 'M7 2.5V6M13 2.5V6M5 6h10v3a5 5 0 0 1-10 0zM10 14v3.5',
  reconcile: 'M3 6.5h13M13 3.5l3 3-3 3M17 13.5H4M7 10.5l-3 3 3 3',
  report: 'M3 3v14h14M7.5 13v-3M11.5 13V5M15.5 13V8',
  search: 'M9 3.5a5.5 5.5 0 1 0 0 11 5.5 5.5 0 0 0 0-11M13 13l4 4',
  settings: 'M3 6h7M13 6h4M13 3.5v5M3 14h4M10 14h7M7 11.5v5',
  signOut: 'M8 3H4v14h4M8 10h9M14 7l3 3-3 3',
  staff: 'M7.5 4a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5M2.5 16c0-6 10-6 10 0M13 4.5c3 .5 3 4 0 4.5M15 12c1.5.7 2.5 2 2.5 4',
  stop: 'M7 2.5h6L17.5 7v6L13 17.5H7L2.5 13V7zM7 10h6',
  upload: 'M10 13V3M6 7l4-4 4 4M4 17h12',
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export function icon(name) {
  const [svg, path] = ['svg', 'path'].map((tag) =>
    document.createElementNS('http://www.w3.org/2000/svg', tag));
  path.setAttribute('d', PATHS[name]);
  svg.setAttribute('viewBox', '0 0 20 20');
  svg.setAttribute('aria-hidden', 'true');
  svg.append(path);
  return svg;
}
