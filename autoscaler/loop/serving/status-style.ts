/** The style sheet of the status page. */
export const statusStyle = `
  :root {
    color-scheme: light dark;
    --paper: #fff;
    --card: #f6f8fa;
    --ink: #1f2328;
    --faint: #59636e;
    --grid: #d1d9e0;
    --good: #1a7f37;
    --bad: #b42318;
    --move: #9a6700;
  }
  @media (prefers-color-scheme: dark) {
    :root {
      --paper: #0d1117;
      --card: #161b22;
      --ink: #e6edf3;
      --faint: #9198a1;
      --grid: #30363d;
      --good: #56d364;
      --bad: #ff8b80;
      --move: #d29922;
    }
  }
  * {
    box-sizing: border-box;
  }
  body {
    margin: 0 auto;
    max-width: 64rem;
    padding: 1.5rem;
    background: var(--paper);
    color: var(--ink);
    font: 15px/1.45 system-ui, sans-serif;
  }
  h1 {
    font-size: 1.3rem;
    margin: 0 0 .25rem;
  }
  h2 {
    font-size: 1rem;
    margin: 1.75rem 0 .5rem;
  }
  p {
    margin: .25rem 0;
  }
  .faint {
    color: var(--faint);
  }
  .verdict {
    border-left: 4px solid var(--faint);
    background: var(--card);
    padding: .6rem .9rem;
    margin: .9rem 0;
  }
  .verdict.scale-out, .verdict.replace {
    border-color: var(--bad);
  }
  .verdict.scale-in {
    border-color: var(--good);
  }
  .verdict.blocked {
    border-color: var(--bad);
  }
  .zones {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(13rem, 1fr));
    gap: .75rem;
  }
  .zone {
    background: var(--card);
    border: 1px solid var(--grid);
    border-radius: 6px;
    padding: .6rem .75rem;
  }
  .zone h3 {
    margin: 0;
    font-size: .95rem;
  }
  .zone ul {
    list-style: none;
    display: flex;
    flex-wrap: wrap;
    gap: .3rem;
    margin: .5rem 0 0;
    padding: 0;
  }
  .node {
    border: 1px solid var(--grid);
    border-radius: 4px;
    padding: .05rem .4rem;
    font-size: .82rem;
  }
  .node.ready {
    border-color: var(--good);
  }
  .node.down, .node.unknown {
    border-color: var(--bad);
    color: var(--bad);
  }
  .node.draining, .node.coming {
    border-style: dashed;
    border-color: var(--move);
    color: var(--move);
  }
  table {
    border-collapse: collapse;
    width: 100%;
    font-size: .88rem;
  }
  th, td {
    text-align: left;
    vertical-align: top;
    padding: .3rem .6rem .3rem 0;
    border-bottom: 1px solid var(--grid);
  }
  th {
    color: var(--faint);
    font-weight: 500;
  }
  td.open {
    color: var(--good);
  }
  td.closed {
    color: var(--bad);
  }
  td.kind, td time {
    white-space: nowrap;
  }
  .table {
    overflow-x: auto;
  }
  svg {
    width: 100%;
    height: auto;
  }`;
