using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Lifecycle;
using FedActors.Core.Projects;
using FedActors.Core.Rounds;
using FedActors.Core.Training;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Federation.Code;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Server;
using FedActors.Network.Tabular;
using FedActors.Network.Wire;
using FedActors.Reports.Views;
using FedActors.Seed.Hosting;
using FedActors.Seed.Membership;
using FedActors.Seed.Operations;
using FedActors.Seed.Regions;
using FedActors.Seed.Registration;
using FedActors.Seed.State;
using FedActors.Seed.Tabular;
using FedActors.Seed.Tabular.Briefs;
using FedActors.Seed.Tabular.Parents;
using FedActors.Sites.Terms;
using FedActors.Storage;
using FedActors.Storage.Opening;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;
using Shared;

namespace FedActors.Seed.Tests.Operations;

/// <summary>
/// A leader's real routes. Project heart has anna, carl and the site north. Everything of bruno's project is called "kidney".
/// </summary>
public sealed partial class AccessTests : IDisposable
{
    private static readonly string[] Callers = ["seed-1", "olga", "anna", "ida", "north"];
    private static readonly string[] Runs = ["annas", "carls", "kidney-run"];

    private static readonly Project Heart =
        new("heart", "a purpose", [new("anna", ""), new("carl", "")], new DateOnly(2099, 1, 1)) { Sites = ["north", "south"] };

    private readonly TestFederation _federation = new();
    private readonly HostLog _log = new(new LogOptions(), TextWriter.Null, TimeProvider.System);
    private readonly SeedIncarnation _self = new("seed-1", Guid.NewGuid());
    private readonly SeedState _state = new(() => new Instant(0), Options("kidney-run"));
    private readonly Dictionary<string, PeerTransport> _transports = [];
    private readonly StoreConnection _store;
    private readonly StopRequest _stop = new();
    private readonly ServiceProvider _services;
    private readonly SeedNetwork _network;
    private readonly Epoch _epoch;

    public AccessTests()
    {
        _federation.Seed();
        _federation.Operator();
        Array.ForEach(["north", "south", "west"], site => _federation.Node(site));
        Array.ForEach(["anna", "dora"], name => _federation.Issue(new IssueOrder { Role = PeerRole.Researcher, Name = name }));
        _federation.Issue(new IssueOrder { Role = PeerRole.Auditor, Name = "ida" });
        var address = new StoreAddress.Sqlite(Path.Combine(_federation.Path, "store"));
        _store = new StoreConnection("store", () => StoreFactory.Open(address, new StoreOptions()), _log, TimeProvider.System);
        Assert.True(_store.TryOpen());
        SeedOptions options = SeedSettings.Defaults with
        {
            Federation = Options("kidney-run"), Listen = "127.0.0.1:0", State = Path.Combine(_federation.Path, "state"),
            Limits = new() { RunsMax = 3, RequestsPerSecond = 1e6 }, Kit = _federation.KitOf("seed-1"), Store = "sqlite:store",
        };

        // The dashboard's news stay empty, because they would quote the refusals of earlier requests.
        _services = new ServiceCollection().AddSeed(new SeedNodeSetup(options, _log, _stop)).AddTables()
            .AddSingleton(_store).AddSingleton(_state).AddSingleton(new RecentNews(TimeProvider.System)).BuildServiceProvider();
        _network = _services.GetRequiredService<SeedNetwork>();
        _network.StartAsync().GetAwaiter().GetResult();
        _epoch = Store.Lease.Claim(new LeaseClaim(_self, _network.Address, TimeSpan.FromHours(1))).Epoch;
        _state.Lead("seed-1", _network.Address, _epoch);
        StoredProjects.TrySave(Store, Heart);
        StoredProjects.TrySave(Store, Heart with { Name = "kidney", People = [new("bruno", "")], Sites = ["west"] });
        Add(new("annas", RunKind.Training) { Owner = "anna", Project = "heart", Accepted = ["north"], IsConcurrent = true });
        Add(new("carls", RunKind.Training) { Owner = "carl", Project = "heart", Accepted = ["north"], IsConcurrent = true });
        Add(new("kidney-run", RunKind.Training) { Owner = "bruno", Project = "kidney", Accepted = ["west"] });
    }

