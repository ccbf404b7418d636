using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests the dashboard of a running cluster, as <c>fedactors page</c> opens it.</summary>
public sealed partial class PageTests
{
    private const string Run = """
        name = trial
        seed = 7
        run { rounds = 100000, cohort = 2, members-min = 2, deadline = 60 s, best-by = accuracy }
        training { epochs = 2, learning-rate = 0.05 }
        data { source = blobs, centres = 2, blobs { features = 8, classes = 4, examples = 200, test-examples = 50 } }
        """;

    private static readonly string[] Browsers = ["chromium", "chromium-browser", "google-chrome"];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Operators_see_all_sites_and_a_node_its_own_by_a_link_that_opens_once()
    {
        using var cluster = new Cluster(Run);
        Site seed = cluster.Seed();
        cluster.Node(0, Cluster.Paced);
        cluster.Node(1);
        seed.UntilRound(2);

        using var page = new PageProcess(cluster.Operator());
        string link = page.Link;
        using var browser = new HttpClient();
        string first = await browser.GetStringAsync(link, Stop);
        Assert.Contains("<title>FedActors</title>", first, StringComparison.Ordinal);
        Assert.Equal(first, await browser.GetStringAsync(link, Stop));
        using var another = new HttpClient();
        Assert.Equal(HttpStatusCode.Forbidden, (await another.GetAsync(link, Stop)).StatusCode);
        var data = new Uri(new Uri(link), "/v1/page");
        Assert.Equal(HttpStatusCode.Forbidden, (await another.GetAsync(data, Stop)).StatusCode);

        // A seed node that is slow to read its store answers without sites at first.
        JsonElement told = await UntilAsync(browser, data, page => page.GetProperty("sites").GetArrayLength() > 0);
        Assert.Equal(("trial", "leading", true), (told.GetProperty("run").GetProperty("runId").GetString(), told.GetProperty("standing").GetString(), told.GetProperty("mayWish").GetBoolean()));
        Assert.Equal(["node-0", "node-1"], NamesIn(told));
        Assert.Equal((2, 0), (told.GetProperty("siteCount").GetInt32(), told.GetProperty("silentCount").GetInt32()));
        Assert.Equal("accuracy", told.GetProperty("best").GetProperty("by").GetString());
        Assert.Equal(1, told.GetProperty("rounds").GetProperty("numbers")[0].GetInt32());
        Assert.NotEqual(0, told.GetProperty("sites")[0].GetProperty("tasks").GetArrayLength());

        // The dashboard defaults to the metric that selects the best model, with one line per site. Other metrics can be
        // selected.
        Assert.Equal("accuracy", told.GetProperty("measure").GetString());
        told = await UntilAsync(browser, data, page => page.GetProperty("sites").EnumerateArray().All(site => site.GetProperty("judged").GetArrayLength() > 0));
        Assert.Equal(["accuracy", "loss", "auc", "precision", "recall", "f1"], told.GetProperty("measures").EnumerateArray().Select(measure => measure.GetString()));
        told = await UntilAsync(browser, new Uri(data, "?measure=auc"), page => page.GetProperty("judged").GetArrayLength() > 0);
        Assert.Equal("auc", told.GetProperty("measure").GetString());
        Assert.All(told.GetProperty("sites").EnumerateArray(), site => Assert.InRange(site.GetProperty("judged")[0][1].GetDouble(), 0, 1));

        using var wish = new HttpRequestMessage(HttpMethod.Post, new Uri(data, "/v1/runs/trial/wish")) { Content = JsonContent.Create(new { wish = "stop" }) };
        wish.Headers.Add("Origin", "https://elsewhere.example");
        Assert.Equal(HttpStatusCode.Forbidden, (await browser.SendAsync(wish, Stop)).StatusCode);
        Assert.True((await browser.PostAsJsonAsync(new Uri(data, "/v1/runs/trial/wish"), new { wish = "pause" }, Stop)).IsSuccessStatusCode);
        seed.Until("paused");
        Assert.True((await browser.PostAsJsonAsync(new Uri(data, "/v1/runs/trial/wish"), new { wish = "run" }, Stop))
            .IsSuccessStatusCode);
        told = await browser.GetFromJsonAsync<JsonElement>(new Uri(data, "/v1/page/next-run"), Stop);
        Assert.True((await browser.PostAsJsonAsync(new Uri(data, "/v1/runs"), told, Stop)).IsSuccessStatusCode);
        told = await UntilAsync(browser, data, page => page.GetProperty("queued").GetArrayLength() > 0);
        Assert.Equal("trial-2", told.GetProperty("queued")[0].GetString());

        using var own = new PageProcess(cluster.KitOf("node-1"));
        using var site = new HttpClient();
        await site.GetStringAsync(own.Link, Stop);
        data = new Uri(new Uri(own.Link), "/v1/page");
        told = await site.GetFromJsonAsync<JsonElement>(data, Stop);
        Assert.Equal(["node-1"], NamesIn(told));
        Assert.Contains(">node-1<", TimelineIn(told), StringComparison.Ordinal);
        Assert.DoesNotContain("node-0", TimelineIn(told), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.BadRequest, (await site.GetAsync(new Uri(data, "?page=-1"), Stop)).StatusCode);
        Assert.Equal((0, JsonValueKind.Null), (told.GetProperty("siteCount").GetInt32(), told.GetProperty("best").ValueKind));
        Assert.False(told.GetProperty("mayWish").GetBoolean());
        Assert.Equal(0, told.GetProperty("queued").GetArrayLength());
        Assert.Equal(HttpStatusCode.Forbidden, (await site.GetAsync(new Uri(data, "/v1/page/next-run"), Stop)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await site.GetAsync(new Uri(data, "/v1/page/report?run=trial"), Stop)).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await browser.GetAsync(new Uri(new Uri(link), "/v1/page/report?run=trial"), Stop)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await site.PostAsJsonAsync(new Uri(data, "/v1/runs/trial/wish"), new { wish = "run" }, Stop)).StatusCode);
    }

    [Fact]
    public async Task A_page_that_is_opened_before_its_seed_says_why_it_waits_and_then_shows_the_run()
    {
        using var cluster = new Cluster(Run);
        using var page = new PageProcess(cluster.Operator());
        using var browser = new HttpClient();
        using HttpResponseMessage waiting = await browser.GetAsync(page.Link, Stop);
        Assert.Equal((HttpStatusCode.BadGateway, "text/html"), (waiting.StatusCode, waiting.Content.Headers.ContentType?.MediaType));
        string text = await waiting.Content.ReadAsStringAsync(Stop);
        Assert.All(["http-equiv=\"refresh\"", $"nothing is listening at localhost:{cluster.Port()}"], words => Assert.Contains(words, text, StringComparison.Ordinal));

        cluster.Seed().Until("serving");
        Assert.Contains("<title>FedActors</title>", await browser.GetStringAsync(waiting.RequestMessage!.RequestUri, Stop), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_browser_shows_run_sites_and_rounds()
    {
        string? browser = Browsers.FirstOrDefault(name => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Any(place => File.Exists(Path.Combine(place, name))));
        Assert.SkipWhen(browser is null, "There is no Chromium on this machine.");

        // This model is too large to travel inside the tasks and offers.
        using var cluster = new Cluster(Run + "\nmodel { kind = mlp, hidden = [600, 600] }");
        Site seed = cluster.Seed();
        cluster.Node(0, Cluster.Paced);
        cluster.Node(1);
        seed.UntilRound(3);
        using var page = new PageProcess(cluster.Operator());

        using Process shown = Process.Start(new ProcessStartInfo(browser!, ["--headless=new", "--no-sandbox", "--disable-gpu", $"--user-data-dir={cluster.KitOf("browser")}", "--enable-logging=stderr", "--virtual-time-budget=3000", "--dump-dom", page.Link])
            { RedirectStandardOutput = true, RedirectStandardError = true })!;
        Task<string> complaints = shown.StandardError.ReadToEndAsync(Stop);
        string text = Tags().Replace(await shown.StandardOutput.ReadToEndAsync(Stop), " ");
        await shown.WaitForExitAsync(Stop);
        Assert.All(["federation hospitals", "node-0", "node-1", "Round", "of 100,000", "Accuracy"], word => Assert.Contains(word, text, StringComparison.Ordinal));
        Assert.Matches("round 2: (waiting to start [0-9.]+ s, )?downloading [0-9.]+ s, training [0-9.]+ s, uploading", text);
        Assert.DoesNotContain("Content Security Policy", await complaints, StringComparison.Ordinal);
    }

    private static async Task<JsonElement> UntilAsync(HttpClient browser, Uri data, Func<JsonElement, bool> isThere)
    {
        for (int tries = 0; ; tries++)
        {
            JsonElement told = await browser.GetFromJsonAsync<JsonElement>(data, Stop);
            if (isThere(told))
            {
                return told;
            }

            Assert.True(tries < 1200, $"In four minutes the dashboard never showed the expected data: {told}");
            await Task.Delay(200, Stop);
        }
    }

    private static string? TimelineIn(JsonElement told) => told.GetProperty("timeline").GetProperty("html").GetString();

    private static IEnumerable<string> NamesIn(JsonElement told) => told.GetProperty("sites").EnumerateArray().Select(site => site.GetProperty("name").GetString()!).Order(StringComparer.Ordinal);

    [GeneratedRegex("<script>.*?</script>|<style>.*?</style>|<[^>]*>", RegexOptions.Singleline)]
    private static partial Regex Tags();

    /// <summary>Runs <c>fedactors page</c> until it is disposed.</summary>
    internal sealed class PageProcess : IDisposable
    {
        private readonly Process _process;

        public PageProcess(string kit)
        {
            string program = Shared.BuiltProgram.PathOf("FedActors.Cli");
            _process = Process.Start(new ProcessStartInfo("dotnet", [program, "page", "--kit", kit, "--no-browser"]) { RedirectStandardOutput = true })!;
            Link = _process.StandardOutput.ReadLine()!.Split(' ')[0];
        }

        public string Link { get; }

        public void Dispose()
        {
            _process.Kill();
            _process.WaitForExit();
            _process.Dispose();
        }
    }
}
