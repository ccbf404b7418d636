namespace FedActors.Sites.Pages;

/// <summary>
/// The style sheet and script of the site's page, and the content security policy that allows no other style or script.
/// </summary>
internal static class SitePageAssets
{
    /// <summary>Uses the same colours and sizes as the dashboard.</summary>
    public const string Style = """
        :root { color-scheme: light dark; --paper: #f4f6f8; --card: #fff; --ink: #1b2733; --soft: #566676; --rule: #dde3ea;
          --main: #0072b2; --bad: #b3261e; --good: #1b7f4f; --warn: #9a6400; }
        @media (prefers-color-scheme: dark) { :root { --paper: #11161c; --card: #1a2129; --ink: #e6edf3; --soft: #9fb0c0;
          --rule: #2d3945; --main: #56b4e9; --bad: #ff8a80; --good: #5fd39b; --warn: #f0b849; } }
        * { box-sizing: border-box; }
        [hidden] { display: none !important; }
        body { margin: 0; background: var(--paper); color: var(--ink); font: 16px/1.5 system-ui, sans-serif;
          overflow-wrap: anywhere; }
        main { max-width: 1180px; margin: 0 auto; padding: 20px 16px 64px; }
        h1 { font-size: 26px; line-height: 1.25; margin: 0; }
        h2 { font-size: 17px; margin: 0; }
        p { margin: 8px 0; }
        a { color: var(--main); }
        code, pre { font: 14px/1.4 ui-monospace, monospace; background: var(--paper); border: 1px solid var(--rule);
          border-radius: 4px; }
        code { padding: 1px 5px; user-select: all; }
        pre { margin: 4px 0; padding: 4px 8px; white-space: pre-wrap; max-height: 320px; overflow-y: auto; }
        h3 { font-size: 16px; margin: 12px 0 4px; }
        .source pre { max-height: none; padding: 4px 0; }
        .source pre span { display: block; padding: 0 8px 0 9ch; text-indent: -8ch; unicode-bidi: bidi-override;
          overflow: hidden; }
        .source .heading { font-weight: 700; }
        .source .added { background: #2da44e30; } .source .removed { background: #e5534b30; }
        small { display: block; font-size: 14px; }
        small, dt, th, label, .soft { color: var(--soft); }
        section { background: var(--card); border: 1px solid var(--rule); border-radius: 10px; padding: 14px 16px;
          margin: 14px 0; }
        section > p:only-child { margin: 0; }
        section.pending, .notice { border-left: 5px solid var(--warn); }
        .notice.bad { border-left-color: var(--bad); font-weight: 600; }
        .top { display: flex; flex-wrap: wrap; justify-content: space-between; gap: 8px 16px; align-items: center; }
        .state { display: inline-block; border-radius: 99px; padding: 1px 12px; font-weight: 600; color: var(--card);
          background: var(--soft); }
        .state.approved { background: var(--good); } .state.pending { background: var(--warn); }
        .state.rejected { background: var(--bad); }
        .changed { color: var(--warn); font-weight: 600; }
        dl { display: grid; grid-template-columns: 170px minmax(0, 1fr); gap: 6px 16px; margin: 12px 0; }
        dd { margin: 0; overflow: hidden; }
        dd ul { margin: 0; padding-left: 20px; }
        details { border-top: 1px solid var(--rule); margin-top: 8px; }
        summary { cursor: pointer; padding: 8px 0 0; }
        form { display: flex; flex-wrap: wrap; gap: 8px 12px; align-items: end; margin: 10px 0; }
        label { display: grid; font-size: 14px; }
        label.grow { flex: 1 1 260px; }
        label.check { display: flex; gap: 6px; align-items: center; font-size: 16px; color: var(--ink); }
        button, input { font: 16px system-ui, sans-serif; color: var(--ink); background: var(--paper);
          border: 1px solid var(--soft); border-radius: 8px; padding: 6px 12px; min-height: 40px; }
        button { cursor: pointer; }
        button.approve { color: var(--card); background: var(--good); border-color: var(--good); font-weight: 600; }
        :focus-visible { outline: 3px solid var(--main); outline-offset: 2px; }
        table { border-collapse: collapse; width: 100%; table-layout: fixed; font-variant-numeric: tabular-nums; }
        th, td { text-align: left; vertical-align: top; padding: 6px 8px; border-bottom: 1px solid var(--rule);
          overflow: hidden; }
        th { font-weight: 600; font-size: 14px; }
        th:nth-child(1) { width: 205px; } th:nth-child(2) { width: 135px; } th:nth-child(3) { width: 16%; }
        td:first-child { color: var(--soft); font-size: 14px; line-height: 24px; }
        tr.release td:nth-child(2) { font-weight: 600; }
        tr.damaged td { color: var(--bad); }
        .wide table { display: table; table-layout: auto; } .wide thead { display: table-header-group; }
        .wide tbody { display: table-row-group; } .wide tr { display: table-row; }
        .wide tr > :is(th, td) { width: auto; padding: 6px 8px; border-bottom: 1px solid var(--rule); white-space: nowrap; }
        #stale { position: fixed; inset: auto 0 0; margin: 0; padding: 12px; text-align: center; background: var(--card);
          border-top: 3px solid var(--warn); font-weight: 600; }
        @media (max-width: 720px) {
          dl, table, tbody { display: block; }
          dt { margin-top: 8px; }
          thead { display: none; }
          tr { display: flex; flex-wrap: wrap; gap: 0 12px; border-bottom: 1px solid var(--rule); padding: 6px 0; }
          td { border: 0; padding: 0; }
          td:last-child { flex-basis: 100%; }
        }
        """ + SharedStyle.Css;

    /// <summary>
    /// A script that shows a notice when the approval requests have changed. The page also works without JavaScript.
    /// </summary>
    public const string Script = """
        'use strict';
        setInterval(async () => {
          const answer = await fetch('site-version').catch(() => null);
          if (answer?.ok) document.getElementById('stale').hidden = await answer.text() === document.body.dataset.version;
        }, 2000);
        """;

    public static string Policy { get; } =
        $"default-src 'none'; script-src {HashOf(Script)}; style-src {HashOf(Style)}; connect-src 'self'; "
        + "img-src data:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

    /// <summary>Normalise line endings before hashing, as browsers do.</summary>
    private static string HashOf(string text) =>
        $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\n"))))}'";
}
