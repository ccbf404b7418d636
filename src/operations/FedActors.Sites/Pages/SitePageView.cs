using static FedActors.Sites.Pages.Html;

namespace FedActors.Sites.Pages;

/// <summary>
/// A snapshot of the site's page. The page never updates itself, so a button always applies to the request shown next to it.
/// </summary>
/// <param name="Entries">The log entries that match <paramref name="Query"/>, oldest first.</param>
internal sealed record SitePageView(
    string Name, string Federation, IReadOnlyList<RequestStatus> Requests, SiteLogQuery Query,
    IReadOnlyList<SiteLogEntry> Entries)
{
    /// <summary>The reason why the last approval decision could not be recorded.</summary>
    public string? Problem { get; init; }

    public IReadOnlyList<string> Notes { get; init; } = [];

    public IReadOnlyList<SiteResult> Results { get; init; } = [];

    public IReadOnlyList<ModelFolder> Models { get; init; } = [];

    public Html Account { get; init; }

    /// <summary>The code to show, by the digest of its request. A value is null if the site no longer has the files.</summary>
    public Dictionary<string, CodeDifference?> Code { get; init; } = [];

    /// <summary>The anti-forgery token that forms send back; null for a read-only page.</summary>
    public string? Token { get; init; }

    /// <summary>
    /// A value that changes whenever the requests or decisions change. The page's script polls it to detect that the page is
    /// stale.
    /// </summary>
    public required string Version { get; init; }

    /// <summary>The number of entries that the "Show more" link requests, or null for no link.</summary>
    public int? More { get; init; }

    private string Filter => $"run={Uri.EscapeDataString(Query.Run ?? "")}{(Query.HidesRounds ? "&rounds=hide" : "")}";

    private static string NameOf(RequestStatus status) => status.Project is null ? status.Run : $"project {status.Run}";

    public string Render()
    {
        RequestStatus[] current = [.. Requests.Where(request => request.IsCurrent).OrderBy(request => !request.IsPending)];
        RequestStatus[] earlier = [.. Requests.Where(request => request is { IsCurrent: false, Decision: not null }).Reverse()];
        bool waits = current.Any(request => request.IsPending);
        return Of($"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{(waits ? "⚠ " : "")}Site {Name}</title>
            <link rel="icon" href="data:,">
            <style>{Trusted(SitePageAssets.Style)}</style>
            </head>
            <body data-version="{Version}">
            <main>
            <header>
              <div class="top"><h1>Site {Name}</h1><a href="./">Dashboard</a></div>
              <p class="soft">Federation {Federation}. From this site's own records,
                as of {SiteText.Time(DateTimeOffset.UtcNow)}.</p>
            </header>
            {If(Problem is not null, $"""<section class="notice bad" role="alert"><p>{Problem}</p></section>""")}
            {Notes.Select(note => Of($"""<section class="notice"><p>{note}</p></section>"""))}
            {If(!waits, $"<section><p>No request is waiting for a decision.</p></section>")}
            {current.Select(Current)}
            {Account}
            {SiteResultsView.ListModels(Models)}
            {SiteResultsView.Section(Results)}
            {If(earlier.Length > 0, $"""<section id="earlier"><h2>Earlier requests</h2>{earlier.Select(Earlier)}</section>""")}
            {Log()}
            <p id="stale" role="status" hidden>The requests have changed. <a href="site">Show the current ones</a></p>
            </main>
            <script>{Trusted(SitePageAssets.Script)}</script>
            </body>
            </html>
            """).ToString();
    }

    private static Html Badge(RequestStatus status) => $"""<span class="state {status.State}">{status.State}</span>""";

    private static Html Items((string Heading, string Text) part) =>
        RequestSummary.Lines(part.Heading, part.Text).ToArray() switch
    {
        [string one] => Of($"{one}"),
        var several => Of($"<ul>{several.Select(item => Of($"<li>{item}</li>"))}</ul>"),
    };

    private static Html Before(string text) => $"<small>before: {SafeText.Line(text)}</small>";

    private static Html Summary(RequestStatus status)
    {
        Dictionary<string, string> before = status.Changes().ToDictionary();
        IEnumerable<Html> parts = status.Summary
            .Select(part => before.TryGetValue(part.Heading, out string? text)
            ? Of($"""<dt class="changed">{part.Heading} (changed)</dt><dd>{Items(part)}{Before(text)}</dd>""")
            : Of($"<dt>{part.Heading}</dt><dd>{Items(part)}</dd>"));
        return $"""<dl>{parts}<dt>Digest</dt><dd>{Trusted(SharedStyle.Code(status.Digest))}</dd></dl>""";
    }

    private static Html Row(SiteLogEntry entry)
    {
        IEnumerable<Html> values = SiteText.Values(entry).Select(line => Of($"{line}\n"));
        return $"""
            <tr class="{SettingType.Kebab(entry.Event)}">
            <td>{SiteText.Time(entry.Time)}</td><td>{SiteText.Event(entry)}</td><td>{entry.Run}</td>
            <td>{SafeText.Line(entry.Summary)}<small>{SiteText.Details(entry)}</small>
            {If(entry is not { Values: null, Contents: null }, $"<pre>{values}</pre>")}</td></tr>
            """;
    }

    private Html CodeOf(RequestStatus status) =>
        Code.TryGetValue(status.Digest, out CodeDifference? code) ? CodeView.Section(status, code) : CodeView.Link(status);

    private Html Current(RequestStatus status) => $"""
        <section id="current-{status.ShortDigest}" class="{status.State}">
          <div class="top"><h2>{(status.IsPending ? "Waiting for your decision" : "Current request")}: {NameOf(status)}</h2>
            {Badge(status)}</div>
          {If(!status.IsPending, $"""<p class="soft">{status.Standing}</p>""")}
          {If(status.Earlier is not null, $"""<p class="changed">{status.ChangeNotice()}</p>""")}
          {Summary(status)}
          {CodeOf(status)}
          {Form(status)}
        </section>
        """;

    private Html Earlier(RequestStatus status) => $"""
        <details{If(Code.ContainsKey(status.Digest), $" open")}>
        <summary>{Badge(status)} <b>{NameOf(status)}</b> <code>{status.ShortDigest}</code>
        <span class="soft">{status.Standing}</span></summary>{Summary(status)}{CodeOf(status)}</details>
        {If(status.IsLastRefusal(Requests), $"""
            <p class="soft">If you approve it now, its operator can resume or repeat the run.</p>{Form(status)}
            """)}
        {If(status.IsApproved && Token is not null, Form(status))}
        """;

    private Html Form(RequestStatus status)
    {
        if (Token is null)
        {
            string command = $"fedactors site {(status.IsApproved ? "withdraw" : "approve")} {status.ShortDigest} --kit DIR";
            return $"""<p class="soft">This page is read-only. To decide, run <code>{command}</code>.</p>""";
        }

        // Pressing Enter in a field activates the form's first button. That button is disabled to prevent accidental decisions.
        return $"""
            <form method="post" action="site">
              <button disabled hidden></button>
              <input type="hidden" name="token" value="{Token}"><input type="hidden" name="digest" value="{status.Digest}">
              <label>Your name <input name="by" value="{Environment.UserName}" required></label>
              <label class="grow">Reason (optional; it stays at this site) <input name="reason"></label>
              {If(!status.IsApproved, $"""<button name="verdict" value="approve" class="approve">Approve</button>""")}
              {If(status.IsPending, $"""<button name="verdict" value="reject">Reject</button>""")}
              {If(status.IsApproved, $"""<button name="verdict" value="withdraw">Withdraw</button>""")}
            </form>
            """;
    }

    private Html Log()
    {
        IEnumerable<Html> runs = Requests.Select(request => request.Run)
            .Concat(Entries.Select(entry => entry.Run).OfType<string>())
            .Select(SiteLogQuery.MainRun).Distinct().Select(run => Of($"""<option value="{run}"></option>"""));
        return $"""
            <section id="log">
              <div class="top"><h2>Log of requests, decisions and data sent</h2>
                <a href="site-log.csv?{Filter}">Download as CSV</a></div>
              <form action="site#log">
                <label>Run <input name="run" type="search" list="runs" value="{Query.Run}" placeholder="all runs"></label>
                <datalist id="runs">{runs}</datalist>
                <label class="check">
                  <input type="checkbox" name="rounds" value="hide"{If(Query.HidesRounds, $" checked")}> Hide training rounds</label>
                <button>Show</button>
              </form>
              {If(Entries.Count == 0, $"<p>No entries{(Query.Run is null ? "" : $" of a run named {Query.Run}")}.</p>")}
              {If(Entries.Count > 0, $"""
                  <table>
                  <thead><tr><th scope="col">Time, newest first</th>
                    <th scope="col">Event</th><th scope="col">Run</th><th scope="col">Details</th></tr></thead>
                  <tbody>{Entries.Reverse().Select(Row)}</tbody>
                  </table>
                  """)}
              {If(Entries.Count == Query.Last, $"""
                  <p class="soft">These are the newest {Entries.Count} entries; the CSV file has all.
                  {If(More is not null, $"""<a href="site?{Filter}&amp;last={More}#log">Show more</a>""")}</p>
                  """)}
            </section>
            """;
    }
}
