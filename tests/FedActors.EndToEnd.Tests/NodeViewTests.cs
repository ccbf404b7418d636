using System.Text;
using System.Text.Json;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Sites.Records;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>The view of nodes in <c>members</c> and the dashboard, and who may see it.</summary>
public sealed class NodeViewTests : IDisposable
{
    private const string Endless = "model.kind = logistic, data.label = died, training.epochs = 1, run.rounds = 100000";
    private const string Withholds = "node.policy.tell-machine=false";

    private readonly StandingCluster _federation = new(3);

    private Cluster Cluster => _federation.Cluster;

    public void Dispose() => _federation.Dispose();

    [Fact]
    public async Task Without_a_run_only_operators_see_the_machines_that_the_sites_have_logged()
    {
        _federation.Seed();
        _federation.Node(0, "training.device=cpu");
        _federation.Node(1, Withholds);
        Until("both reports", () => (Text(FindNode(0), "report"), Text(FindNode(1), "report")) is ("sent", "withheld"));

        Assert.Equal(($"{Environment.ProcessorCount}", "cpu"), (Text(FindNode(0), "cores"), Text(FindNode(0), "device")));
        Assert.Equal("", Text(FindNode(1), "cores") + Text(FindNode(1), "memoryBytes") + Text(FindNode(1), "device"));
        string table = OperatorCommand.Run("members", "--kit", Cluster.Operator());
        Assert.Matches(@"node-0 +\d+\.\d+\.\d+\S* +\d+ +[\d.]+ GB +cpu", table);
        Assert.Contains("node-1: the site's policy withholds", table, StringComparison.Ordinal);
        Assert.Contains("\"memory\"", await ReadAsync(Cluster.Operator(), AdminPaths.PageData), StringComparison.Ordinal);
        Assert.StartsWith("reported its machine", Assert.Single(ReadReleases(0)).Summary, StringComparison.Ordinal);
        Assert.Empty(ReadReleases(1));
        Assert.DoesNotMatch("memory|cores|\"nodes?\":", await ReadAsOthersAsync(AdminPaths.Members, AdminPaths.PageData));
    }

    [Fact]
    public async Task A_slowed_node_has_one_cause_on_every_screen_of_an_operator_and_a_site_that_withholds_takes_part()
    {
        _federation.Seed();
        _federation.Node(0, "node.emulate.speed=60");
        _federation.Node(1);
        _federation.Node(2, Withholds);
        _federation.Start("slow", $"{Endless}, run {{ cohort = all, members-min = 3, deadline = 1h }}");
        Until("the cause", () => Text(FindNode(0), "slowCause") == "training");
        _federation.Ask("pause");
        _federation.Await("slow", "paused");

        string kit = Cluster.Operator();
        string[] screens =
        [
            OperatorCommand.Run("members", "--kit", kit), OperatorCommand.Run("status", "--kit", kit),
            await ReadAsync(kit, AdminPaths.PageData),
        ];
        Assert.All(screens, screen => Assert.Matches(@"node-0[^""]*its\s+training\s+is\s+too\s+slow", screen));
        Assert.Equal(("", "withheld"), (Text(FindNode(2), "task"), Text(FindNode(2), "report")));
        Assert.All(_federation.Rounds("slow"), round => Assert.Equal("3", Text(round, "accepted")));
        Assert.Contains(ReadReleases(0), entry => entry.Run == "slow" && entry.Summary.Contains("report its speed"));
        string others = await ReadAsOthersAsync(AdminPaths.Members, AdminPaths.PageData, AdminPaths.Centres("slow"));
        Assert.Contains("\"slowCause\":\"computing\"", others, StringComparison.Ordinal);
        Assert.DoesNotMatch("(?i)trainingSeconds|examples/s|\"slowCause\":\"training\"|too slow(?! or)", others);
    }

