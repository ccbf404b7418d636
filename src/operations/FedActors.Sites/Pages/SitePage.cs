using Microsoft.AspNetCore.Http;

namespace FedActors.Sites.Pages;

/// <summary>
/// The web page on which a site's staff see its approval requests and log, read from the node's files. The page is served
/// alongside the dashboard, which comes from a seed node. The caller handles access control. Thread-safe.
/// </summary>
/// <param name="name">The site's name in its certificate.</param>
/// <param name="mayDecide">
/// Whether the page has buttons for approving or rejecting requests. If false, the page is read-only.
/// </param>
internal sealed class SitePage(SiteRecords site, string name, string federation, bool mayDecide)
{
    public const string Path = "/site", CsvPath = "/site-log.csv", VersionPath = "/site-version";

    private const int EntriesUsual = 100, EntriesMax = 10_000;

    private readonly string? _token = mayDecide ? Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16)) : null;

    /// <summary>The paths that <see cref="GetAsync"/> handles.</summary>
    public static IReadOnlyList<string> Paths { get; } = [Path, CsvPath, VersionPath];

    /// <summary>
    /// Returns the content security policy for content served by a seed node. That content has the same origin as the site's
    /// page, so the policy prevents it from opening the site's page in a window, frame or worker, and from submitting forms.
    /// <see cref="IsFromScript"/> prevents it from fetching the site's page.
    /// </summary>
    public static string Confine(string? policy) =>
        "sandbox allow-scripts allow-same-origin; frame-src 'none'; worker-src 'none'; object-src 'none'"
        + (policy is null ? "" : $", {policy}");

    /// <summary>
    /// Inserts a link to the site's page into the dashboard, or into the error page shown if no seed node responds. The node
    /// inserts the link because seed nodes have no information about site pages.
    /// </summary>
    public static byte[] WithLink(byte[] runPage)
    {
        int at = runPage.AsSpan().IndexOf("<main>"u8) is >= 0 and var main ? main + "<main>".Length
            : runPage.AsSpan().IndexOf("<h1"u8);
        return at < 0 ? runPage
            : [.. runPage[..at], .. "<p><a href=\"site\">This site's requests and log</a></p>"u8, .. runPage[at..]];
    }

    /// <param name="path">One of <see cref="Paths"/>.</param>
    public Task GetAsync(HttpContext context, string path) => AnswerAsync(context, isOpenToScripts: path == VersionPath, () =>
    {
        IQueryCollection asked = context.Request.Query;
        string? run = asked["run"] is [{ Length: > 0 } named] ? named : null;
        var query = new SiteLogQuery { Run = run, HidesRounds = asked["rounds"] == "hide" };
        int last = int.TryParse(asked["last"], CultureInfo.InvariantCulture, out int wanted) ? Math.Clamp(wanted, 1, EntriesMax)
            : EntriesUsual;
        return path switch
        {
            CsvPath => DownloadAsync(context, query),
            VersionPath => TextAsync(context, StatusCodes.Status200OK, VersionOf(site.Requests())),
            _ => ShowAsync(context, query with { Last = last }, problem: null),
        };
    });

    /// <summary>
    /// Handles a submitted decision form. The decision applies only to the request whose digest was embedded in the form.
    /// </summary>
    public Task PostAsync(HttpContext context) => AnswerAsync(context, isOpenToScripts: false, async () =>
    {
        IFormCollection form = context.Request.HasFormContentType ? await context.Request.ReadFormAsync(context.RequestAborted)
            : FormCollection.Empty;
        if (_token is null || !CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes($"{form["token"]}"), Encoding.UTF8.GetBytes(_token)))
        {
            await TextAsync(
                context, StatusCodes.Status403Forbidden, "This form has expired. Reload the page.");
        }
        else if (Decide(form) is { } problem)
        {
            context.Response.StatusCode = StatusCodes.Status409Conflict;
            await ShowAsync(context, new SiteLogQuery { Last = EntriesUsual }, $"Nothing was recorded: {problem}");
        }
        else
        {
            context.Response.StatusCode = StatusCodes.Status303SeeOther;
            context.Response.Headers.Location = Path[1..];
        }
    });

    /// <summary>
    /// Whether a request was made by a script instead of by browser navigation. Browsers set the Sec-Fetch headers, and scripts
    /// cannot forge them.
    /// </summary>
    private static bool IsFromScript(HttpRequest request) =>
        request.Headers.ContainsKey("Sec-Fetch-Site") && request.Headers["Sec-Fetch-Mode"] != "navigate";

    private static string VersionOf(IEnumerable<RequestStatus> requests) => Sha256Digest.Of(Encoding.UTF8.GetBytes(
        string.Concat(requests.Select(request => $"{request.Digest}{request.State}{request.IsCurrent}")))).ToString();

    private static Task TextAsync(HttpContext context, int status, string text)
    {
        (context.Response.StatusCode, context.Response.ContentType) = (status, "text/plain; charset=utf-8");
        return context.Response.WriteAsync(text, context.RequestAborted);
    }

    private static async Task AnswerAsync(HttpContext context, bool isOpenToScripts, Func<Task> answer)
    {
        IHeaderDictionary headers = context.Response.Headers;
        (headers.CacheControl, headers.XContentTypeOptions, headers.ContentSecurityPolicy) =
            ("no-store", "nosniff", SitePageAssets.Policy);
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        try
        {
            await (isOpenToScripts || !IsFromScript(context.Request) ? answer()
                : TextAsync(context, StatusCodes.Status403Forbidden,
                    "Scripts may not read the site's page. Open it in a browser tab."));
        }
        catch (Exception error) when (error is MalformedInputException or IOException or UnauthorizedAccessException
            && !context.Response.HasStarted)
        {
            headers.ContentDisposition = default;
            await TextAsync(
                context, StatusCodes.Status500InternalServerError, $"Cannot access the site's records: {error.Message}");
        }
    }

    /// <returns>The reason why the decision was not recorded, or null on success.</returns>
    private string? Decide(IFormCollection form)
    {
        IReadOnlyList<RequestStatus> requests = site.Requests();
        RequestStatus? request = requests.FirstOrDefault(request => request.Digest == form["digest"]);
        Verdict? wanted = $"{form["verdict"]}" switch
        {
            "approve" => Verdict.Approved, "reject" => Verdict.Rejected, "withdraw" => Verdict.Withdrawn, _ => null,
        };
        string by = $"{form["by"]}";
        if (wanted is not { } verdict || string.IsNullOrWhiteSpace(by))
        {
            return "enter your name and press one of the buttons.";
        }

        bool revisesRefusal = verdict == Verdict.Approved && request?.IsLastRefusal(requests) == true;
        if (request is null || (verdict != Verdict.Withdrawn && !request.IsCurrent && !revisesRefusal))
        {
            return "the request that you saw has changed or ended. Read the current request before you decide.";
        }

        if (!request.Allows(verdict))
        {
            return $"the request is {request.State}, so there is no approval to withdraw.";
        }

        site.Decide(request, verdict, by, form["reason"]);
        return null;
    }

    private Task ShowAsync(HttpContext context, SiteLogQuery query, string? problem)
    {
        string? absent = site.Exists() ? null : "No records found: the node has not run yet, or the node and this page use "
            + "different node.state directories.";
        IReadOnlyList<RequestStatus> requests = site.Requests();
        SiteLogEntry[] entries = [.. query.Read(site.State)];
        string? noEffect = site.NoEffect(requests), whole = context.Request.Query["code"];
        var view = new SitePageView(name, federation, requests, query, entries)
        {
            Problem = problem, Token = _token,
            Notes = [.. new[] { noEffect, absent }.OfType<string>(), .. site.Trusts().Select(by => $"{CodeSummary.Trust(by)}.")],
            Code = requests.Where(each => each.Request?.Code is not null && (each.IsCurrent || each.Digest == whole))
                .DistinctBy(each => each.Digest)
                .ToDictionary(each => each.Digest, each => site.Review(each.Request!.Code!.Digest, each.Digest == whole)),
            Version = VersionOf(requests), Results = site.Results(), Account = AccountView.Render(site),
            Models = site.Models.List(),
            More = entries.Length == query.Last && query.Last < EntriesMax ? Math.Min(10 * entries.Length, EntriesMax) : null,
        };
        context.Response.ContentType = "text/html; charset=utf-8";
        return context.Response.WriteAsync(view.Render(), context.RequestAborted);
    }

    private async Task DownloadAsync(HttpContext context, SiteLogQuery query)
    {
        _ = site.Exists();
        context.Response.ContentType = "text/csv; charset=utf-8";
        context.Response.Headers.ContentDisposition = "attachment; filename=\"site-log.csv\"";
        foreach (string[] lines in SiteLogCsv.Lines(query.Read(site.State)).Chunk(EntriesUsual))
        {
            await context.Response.WriteAsync(string.Concat(lines), context.RequestAborted);
        }
    }
}