    private FederationStore Store => _store.Store;

    public void Dispose()
    {
        Array.ForEach([.. _transports.Values], each => each.Dispose());
        _services.GetRequiredService<BackgroundWork>().DrainAsync(TimeSpan.FromMinutes(1)).GetAwaiter().GetResult();
        _services.DisposeAsync().AsTask().GetAwaiter().GetResult();
        IDisposable[] all = [_state, _store, _stop, _log, _federation];
        Array.ForEach(all, each => each.Dispose());
    }

    [Fact]
    public void Every_endpoint_has_a_rule() => Assert.All(_network.Routes, route => Assert.True(
        route.Metadata.GetMetadata<IAllowAnonymous>() is not null
        || (route.Metadata.GetMetadata<AuthorizationPolicy>() is { } policy && Enum.IsDefined(Access.OperationOf(policy))),
        $"{route.DisplayName} needs a policy from Access, or AllowAnonymous."));

    [Fact]
    public async Task The_OpenAPI_description_has_the_routes_of_the_manual_and_its_references_resolve()
    {
        static string Key(string method, string path) =>
            $"{method.ToUpperInvariant()} {Regex.Replace(path, @"\{.*\}", "{}")}";
        string text = (await Send("ida", "GET", AdminPaths.OpenApi)).Body;
        JsonNode api = JsonNode.Parse(text)!;

        Assert.Equal(
            Table().Select(row => Key(row.Method, row.Path)).Order(),
            api["paths"]!.AsObject().SelectMany(path => path.Value!.AsObject().Select(one => Key(one.Key, path.Key))).Order());
        Assert.Equal("""["seed","operator","researcher"]""", api["paths"]!["/v1/runs"]!["post"]!["x-roles"]!.ToJsonString());
        Assert.NotNull(api["components"]!["schemas"]!["RunRow"]!["properties"]!["project"]);
        Assert.All(Regex.Matches(text, "\"#/([^\"]*)"), reference =>
            Assert.NotNull(reference.Groups[1].Value.Split('/').Aggregate((JsonNode?)api, (node, step) => node?[step])));
    }

    [Fact]
    public async Task Every_role_gets_from_every_route_what_the_manual_says()
    {
        List<string> wrong = [];
        foreach ((string path, string method, string[] cells) in Table())
        {
            foreach ((string who, string cell, string run) in
                Callers.Zip(cells).SelectMany(pair => Runs.Select(run => (pair.First, pair.Second, run))))
            {
                bool isAllowed = cell switch
                {
                    "yes" or "filtered" => true,
                    "no" => false,
                    "own" => run == "annas",
                    "project" or "accepted" => run != "kidney-run",
                    _ => throw new InvalidDataException($"The table has the unknown cell '{cell}'."),
                };
                (int status, string body) = await Try(who, method, path, run);
                bool isRefused = status is 403 or 405 || body.Contains("There is no run named", StringComparison.Ordinal)
                    || (status == 404 && path.StartsWith(WirePaths.Blobs, StringComparison.Ordinal));
                bool leaks = who == "anna" && isAllowed && body.Contains("kidney", StringComparison.Ordinal) && path != "/";
                if (isRefused == isAllowed || leaks || status is 500 or 429
                    || body.Contains(Reasons.StoreUnavailable, StringComparison.Ordinal))
                {
                    wrong.Add($"{who} {method} {path} for {run}: expected '{cell}', found {status} {body}");
                }
            }
        }

        Assert.True(wrong is [], string.Join('\n', wrong));
    }

    [Fact]
    public async Task A_hidden_run_gets_the_same_answers_as_an_absent_one()
    {
        IEnumerable<(string Path, string Method)> routes = Table().Where(row => row.Cells[2] is "project" or "own")
            .Select(row => (row.Path, row.Method)).Append(("/v1/runs?before={run}", "GET"));
        foreach ((string path, string method) in routes)
        {
            (int status, string body) = await Try("anna", method, path, "kidney-run");
            body = body.Replace("kidney", "absent", StringComparison.Ordinal)
                .Replace(BlobOf("kidney-run").Short, BlobOf("absent-run").Short, StringComparison.Ordinal);
            Assert.Equal(await Try("anna", method, path, "absent-run"), (status, body));
        }
    }

