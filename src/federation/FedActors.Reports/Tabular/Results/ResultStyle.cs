namespace FedActors.Reports.Tabular.Results;

/// <summary>
/// The style of tables and figures inside an element with the class <c>results</c>. The page must define the CSS variables
/// <c>--ink</c>, <c>--soft</c>, <c>--rule</c> and <c>--card</c>. Curves use the Okabe-Ito palette and also differ in their dash
/// patterns.
/// </summary>
internal static class ResultStyle
{
    public const string Css = """
        .results { --c0: #0072b2; --c1: #d55e00; --c2: #009e73; --c3: #cc79a7; --c4: #e69f00; --c5: var(--ink); }
        @media screen and (prefers-color-scheme: dark) { .results { --c0: #56b4e9; } }
        .results figure { margin: 22px 0; min-width: 0; }
        .results figcaption { margin: 8px 0; font-size: 14px; overflow-wrap: anywhere; }
        .results .note { margin: 6px 0; font-size: 13px; color: var(--soft); }
        .results .scroll + .scroll { margin-top: 16px; }
        .results table { width: auto; min-width: min(100%, 620px); border-collapse: collapse; font-size: 14px; font-variant-numeric: tabular-nums;
          border-block: 1.5px solid var(--ink); }
        .results th, .results td { padding: 3px 8px; border: 0; color: inherit; text-align: right; white-space: nowrap; }
        .results table:not(.forest) td { padding-left: 20px; }
        .results thead tr { border-bottom: 1px solid var(--ink); }
        .results thead th { font-weight: 600; white-space: normal; vertical-align: bottom; padding-block: 6px; }
        .results th:first-child { min-width: 9em; text-align: left; white-space: normal; overflow-wrap: anywhere; }
        .results tbody th { font-weight: 400; } .results th.level { padding-left: 24px; }
        .results svg { display: block; width: 100%; overflow: visible; }
        .results svg text { fill: var(--ink); font-size: 12.5px; font-variant-numeric: tabular-nums; }
        .results .middle { text-anchor: middle; } .results .end { text-anchor: end; }
        .results .grid { stroke: var(--rule); } .results .axis { stroke: var(--ink); }
        .results .null { stroke: var(--soft); } .results .square .null { stroke-dasharray: 4 4; }
        .results .whisker { stroke: var(--c0); stroke-width: 1.6; } .results .mark { fill: var(--c0); }
        .results .share { stroke: var(--c0); stroke-width: 12; } .results .plot:has(.share) { position: relative; width: 50%; min-width: 110px; }
        .results .open { fill: var(--card); stroke: var(--soft); stroke-width: 1.4; }
        .results .trace { fill: none; stroke: currentColor; stroke-width: 2; vector-effect: non-scaling-stroke; }
        .results .band { fill: currentColor; opacity: .13; }
        .c0 { color: var(--c0); } .c1 { color: var(--c1); stroke-dasharray: 7 2; } .c2 { color: var(--c2); stroke-dasharray: 2 2; }
        .c3 { color: var(--c3); stroke-dasharray: 9 2 2 2; } .c4 { color: var(--c4); } .c5 { color: var(--c5); stroke-dasharray: 4 3; }
        .results .forest { width: 100%; } .results .forest th:first-child { min-width: 12em; }
        .results .forest .plot { position: relative; width: 30%; min-width: 190px; }
        .results .forest td:nth-child(n+4), .results .forest thead th:nth-child(n+4) { width: 1%; }
        .results .forest tfoot { display: table-row-group; } .results .forest tfoot .plot { height: 28px; }
        .results .plot > svg { position: absolute; top: 0; left: 16px; width: calc(100% - 32px); height: 100%; }
        .results .frame { position: relative; padding: 10px 18px 46px 60px; break-inside: avoid; }
        .results .frame > span { position: absolute; inset: 10px auto 46px 0; writing-mode: vertical-rl; rotate: 180deg;
          text-align: center; font-size: 12.5px; }
        .results .wide { height: 300px; } .results .square { height: auto; aspect-ratio: 1; }
        .results .at-risk { padding: 0 18px 6px 60px; font-size: 13px; break-inside: avoid; break-before: avoid; }
        .results .at-risk > b, .results .at-risk p { display: block; margin: 2px 0 0 -52px; overflow-wrap: anywhere; }
        .results .key { display: inline-block; width: 30px; height: 9px; margin-right: 8px; } .results .counts { height: 18px; }
        .results .keys { display: flex; flex-wrap: wrap; gap: 2px 22px; margin: 6px 0; font-size: 13px; }
        .results .spot { fill: currentColor; r: 2.5px; }
        .results .panels { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 280px), 1fr)); gap: 12px 28px; }
        .results .panels .frame { max-width: 430px; }
        @media screen and (max-width: 700px) {
          .results table { font-size: 13px; } .results th, .results td { padding-inline: 5px; } .results .wide { height: 230px; }
          .results table:not(.forest) th:first-child { position: sticky; left: 0; min-width: 7em; background: var(--card); }
          .results table:not(.forest) td { padding: 3px 0 3px 6px; white-space: normal; }
          .results table:not(.forest) tbody tr { border-top: 1px solid var(--rule); font-size: 12px; vertical-align: top; }
          .results table:not(.forest):has(.level) td { min-width: 7.2em; } .results th.level { padding-left: 14px; }
          .results .forest, .results .forest thead, .results .forest tbody, .results .forest tfoot { display: block; }
          .results .forest tr { display: grid; grid-template-columns: minmax(0, 1fr) auto 4.4em; }
          .results .forest tr > * { min-width: 0 !important; width: auto !important; }
          .results .forest tr > :nth-child(n+4):not(:last-child), .results .forest thead .plot { display: none; }
          .results .forest .plot { order: 1; grid-column: 1 / -1; height: 16px; }
          .results .forest .plot:not(:has(.mark, .axis)), .results .forest tfoot tr > :not(.plot) { display: none; }
          .results .forest tbody tr:has(.mark) { border-bottom: 1px solid var(--rule); padding-bottom: 3px; }
        }
        @media print {
          .results figcaption:first-child { break-after: avoid; }
          .results .scroll { overflow: visible; } .results table { font-size: 11.5px; } .results tr { break-inside: avoid; }
          .results figure:not(:has(tr:nth-child(30), .frame ~ .frame ~ .frame)) { break-inside: avoid; }
          .results table:not(.forest) td { min-width: 7em; padding-left: 5px; white-space: normal; }
        }
        """;
}
