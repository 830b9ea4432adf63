// Draws the results of peers.js as a bar chart in SVG: one group for each load, one bar for each system.

/** @typedef {{ title: string, bars: { system: string, rate: number, p99Ms: number }[] }} Group */

const WIDTH = 760;
const BAR_LEFT = 110;
const BAR_MAX = 470;
const ROW = 26;
const GROUP_GAP = 14;

/** @type {(value: number) => string} */
const whole = (value) => Math.round(value).toLocaleString('en-US');

/** All groups share one scale. @type {(title: string, groups: Group[]) => string} */
export function drawChart(title, groups) {
  const highest = Math.max(...groups.flatMap(({ bars }) => bars.map(({ rate }) => rate)));
  const shapes = [`<text x="16" y="${ROW}" font-size="16" font-weight="bold">${title}</text>`];
  let y = ROW;
  for (const group of groups) {
    y += ROW + GROUP_GAP;
    shapes.push(`<text x="16" y="${y}" font-weight="bold">${group.title}</text>`);
    for (const { system, rate, p99Ms } of group.bars) {
      const width = Math.round(BAR_MAX * rate / highest);
      y += ROW;
      shapes.push(
        `<text x="16" y="${y}">${system}</text>`,
        `<rect x="${BAR_LEFT}" y="${y - 15}" width="${width}" height="20" fill="${system === 'Florin' ? '#1d4ed8' : '#9ca3af'}"/>`,
        `<text x="${BAR_LEFT + width + 8}" y="${y}">${whole(rate)} (p99 ${whole(p99Ms)} ms)</text>`,
      );
    }
  }
  const height = y + ROW;
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="14">
  <title>${title}</title>
  <rect width="${WIDTH}" height="${height}" fill="#fff"/>
  ${shapes.join('\n  ')}
</svg>
`;
}