    [Fact]
    public async Task Lists_defaults_and_messages_name_no_run_of_another_project()
    {
        var waiting = new LifecycleState.Waiting(WaitReason.PrivacyBudget, ["kidney-run"]);
        Add(new("waits", RunKind.Training) { Owner = "anna", IsConcurrent = true }, waiting);
        Add(new("over", RunKind.Training) { Owner = "anna", IsConcurrent = true },
            LifecycleState.Ended.Of(RunEndReason.RoundsDone, "done"));
        Add(new("kidney-study", RunKind.Analysis) { Owner = "bruno" }, new LifecycleState.Queued(),
            "analysis { kind = glm, family = binomial, formula = \"died ~ age\" }");
        string[] lists =
        [
            "/v1/status", "/v1/runs", "/v1/runs?limit=1", "/v1/runs?project=kidney", "/v1/projects", "/v1/results", "/healthz",
            "/v1/page", "/v1/page?show=kidney-run", "/v1/page?show=waits", "/v1/page/next-run", "/v1/runs/waits/status",
        ];
        (string, string, string?)[] requests =
        [
            .. lists.Select(path => ("GET", path, (string?)null)), ("POST", "/v1/runs/over/wish", """{"wish":"pause"}"""),
            ("POST", AdminPaths.StartNow, """{"settings":"name = more, data.source = declared"}"""),
        ];
        foreach ((string method, string path, string? body) in requests)
        {
            Assert.Contains("kidney", (await Send("olga", method, path, body)).Body, StringComparison.Ordinal);
            foreach (string who in (string[])["anna", "dora"])
            {
                (int status, string answer) = await Send(who, method, path, body);
                Assert.True(status < 500 && !answer.Contains("kidney", StringComparison.Ordinal), $"{who} {path}: {answer}");
            }
        }

        Assert.Equal(["annas", "carls", "waits", "over"], await Listed("anna", new()));
        Assert.Equal(["over"], await Listed("anna", new() { Limit = 1 }));
        Assert.Equal(["annas", "carls"], await Listed("ida", new() { Project = "heart" }));
        Assert.Empty(await Listed("dora", new()));
    }

    [Fact]
    public async Task Sub_runs_follow_their_parent_and_a_researcher_who_leaves_a_project_loses_its_runs()
    {
        Add(new("part", RunKind.Fold) { Parent = "carls" });
        Add(new("kidney-part", RunKind.Fold) { Parent = "kidney-run", Owner = "anna" });
        Assert.Equal(["annas", "carls", "part"], await Listed("anna", new() { HasSubRuns = true }));

        await Client("olga").SaveProjectAsync(Heart with { People = [new("carl", "")] }, TestContext.Current.CancellationToken);
        Assert.Empty(await Listed("anna", new() { HasSubRuns = true }));
    }

    [Theory]
    [InlineData("include", "cannot include")]
    [InlineData("model.from =", "cannot name a file")]
    public async Task A_researchers_run_cannot_read_a_file_of_the_seed_node(string setting, string reason)
    {
        string file = Path.Combine(_federation.Path, "own.conf");
        File.WriteAllText(file, "description = kidney");
        ProblemException refused = await Assert.ThrowsAsync<ProblemException>(() => Client("anna").StartAsync(
            $"name = more, data.source = declared\n{setting} \"{file}\"", TestContext.Current.CancellationToken));
        Assert.Contains(reason, refused.Problem.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, false, "north", "north")]
    [InlineData(true, false, "north south", "north south")]
    [InlineData(false, true, "north south west", "")]
    public async Task A_site_gets_what_it_accepted_or_what_its_project_shares(
        bool shares, bool isOptional, string models, string results)
    {
        StoredProjects.TrySave(Store, Heart with { SharesResults = shares, IsOptional = isOptional });
        foreach (string site in (string[])["north", "south", "west"])
        {
            bool getsModel = models.Split(' ').Contains(site);
            Assert.Equal(getsModel ? 200 : 403, (await Send(site, "GET", AdminPaths.Schema("annas"))).Status);
            Assert.Equal(getsModel ? 200 : 403, (await Send(site, "GET", $"{WirePaths.Blobs}{BlobOf("annas")}")).Status);
            Assert.Equal(getsModel, JsonNode.Parse((await Send(site, "GET", "/v1/page?show=annas")).Body)!["run"] is not null);
            Assert.Equal(results.Split(' ').Contains(site), (await Send(site, "GET", "/v1/results?run=annas")).Status != 403);
            Assert.Equal(site == "west" ? "kidney" : "heart",
                Assert.Single(await Client(site).ProjectsAsync(TestContext.Current.CancellationToken)).Name);
        }
    }

