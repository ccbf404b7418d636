namespace FedActors.Reports.Pages;

/// <summary>
/// The report's style sheet, with a light and a dark theme. Task outcomes use the dashboard's colours: blue for counted, amber
/// for late, red for failed and grey for declined.
/// </summary>
internal static class ReportStyle
{
    public const string Css = """
        :root { color-scheme: light dark; --paper: #f6f7f9; --card: #fff; --ink: #1b2733; --soft: #566676; --rule: #dde3ea;
          --curve: #0072b2; --late: #e69f00; --faint: #a9b6c3; --bad: #b3261e; }
        @media (prefers-color-scheme: dark) {
          :root { --paper: #11161c; --card: #1a2129; --ink: #e6edf3; --soft: #9fb0c0; --rule: #2d3945; --curve: #56b4e9;
            --late: #f0b849; --faint: #5d7082;
            --bad: #ff8a80; } }
        * { box-sizing: border-box; }
        body { margin: 0; background: var(--paper); color: var(--ink); font: 15px/1.5 system-ui, sans-serif; }
        main { max-width: 1200px; margin: 0 auto; padding: 28px 20px 48px; }
        h1 { font-size: 26px; margin: 0 0 4px; } h2 { font-size: 17px; margin: 0 0 10px; } p { margin: 0 0 10px; } .soft { color: var(--soft); }
        section { background: var(--card); border: 1px solid var(--rule); border-radius: 10px; padding: 16px 18px; margin: 16px 0; }
        .facts { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(45%, 190px), 1fr)); gap: 12px; margin: 18px 0 16px; }
        .facts div { background: var(--card); border: 1px solid var(--rule); border-radius: 10px; padding: 10px 14px; }
        .facts dt { color: var(--soft); font-size: 13px; } .facts dd { margin: 0; font-size: 20px; font-variant-numeric: tabular-nums; }
        .facts small { font-size: 13px; color: var(--soft); display: block; }
        .pair { margin: 16px 0; display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 420px), 1fr)); gap: 16px; } .pair section { margin: 0; }
        svg { display: block; width: 100%; height: auto; overflow: visible; } .partition { background: #fff; border-radius: 6px; overflow-x: auto; }
        .partition svg { max-width: 900px; }
        .curve { fill: none; stroke: var(--curve); stroke-width: 2; stroke-linejoin: round; } .point { fill: var(--curve); }
        .grid { stroke: var(--rule); stroke-width: 1; } .axis { stroke: var(--soft); stroke-width: 1; }
        text.tick { fill: var(--soft); font-size: 12px; } text.label { fill: var(--ink); font-size: 12px; }
        .middle { text-anchor: middle; } .end { text-anchor: end; }
        .counted, .carried { --fill: var(--curve); } .straggler { --fill: var(--late); } .declined { --fill: var(--faint); }
        .dropped-out, .refused, .failed { --fill: var(--bad); } .carried, .refused { opacity: .5; }
        .silent { --fill: #9aa3ad; }
        .counted, .carried, .straggler, .silent, .declined, .dropped-out, .refused, .failed { fill: var(--fill); }
        .best { fill: var(--ink); } .spread { fill: var(--fill); opacity: .15; } .roc { fill: none; stroke: var(--fill); stroke-width: 2; stroke-linejoin: round; }
        .series-0 { --fill: #d55e00; } .series-1 { --fill: #e69f00; } .series-2 { --fill: #0072b2; } .series-3 { --fill: #009e73; }
        .legend i { background: var(--fill); } .legend i.failed { border-radius: 50%; }
        .pictures svg { display: inline; width: 140px; margin: 4px; }
        .legend { display: flex; flex-wrap: wrap; gap: 4px 18px; margin: 0 0 10px; padding: 0; list-style: none; font-size: 13px; }
        .legend i { display: inline-block; width: 12px; height: 12px; border-radius: 3px; margin-right: 6px; vertical-align: -1px; }
        table { border-collapse: collapse; width: 100%; font-size: 13px; font-variant-numeric: tabular-nums; }
        th, td { text-align: right; padding: 4px 10px; border-bottom: 1px solid var(--rule); white-space: nowrap; } th { color: var(--soft); font-weight: 600; }
        h3 { font-size: 15px; margin: 18px 0 6px; } .confusion { width: auto; } .confusion td { background: color-mix(in srgb, var(--curve) var(--share), transparent); }
        td.text, th.text { text-align: left; white-space: normal; } code { font: 13px ui-monospace, monospace; overflow-wrap: anywhere; }
        .broad svg { min-width: 800px; } summary { cursor: pointer; padding: 6px 0; }
        @media (max-width: 520px) { .pair text.tick, .pair text.label { font-size: 17px; } }
        """ + SharedStyle.Css + TimelineStyle.Css;
}