    [Fact]
    public void A_secret_sample_shows_neither_tasks_nor_times()
    {
        _federation.Seed();
        Array.ForEach([0, 1, 2], site => _federation.Node(site, "node.emulate.overhead=1s", Cluster.AllowsUnmasked));
        (int code, string errors) = _federation.Start("secret", """
            data.schema { label = died, classes = [no, yes], columns = [{ name = age, kind = number, mean = 60, deviation = 15 }] }
            model.kind = logistic, data.label = died, run { rounds = 1000, cohort = 2, uploads-min = 1, members-min = 3 }
            privacy { mechanism = central, noise-multiplier = 100, epsilon = 50, delta = 1e-3 }
            """);
        Assert.True(code == 0, errors);

        Until("four rounds", () =>
        {
            Assert.All(_federation.Ask("members").GetProperty("members").EnumerateArray(), site =>
            {
                Assert.DoesNotMatch("working|idle", Text(site, "state"));
                Assert.Equal("", Text(site, "task") + Text(site.GetProperty("node"), "task"));
            });
            return _federation.Rounds("secret").Length >= 4;
        });
        Assert.Equal("sent", Text(FindNode(0), "report"));
    }

    [Fact]
    public async Task A_report_is_bounded_plain_text_and_absurd_numbers_are_refused()
    {
        _federation.Seed();
        Stop(_federation.Node(0));
        string kit = Cluster.KitOf("node-0"), hostile = $@"\u001b[2J\n<img src=x>\u202e{new string('x', 5000)}";
        const string Task = """{"trainingSeconds":"NaN","waitingSeconds":0,"transferSeconds":0,"replySeconds":0}""";
        string[] absurd =
        [
            "null", "[]", """{"software":"a","machine":{"cores":-1,"memoryBytes":1,"device":"cpu"}}""",
            """{"software":"a","machine":{"cores":1,"memoryBytes":9223372036854775807,"device":"cpu"}}""",
            $$"""{"software":"a","runs":[{"run":"r","tasks":[{{Task}}]}]}""", """{"software":"a","runs":[null]}""",
            """{"software":"a","runs":[{"run":"r","tasks":[null]}]}""",
        ];

        string report = $$$"""{"software":"{{{hostile}}}","machine":{"cores":1,"memoryBytes":1,"device":"{{{hostile}}}"}}""";
        Assert.Equal(200, (await SendAsync(kit, AdminPaths.Machine, report)).Status);
        foreach (string body in absurd)
        {
            Assert.Equal(400, (await SendAsync(kit, AdminPaths.Machine, body)).Status);
        }

        string bounded = "?[2J?<img src=x>?".PadRight(MachineReport.TextLengthMax, 'x');
        Assert.Equal((bounded, bounded), (Text(FindNode(0), "release"), Text(FindNode(0), "device")));
    }

    private JsonElement FindNode(int site) => _federation.Ask("members").GetProperty("members").EnumerateArray()
        .Single(member => Text(member, "name") == $"node-{site}").GetProperty("node");

    private SiteLogEntry[] ReadReleases(int site) =>
    [
        .. SiteLog.Read(Path.Combine(Cluster.KitOf($"node-{site}"), "state")).Where(entry => entry.Event == SiteLogEvent.Release),
    ];

    private async Task<string> ReadAsOthersAsync(params string[] paths)
    {
        string[] kits =
            [Cluster.Person(PeerRole.Researcher, "anna"), Cluster.Person(PeerRole.Auditor, "ida"), Cluster.KitOf("node-1")];
        return string.Concat(await Task.WhenAll(kits.SelectMany(_ => paths, ReadAsync)));
    }

    private async Task<string> ReadAsync(string kit, string path) =>
        Encoding.UTF8.GetString((await SendAsync(kit, path, body: null)).Body);

    private async Task<SeedAnswer> SendAsync(string kit, string path, string? body)
    {
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(kit)));
        return await new SeedClient(transport, [Cluster.Address(1)]).PassOnAsync(
            body is null ? HttpMethod.Get : HttpMethod.Put, path, body is null ? null : Encoding.UTF8.GetBytes(body),
            TestContext.Current.CancellationToken);
    }
}