    [Fact]
    public async Task Members_names_an_older_node_until_it_is_upgraded()
    {
        async Task<string> StateOfNorth() => JsonSerializer
            .Deserialize((await Send("olga", "GET", AdminPaths.Members)).Body, AdminJson.Default.IReadOnlyListMemberRow)!
            .Single(member => member.Name == "north").State;

        await Send("north", "GET", $"{AdminPaths.Brief}?protocol={ProtocolVersion.Current - 1}");
        Assert.Equal("outdated: upgrade its node", await StateOfNorth());
        Assert.Empty(_services.GetRequiredService<SeedView>().Sites.Roster().Connected);

        await Send("north", "GET", $"{AdminPaths.Brief}?protocol={ProtocolVersion.Current}");
        Assert.Equal(MemberStates.Connected, await StateOfNorth());
    }

    [Fact]
    public async Task A_site_outside_the_project_gets_no_description_session_or_model_although_it_claims_acceptance()
    {
        BriefBoard board = Offer(RunDescription.Of(Options("annas", "description = secret")), RunStage.Train);
        foreach ((string site, bool isInside) in (ValueTuple<string, bool>[])[("west", false), ("south", true)])
        {
            (int status, string brief) = await Send(
                site, "PUT", $"{AdminPaths.Brief}?protocol={ProtocolVersion.Current}", """{"decision":"accepted","run":"annas"}""");
            board.Decisions.Join(site);

            Assert.Equal((200, isInside), (status, brief.Contains("secret", StringComparison.Ordinal)));
            Assert.Equal(
                isInside, _network.Lanes.Default.Sessions.Tables!.RefusalOfOutsider(_federation.Load(site).Identity) is null);
            Assert.Equal(isInside ? 200 : 403, (await Send(site, "GET", $"{WirePaths.Blobs}{BlobOf("annas")}")).Status);
        }

        Assert.Equal(["south"], board.Decisions.Accepted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_region_declines_the_run_of_a_binding_project_with_the_reason(bool isOptional)
    {
        var run = RunDescription.Of(Options("annas"));
        SiteKit anna = _federation.Load("anna");
        Project project = Heart with { People = [new("anna", KeyDigest.Of(anna.Certificate))], IsOptional = isOptional };
        string signed = new SignedRequest("", project.ToJson(), "anna", default, run).Sign(anna.Certificate);
        var heard = new TaskCompletionSource<SiteVerdict>(TaskCreationOptions.RunContinuationsAsynchronously);
        Offer(run with { Signed = signed }, RunStage.Wait, verdict => heard.TrySetResult(verdict));
        using var stop = new StopRequest();
        using var done = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var region = new RunAbove(
            SeedSettings.Defaults with { Upstream = [_network.Address] }, _federation.Load("north"), _log, stop);

        Task following = new ParentBriefs(region, SeedSettings.Defaults.Federation, _log).NextAsync(null, _ => { }, done.Token);
        SiteVerdict first = await heard.Task.WaitAsync(done.Token);
        await done.CancelAsync();

        Assert.Equal(isOptional ? Acceptance.Accepted : Acceptance.Declined, first.Decision);
        Assert.Equal(!isOptional, first.IsFinal && first.Text!.StartsWith("a region cannot", StringComparison.Ordinal));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    [Fact]
    public async Task A_researcher_starts_only_from_weights_that_they_have_uploaded_or_may_fetch()
    {
        const string Header = """{"w":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}""";
        string file = $"{(char)Header.Length}\0\0\0\0\0\0\0{Header}\0\0\0\0";
        async Task<bool> IsRefused(string who, string blob) => (await Send(who, "POST", AdminPaths.Runs,
            $$"""{"settings":"name = more, data.source = declared, model.from = \"sha256:{{BlobOf(blob)}}\""}"""))
            .Body.Contains("none of your runs or uploads", StringComparison.Ordinal);

        Assert.Equal(200, (await Send("anna", "PUT", $"{AdminPaths.FirstModels}/{BlobOf(file)}", file)).Status);
        Assert.NotEqual(200, (await Send("anna", "PUT", $"{AdminPaths.FirstModels}/{BlobOf("kidney-run")}", file)).Status);

        Assert.True(await IsRefused("anna", "kidney-run"));
        Assert.True(await IsRefused("anna", "absent"));
        Assert.True(await IsRefused("dora", file));
        Assert.False(await IsRefused("anna", file));
        Assert.False(await IsRefused("anna", "carls"));
        Assert.False(await IsRefused("olga", "kidney-run"));
    }

    [Fact]
    public async Task A_run_brings_only_a_valid_archive_of_its_owner_which_a_site_downloads_within_a_limit()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        var code = CodeArchive.Of(new(ModelKind.Python, "a.py"), [new("a.py", "pass"u8.ToArray())]);
        string file = Path.Combine(_federation.Path, "code.tar");
        async Task<bool> IsRefused(string who, Sha256Digest blob) => (await Assert.ThrowsAsync<ProblemException>(() =>
            Client(who).StartAsync(
                "data.source = none, model { kind = python, script = a.py, named-code.name = a.py }\n"
                + $"model.named-code.archive = \"{blob}\"",
                cancellation))).Problem.Detail.Contains("has this code", StringComparison.Ordinal);

        await Assert.ThrowsAsync<ProblemException>(() => Client("anna").KeepCodeAsync(BlobOf("kidney-run"), code.Bytes));
        await Assert.ThrowsAsync<ProblemException>(() => Client("anna").KeepCodeAsync(BlobOf("text"), "text"u8.ToArray()));
        await Client("anna").KeepCodeAsync(code.Digest, code.Bytes);
        Assert.True(await IsRefused("anna", BlobOf("kidney-run")));
        Assert.True(await IsRefused("dora", code.Digest));
        Assert.False(await IsRefused("anna", code.Digest));

        await Assert.ThrowsAsync<Core.MalformedInputException>(
            () => Client("south").DownloadAsync(code.Digest, file, code.Bytes.Length - 1, cancellation));
        Assert.Empty(Directory.GetFiles(_federation.Path, "code.tar*"));
        await Client("south").DownloadAsync(code.Digest, file, code.Bytes.Length, cancellation);
        Assert.Equal(code.Digest, CodeArchive.Open(file, null).Digest);
    }

    [Fact]
    public async Task Advice_names_the_holder_of_a_budget_if_the_caller_sees_that_run()
    {
        Add(new("waits", RunKind.Training) { Owner = "anna", IsConcurrent = true },
            new LifecycleState.Waiting(WaitReason.PrivacyBudget, ["carls"]));
        Assert.Contains("for run carls", (await Send("anna", "GET", "/v1/runs/waits/status")).Body, StringComparison.Ordinal);

        StoredProjects.TrySave(Store, Heart with { People = [new("carl", "")] });
        string hidden = (await Send("anna", "GET", "/v1/runs/waits/status")).Body;
        Assert.Contains("for another run", hidden, StringComparison.Ordinal);
        Assert.DoesNotContain("carls", hidden, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, null, false)]
    [InlineData(false, "Considering", false)]
    [InlineData(true, "Waiting", true)]
    [InlineData(false, null, true)]
    public void Advice_drops_no_site_that_is_only_preparing(bool isStarting, string? decision, bool drops)
    {
        Add(new("study", RunKind.Analysis) { IsConcurrent = true },
            isStarting ? new LifecycleState.Running(RunStep.FixCohort) : new LifecycleState.Waiting(WaitReason.Sites, ["north"]));
        RunProgress run = _state.Find("study")!;
        run.Wait(new RunNotice.SitesMissing(["north"], 4, IsFixed: false));
        run.Decisions = new SiteDecisions(TimeProvider.System);
        run.Decisions.Hear(new("north", Enum.Parse<Acceptance>(decision ?? "Accepted")));

        Assert.Equal(drops, run.Status()!.Next!.Contains("--without north", StringComparison.Ordinal));
    }

    private BriefBoard Offer(RunDescription run, RunStage stage, Action<SiteVerdict>? heard = null)
    {
        BriefBoard board = ((BriefAnnouncer)_network.Lanes.Default.Announcer).Board;
        board.Begin(_state.Find(run.Run)!.Decisions = new(TimeProvider.System) { Subject = new(true, Heart), Changed = heard });
        board.Describe(run);
        board.Post(new RunBrief(run.Run, stage));
        return board;
    }

    private static IEnumerable<(string Path, string Method, string[] Cells)> Table() =>
        from line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "../../../../docs/reference/http-api.md"))
            .SkipWhile(line => !line.StartsWith("| Route | Method | Seed node |", StringComparison.Ordinal))
            .TakeWhile(line => line.Length > 0).Skip(2)
        let cells = line.Split('|', StringSplitOptions.TrimEntries)
        from path in cells[1].Split(", ")
        from method in cells[2].Split(", ")
        select (path.Trim('`').Split('?')[0], method == "WebSocket" ? "GET" : method, cells[3..8]);

