namespace FedActors.Reports.Charts;

/// <summary>The style sheet of <see cref="TimelineChart"/>. The page defines the colours of its text and surfaces.</summary>
internal static class TimelineStyle
{
    public const string Css = """
        .timeline { --name: 110px; --note: 190px; font-size: 13px; line-height: 1.25; }
        .t-rows { position: relative; }
        .t-row { display: grid; grid-template-columns: var(--name) minmax(0, 1fr) var(--note); align-items: center; }
        .t-row b { font-weight: 400; padding-right: 12px; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
        .t-row small { padding-left: 14px; font-size: 12px; line-height: 1.05; color: var(--soft); }
        .t-row svg { height: 18px; overflow: visible; }
        .t-site, .t-all { min-height: 30px; } .t-site svg { height: 22px; } .t-all { padding: 4px 0; }
        .t-site b, .t-all b { font-size: 14px; } .t-all b { font-weight: 600; }
        .t-site svg, .t-all svg { background: var(--paper); } .t-all svg { height: 72px; } .t-marks svg { height: 9px; }
        .t-axis b, .t-marks b { color: var(--soft); font-size: 12px; }
        .t-axis text { fill: var(--soft); font-size: 12px; text-anchor: middle; }
        .t-rows > svg { position: absolute; top: 0; left: var(--name); width: calc(100% - var(--name) - var(--note));
          height: 100%; overflow: visible; pointer-events: none; }
        .timeline path { fill: var(--fill); vector-effect: non-scaling-stroke; } .timeline rect { fill: transparent; }
        .timeline rect:hover { fill: #fff5; }
        .t-downloading { --fill: #8fd0f5; } .t-training { --fill: #1479b8; } .t-uploading { --fill: #2fbf8f; }
        .t-shortened { --fill: #cc79a7; } .t-late { --fill: #e69f00; } .t-untimed { --fill: #1479b877; }
        .t-starting { --fill: #d9d2b0; } .t-absent { --fill: #9aa3ad; } .t-gap { --fill: var(--ink); opacity: .1; }
        .t-commit { --fill: var(--soft); } .t-deadline { --fill: #c46a00; } .t-leader { --fill: var(--ink); }
        .t-lost, .t-failure { --fill: var(--bad); }
        .t-commit, .t-deadline, .t-failure, .t-leader, .t-lost { stroke: var(--fill); stroke-width: 2; }
        .t-commit, .t-rows > svg .t-deadline, .t-rows > svg .t-failure { stroke-width: 1; }
        .t-rows > svg .t-commit { opacity: .3; } .t-rows > svg :is(.t-deadline, .t-failure) { stroke-dasharray: 3 3; }
        .timeline .legend { margin: 10px 0 4px; font-size: 13px; color: var(--soft); } .timeline p { margin: 6px 0 0; }
        .timeline .legend i { background: var(--fill); }
        .timeline .legend :is(.t-commit, .t-deadline, .t-failure, .t-leader, .t-lost) { width: 2px; border-radius: 0; }
        .timeline .legend :is(.t-deadline, .t-failure) { background: none; border-left: 2px dotted var(--fill); }
        @media (max-width: 760px) {
          .timeline { --name: 76px; --note: 6px; } .t-row b { padding-right: 6px; font-size: 12px; }
          .t-row small { grid-column: 2 / 4; padding: 1px 0 5px; font-size: 11px; z-index: 1; background: var(--card); }
          .t-axis text:nth-child(even) { display: none; }
        }
        """;
}
