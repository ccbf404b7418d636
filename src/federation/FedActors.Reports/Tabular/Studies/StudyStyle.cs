namespace FedActors.Reports.Tabular.Studies;

/// <summary>
/// The style sheet of a study's report. Elements have no style attributes, so one hash in the content security policy covers
/// all styling.
/// </summary>
internal static class StudyStyle
{
    public const string Css = """
        :root { color-scheme: light dark; --card: #fff; --ink: #1b2733; --soft: #566676; --rule: #e3e8ed; --warn: #9a6400; }
        @media screen and (prefers-color-scheme: dark) {
          :root { --card: #1a2129; --ink: #e6edf3; --soft: #9fb0c0; --rule: #2d3945; --warn: #f0b849; } }
        * { box-sizing: border-box; }
        body { margin: 0; background: var(--card); color: var(--ink); font: 15px/1.5 system-ui, sans-serif; }
        main { max-width: 940px; margin: 0 auto; padding: 28px 16px 40px; }
        h1, h2, h3 { line-height: 1.25; break-after: avoid; } h1, h2, p, li, dt, dd { overflow-wrap: anywhere; }
        h1 { font-size: 27px; margin: 0 0 8px; } h3 { font-size: 16px; margin: 26px 0 0; } p { margin: 0 0 8px; }
        h2 { font-size: 20px; margin: 36px 0 10px; padding-top: 18px; border-top: 1px solid var(--rule); }
        code { font: 13px ui-monospace, monospace; } .soft { color: var(--soft); } .lead { font-size: 17px; }
        .formula { font: 13px/1.5 ui-monospace, monospace; color: var(--soft); break-after: avoid; }
        .warning { border-left: 4px solid var(--warn); padding: 2px 0 2px 12px; margin: 12px 0; }
        dl, dd { margin: 0; } dl div { break-inside: avoid; }
        .statistics { display: flex; flex-wrap: wrap; gap: 8px 28px; margin: 14px 0; font-variant-numeric: tabular-nums; }
        .statistics dt { color: var(--soft); font-size: 13px; }
        .entries div { display: grid; grid-template-columns: 12em minmax(0, 1fr); gap: 0 16px; margin: 6px 0; }
        .entries dt { font-weight: 600; }
        .flow { display: grid; grid-template-columns: 1fr 1fr 2.6fr; max-width: 620px; font-size: 14px; break-inside: avoid; }
        .flow .box { grid-column: 1 / 3; border: 1px solid var(--ink); padding: 8px 12px; text-align: center; }
        .flow b { display: block; } .flow ul { margin: 4px 0 0; padding: 0; list-style: none; font-size: 13px; }
        .flow .down { grid-column: 2; position: relative; min-height: 36px; border-left: 1px solid var(--ink); }
        .flow .down::after { content: ""; position: absolute; bottom: 0; left: -5.5px; border: 5px solid transparent;
          border-top: 9px solid var(--ink); border-bottom: 0; }
        .flow .down:has(+ .out)::before { content: ""; position: absolute; inset: 50% 0 auto; border-top: 1px solid var(--ink); }
        .flow .out { grid-column: 3; margin: 16px 0; text-align: left; }
        .timeline { --paper: color-mix(in srgb, var(--rule) 40%, transparent); --bad: #d8453b; }
        .timeline .legend { display: flex; flex-wrap: wrap; gap: 4px 18px; padding: 0; list-style: none; }
        .timeline .legend i { display: inline-block; width: 12px; height: 12px; margin-right: 6px; vertical-align: -1px; }
        @media screen and (max-width: 700px) { h1 { font-size: 23px; } .entries div { display: block; } }
        @media print { @page { margin: 18mm; } body { font-size: 12.5px; } main { max-width: none; padding: 0; } }

        """ + ResultStyle.Css + SharedStyle.Css + TimelineStyle.Css;
}