    private static FederationOptions Options(string name, string more = "") =>
        TabularSettings.Reader.ReadText($"name = {name}, data.source = declared\n{more}", "run.conf");

    private static Sha256Digest BlobOf(string run) => Sha256Digest.Of(Encoding.UTF8.GetBytes(run));

    private void Add(RunRecord record, LifecycleState? state = null, string settings = "")
    {
        FederationOptions options = Options(record.Name, settings);
        record = record with { State = state ?? new LifecycleState.Running(RunStep.Train), Address = RunAddress.Named };
        Store.Records.TryAdd(StartedRuns.Registration(options), record);
        _state.Add(options, record).Resume(_epoch, null, RunWish.Run);
        if (state is null)
        {
            Store.Blobs.Put(BlobOf(record.Name), file => file.Write(Encoding.UTF8.GetBytes(record.Name)));
            RoundRecord first = Records.Make(1, _epoch, null, run: record.Name) with { NextModel = BlobOf(record.Name) };
            Assert.Equal(CommitOutcome.Committed, Store.OpenJournal(_self).Append(first));
        }
    }

    /// <summary>Names the run in every way that a route accepts. A start names the run's project.</summary>
    private Task<(int Status, string Body)> Try(string who, string method, string path, string run)
    {
        string project = run.Split('-') is [var first, _] ? first : "heart";
        path = path.Replace("{run}", run, StringComparison.Ordinal)
            .Replace("{sha256}", $"{BlobOf(run)}", StringComparison.Ordinal);
        string query = path is AdminPaths.Members or AdminPaths.Results or AdminPaths.PageNextRun or AdminPaths.PageReport
            ? $"?run={run}" : path == AdminPaths.PageData ? $"?show={run}" : "";
        if (path is AdminPaths.Brief or WirePaths.Cluster || (path, method) is (WirePaths.ConcurrentRuns, "GET"))
        {
            query = $"?protocol={ProtocolVersion.Current}";
        }

        string body = path is AdminPaths.Runs or AdminPaths.StartNow
            ? $$"""{"settings":"name = annas, data.source = declared, project = {{project}}"}""" : "null";
        return Send(who, method, path + query, method is "POST" or "PUT" ? body : null);
    }

    private async Task<(int Status, string Body)> Send(string who, string method, string path, string? body = null)
    {
        SeedAnswer answer = await Client(who).PassOnAsync(
            new HttpMethod(method), path, body is null ? null : Encoding.UTF8.GetBytes(body),
            TestContext.Current.CancellationToken);
        return (answer.Status, Encoding.UTF8.GetString(answer.Body));
    }

    private async Task<IEnumerable<string>> Listed(string who, RunFilter filter) =>
        (await Client(who).RunsAsync(filter, TestContext.Current.CancellationToken)).Select(run => run.RunId);

    private SeedClient Client(string who) => new(
        _transports.GetValueOrDefault(who) ?? (_transports[who] = new PeerTransport(new SiteCredentials(_federation.Load(who)))),
        [_network.Address]);
}
