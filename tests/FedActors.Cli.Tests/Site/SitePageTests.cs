using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using FedActors.Sites.Records;
using FedActors.Sites.Terms;
using static FedActors.Cli.Tests.Site.SiteCommandTests;
using static FedActors.Cli.Tests.Site.TestSite;

namespace FedActors.Cli.Tests.Site;

/// <summary>Tests <c>fedactors page</c> with a node's kit, while neither the node nor a seed node is running.</summary>
public sealed partial class SitePageTests : IDisposable
{
    private const string Hostile = "\"'></pre></dd><img src=x onerror=alert(1)><script>alert(1)</script>";

    private readonly TestSite _site = new();
    private readonly HttpClient _browser = new();
    private readonly CliProcess _page;
    private readonly Uri _link;

    public SitePageTests()
    {
        _page = CliProcess.Start(_site.Kit, "page", "--kit", _site.Kit, "--no-browser");
        _link = new Uri(_page.Output.ReadLine()!.Split(' ')[0]);
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_page_shows_each_run_that_waits()
    {
        _site.Submit(Request("heart"));
        _site.Approvals.Submit(Request("lungs"), lane: "lungs");
        Says(await _browser.GetStringAsync(_link, Stop), "Waiting for your decision: heart", "Waiting for your decision: lungs");
    }

    [Fact]
    public async Task The_link_opens_the_sites_page_whose_buttons_approve_and_withdraw()
    {
        SiteRequest request = _site.Submit(Request("heart", "ward in (icu)"));
        string page = await _browser.GetStringAsync(_link, Stop);
        Says(page, "Site anna", "Federation hospitals", "rows where ward in (icu)", ">Approve<", ">Reject<", "href=\"./\"");
        string version = await GetAsync("/site-version");
        Says(page, version);

        page = await (await PressAsync(page, "approve")).Content.ReadAsStringAsync(Stop);
        Assert.Equal(Verdict.Approved, _site.VerdictOn(request));
        Says(page, "approved by weber: vote 17", ">Withdraw<");
        Assert.NotEqual(version, await GetAsync("/site-version"));

        _site.Approvals.ClearCurrent();
        await PressAsync(await GetAsync("/site"), "withdraw");
        Assert.Equal(Verdict.Withdrawn, _site.VerdictOn(request));
        Assert.Equal(HttpStatusCode.Conflict, (await PressAsync(page, "withdraw")).StatusCode);
    }

    [Fact]
    public async Task A_steward_takes_back_a_rejection_that_has_ended_the_run_unless_the_run_has_changed_since()
    {
        SiteRequest request = _site.Submit(Request("heart", "age >= 18"));
        await PressAsync(await _browser.GetStringAsync(_link, Stop), "reject");
        _site.Approvals.ClearCurrent();
        string page = await GetAsync("/site");
        Says(page, "rejected by weber", ">Approve<", "its operator can resume");

        _site.Submit(Request("heart", "age >= 90"));
        Assert.Equal(HttpStatusCode.Conflict, (await PressAsync(page, "approve")).StatusCode);
        Assert.DoesNotContain("its operator can resume", await GetAsync("/site"), StringComparison.Ordinal);

        _site.Submit(request);
        _site.Approvals.ClearCurrent();
        await PressAsync(await GetAsync("/site"), "approve");
        Assert.Equal(Verdict.Approved, _site.VerdictOn(request));
    }

    [Fact]
    public async Task A_steward_reads_code_as_text_and_approves_it_on_the_page()
    {
        SiteRequest first = _site.Bring("one", "rate = 1");
        await PressAsync(await _browser.GetStringAsync(_link, Stop), "approve");
        Assert.Equal([first.Code!.Digest], _site.Approvals.ApprovedCode());
        _site.Bring("two", $"rate = 2 # \u202e{Hostile}", binary: "<img src=x>");

        string page = await GetAsync("/site");

        Says(page, "- rate = 1", @"+ rate = 2 # \u202e", "binary, unreadable", "&lt;img src=x&gt;");
        Assert.DoesNotMatch("<img|<script>alert|\u202e", page);
        Says(await GetAsync($"/site?code={first.Digest()}"), "+ rate = 1");
    }

    [Fact]
    public async Task The_page_has_the_privacy_account_and_outlives_a_damaged_ledger()
    {
        _site.Submit(Request("heart", "age >= 18"));
        File.WriteAllText(Path.Combine(_site.Kit, "node.conf"), """node { seeds = ["https://localhost:1"], state = kept }""");
        Says(await _browser.GetStringAsync(_link, Stop), "Disclosed about one person: nothing.");

        File.WriteAllText(Path.Combine(_site.State, "example-ledger.json"), "[]");

        Says(await GetAsync("/site"), "about one person is unknown", "Waiting for your decision");
    }

    [Fact]
    public async Task A_steward_approves_a_project_on_the_page()
    {
        SiteRecords records = SiteRecords.Read(Path.Combine(_site.Kit, "node.conf"), []);
        records.Offer(new("heart", "Length of stay", [new("anna", "00")], new DateOnly(2099, 1, 1)));
        string page = await _browser.GetStringAsync(_link, Stop);
        Says(page, "Length of stay");

        await PressAsync(page, "approve");

        Assert.Equal("approved", Assert.Single(records.Requests()).State);
    }

    [Fact]
    public async Task A_button_never_approves_a_request_that_changed_after_it_was_shown()
    {
        _site.Submit(Request("heart", "age >= 18"));
        string page = await _browser.GetStringAsync(_link, Stop);
        _site.Submit(Request("heart", "age >= 90"));

        HttpResponseMessage answer = await PressAsync(page, "approve");
        Assert.Equal(HttpStatusCode.Conflict, answer.StatusCode);
        Says(await answer.Content.ReadAsStringAsync(Stop), "Nothing was recorded", "age &gt;= 90");
        Assert.Empty(_site.Approvals.Decisions());
    }

    [Fact]
    public async Task Only_the_person_with_the_link_reads_and_decides()
    {
        _site.Submit(Request("heart"));
        string page = await _browser.GetStringAsync(_link, Stop);
        using var stranger = new HttpClient();
        foreach (Uri address in (Uri[])[_link, new(_link, "/site"), new(_link, "/site-log.csv")])
        {
            Assert.Equal(HttpStatusCode.Forbidden, (await stranger.GetAsync(address, Stop)).StatusCode);
        }

        Assert.Equal(HttpStatusCode.Forbidden, (await PressAsync(page, "approve", stranger)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden,
            (await PressAsync(page.Replace("\"token\" value=\"", "\"token\" value=\"0"), "approve")).StatusCode);
        _browser.DefaultRequestHeaders.Add("Origin", "https://elsewhere.example");
        Assert.Equal(HttpStatusCode.Forbidden, (await PressAsync(page, "approve")).StatusCode);
        Assert.Empty(_site.Approvals.Decisions());
    }

    [Fact]
    public async Task The_runs_page_links_back_and_its_script_cannot_read_the_sites_page()
    {
        await _browser.GetStringAsync(_link, Stop);
        HttpResponseMessage run = await _browser.GetAsync(new Uri(_link, "/"), Stop);
        Says(await run.Content.ReadAsStringAsync(Stop), "The dashboard is unavailable", "href=\"site\"");
        Assert.StartsWith("sandbox allow-scripts allow-same-origin;", run.Headers.GetValues("Content-Security-Policy").Single(),
            StringComparison.Ordinal);

        _browser.DefaultRequestHeaders.Add("Sec-Fetch-Site", "same-origin");
        _browser.DefaultRequestHeaders.Add("Sec-Fetch-Mode", "cors");
        Assert.Equal(HttpStatusCode.Forbidden, (await _browser.GetAsync(new Uri(_link, "/site"), Stop)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await _browser.GetAsync(new Uri(_link, "/site-log.csv"), Stop)).StatusCode);
    }

    [Fact]
    public async Task The_log_has_values_filters_and_the_same_CSV_as_the_command()
    {
        _site.Log([
            Release(0, "heart", "sums", """{"mean":61.5}"""), Release(1, "lung & liver", "others", """{"mean":47.25}"""),
            .. Enumerable.Range(2, 150).Select(round => Release(round, "heart", $"update {round}.") with { Round = round }),
        ]);
        string page = await _browser.GetStringAsync(_link, Stop);
        Says(page, "update 151.", "last=1000");
        Assert.DoesNotContain("mean: 61.5", page, StringComparison.Ordinal);
        Says(await GetAsync("/site?last=1000"), "mean: 61.5", "mean: 47.25");

        page = await GetAsync("/site?run=heart&rounds=hide");
        Says(page, "mean: 61.5");
        Assert.DoesNotMatch("47.25|update 151", page);
        Says(await GetAsync("/site?run=lung+%26+liver"), "site-log.csv?run=lung%20%26%20liver");
        Assert.Equal(_site.Run("log", "--run", "heart", "--csv", "-").Output, await GetAsync("/site-log.csv?run=heart"));
    }

    [Fact]
    public async Task Hostile_text_stays_text()
    {
        WriteHostile();
        await _browser.GetStringAsync(_link, Stop);
        HttpResponseMessage answer = await _browser.GetAsync(new Uri(_link, $"/site?run={Uri.EscapeDataString(Hostile)}"), Stop);
        string page = await answer.Content.ReadAsStringAsync(Stop),
            policy = answer.Headers.GetValues("Content-Security-Policy").Single();
        Says(page, WebUtility.HtmlEncode(Hostile), "Rows (changed)");
        Assert.DoesNotMatch("<img|<script>alert|\"'>", page);
        Says(policy, "default-src 'none'", "frame-ancestors 'none'");
        Assert.DoesNotContain("unsafe", policy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_browser_shows_the_page_within_its_policy()
    {
        string? browser = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .SelectMany(_ => (string[])["chromium", "chromium-browser", "google-chrome"], Path.Combine)
            .FirstOrDefault(File.Exists);
        Assert.SkipWhen(browser is null, "There is no Chromium on this machine.");
        WriteHostile();
        using Process shown = Process.Start(new ProcessStartInfo(browser!,
        [
            "--headless", "--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking",
            "--disable-component-update",
            $"--user-data-dir={Path.Combine(_site.Kit, "profile")}", "--enable-logging=stderr", "--virtual-time-budget=3000",
            "--dump-dom", $"{_link}",
        ]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        string[] said = await Task.WhenAll(shown.StandardOutput.ReadToEndAsync(Stop), shown.StandardError.ReadToEndAsync(Stop));
        await shown.WaitForExitAsync(Stop);
        Says(said[0], "Waiting for your decision: \"'&gt;&lt;/pre&gt;&lt;/dd&gt;&lt;img", "role=\"status\" hidden");
        Assert.DoesNotContain("Content Security Policy", said[1], StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _browser.Dispose();
        _page.Dispose();
        _site.Dispose();
    }

    [GeneratedRegex("""<input type="hidden" name="(\w+)" value="(\w+)">""")]
    private static partial Regex HiddenField();

    private void WriteHostile()
    {
        _site.Approvals.Decide(_site.Submit(Request(Hostile, Hostile, Hostile)), Verdict.Approved, Hostile, Hostile, Start);
        _site.Submit(Request(Hostile, null, Hostile) with { Columns = [Hostile] });
        string values = System.Text.Json.JsonSerializer.Serialize(new Dictionary<string, string> { [Hostile] = Hostile });
        _site.Log(Release(
            0, Hostile, Hostile, values) with { Kind = Hostile, DataSet = Hostile, Decision = Hostile, Digest = Hostile });
    }

    private Task<string> GetAsync(string path) => _browser.GetStringAsync(new Uri(_link, path), Stop);

    /// <summary>Submits the page's first form.</summary>
    private Task<HttpResponseMessage> PressAsync(string page, string button, HttpClient? browser = null)
    {
        Dictionary<string, string> form = HiddenField().Matches(page).Take(2)
            .ToDictionary(field => field.Groups[1].Value, field => field.Groups[2].Value);
        (form["verdict"], form["by"], form["reason"]) = (button, "weber", "vote 17");
        return (browser ?? _browser).PostAsync(new Uri(_link, "/site"), new FormUrlEncodedContent(form), Stop);
    }
}
