using FedActors.Reports.Summaries;
using FedActors.Reports.Timeline;
using FedActors.Sites.Records;
using FedActors.Storage;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>All sites have cracks and dents. Only site 3 has rust, and only site 4, which comes late, has warped parts.</summary>
public sealed class ChurnClusterTests : IDisposable
{
    private static readonly string[] Defects = ["crack", "dent", "rust", "warp"];

    private readonly StandingCluster _cluster = new(sites: 4);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_masked_model_finds_every_class_after_a_straggler_a_death_a_newcomer_and_a_killed_leader()
    {
        HostProcess leader = _cluster.Leading(_cluster.Cluster.SeedProcess(_cluster.Sites));
        HostProcess holder = _cluster.Cluster.NodeProcess(3, Configure(3));
        Start(0);
        Start(1);
        Start(2, Cluster.Paced);
        _cluster.Ask("start", "--label", "defect", "--model", "mlp", "--masks", "--set", "name=parts");

        leader.UntilRound(20);
        holder.Kill();
        Start(4, "node.policy.permissions=[new-categories]");
        leader.UntilRound(leader.Await("model-grown").Int("round") + 2);
        leader.Kill();
        _cluster.Seed();

        _cluster.Await("parts", "finished");
        Assert.All(Enumerable.Range(0, Defects.Length), defect => Assert.InRange(MeasureRecall(defect), 0.7, 1));
        Assert.Contains("omits the test rows of node-3, and does not cover the class rust", ReadSummary());
    }

    [Fact]
    public void A_contest_ends_unattended_after_a_straggler_a_newcomer_a_death_and_a_killed_leader()
    {
        const string Consent = "node.policy.permissions=[own-sums, new-categories]";
        HostProcess leader = _cluster.Leading(_cluster.Cluster.SeedProcess(_cluster.Sites));
        HostProcess dying = _cluster.Cluster.NodeProcess(0, [.. Configure(0), Consent]);
        Start(1, Consent);
        Start(2, Consent, "node.emulate.speed=700");
        Start(3, Consent);
        _cluster.Ask("start", "--label", "defect", "--model", "auto", "--set", "name=parts");
        void AwaitCohort(string key, string site) => leader.Await(
            "cohort", line => line.TryGetProperty(key, out var sites) && $"{sites}".Contains(site, StringComparison.Ordinal));

        // The pause keeps a fast machine from finishing before the newcomer has started.
        leader.UntilRound(1);
        _cluster.Ask("pause");
        _cluster.Ask("steer", "--deadline-min", "10ms");
        Start(4, Consent);
        _cluster.Ask("resume");
        AwaitCohort("sites", "node-4");
        leader.UntilRound(leader.LastRound() + 5);
        dying.Kill();
        AwaitCohort("without", "node-0");
        leader.Kill();
        _cluster.Seed();

        _cluster.Await("parts", "finished");
        Assert.All(Enumerable.Range(0, Defects.Length), defect => Assert.InRange(MeasureRecall(defect), 0.7, 1));
        Assert.Contains("omits the test rows of node-0", ReadSummary());
        Assert.Contains("while the site was present", ReadSummary());
        Assert.Contains("omits the test rows of node-0", Show("status"));
        OperatorCommand.Run("verify", "--store", _cluster.Cluster.Store);
        using FederationStore store = _cluster.Cluster.OpenStore();
        RunTimeline timeline = TimelineCodec.Read(store.Timelines.Find("parts"))!;
        Assert.Contains(timeline.Marks, mark => mark.Kind == MarkKind.Leader);
        Assert.NotEmpty(timeline.Rows.Single(row => row.Site == 0).Absences);
        Assert.NotEmpty(timeline.Rows.Single(row => row.Site == 4).Tasks);
        Assert.Contains(store.ReadEntries("parts", 1, 1000).SelectMany(entry => entry.Open(store.Name).Attendance!.Cohort),
            seat => seat is { Client.Value: 2, Stride: > 1 });
    }

    [Fact]
    public void The_status_of_trees_names_a_missing_class_an_absent_site_and_a_newcomer_that_keeps_its_words()
    {
        const string Consent = "node.policy.permissions=[own-sums]";
        Site seed = _cluster.Seed();
        Site[] first = [.. Enumerable.Range(0, 3).Select(
            site => Start(site, Consent, $"data.csv.file=\"{WriteTable($"cracks-{site}", site, [0])}\""))];
        _cluster.Start("parts", """
            data.label = defect, model { kind = trees, trees.count = 2000 }
            run { cohort = all, members-expected = 3, uploads-min = 2 }
            """);
        void AwaitStatus(string text) => Until(text, () => Show("status").Contains(text, StringComparison.Ordinal));

        AwaitStatus("waiting for a site with another class");
        Start(3, Consent, Cluster.Paced);
        seed.UntilRound(1);
        Stop(Start(4, Consent, "node.policy.approval=manual"));
        Start(4, Consent);
        Stop(first[0]);

        AwaitStatus("node-0 from round");
        AwaitStatus("node-4 could not join the run: the model cannot gain its classes, because masks");
        string sent = string.Concat(
            SiteLog.Read(Path.Combine(_cluster.Cluster.KitOf("node-4"), "state")).Select(each => each.Values));
        Assert.Contains("crack", sent);
        Assert.DoesNotContain("warp", sent);

        _cluster.Ask("stop", "--yes");
        _cluster.Run(
            "stump", "data.label = defect, model { kind = trees, trees.count = 1 }, run.sites = [node-1, node-2, node-3]");
        Assert.Matches(@"accuracy .* on \d+ test rows", Show("sites", "stump"));
        Assert.Contains(SummaryText.Title, Show("status", "stump"));
    }

    [Fact]
    public void The_summary_does_not_give_away_the_class_of_a_dead_site_that_withholds_its_columns()
    {
        Site seed = _cluster.Seed();
        Site holder = Start(3, "node.policy.runs=[parts]", "node.policy.metrics=[examples, test-loss, test-scores]");
        Start(0);
        Start(1);
        Start(2, Cluster.Paced);
        string columns = string.Join(", ", "abcd".Select(name => $"{{ name = {name}, kind = number, mean = 0, deviation = 2 }}"));
        (int code, string errors) = _cluster.Start("parts", $$"""
            model.kind = softmax, training.automatic = true, run { rounds = 30, cohort = all, members-min = 4, uploads-min = 3 }
            data { test-share = 0.2, schema { label = defect, classes = [crack, dent, rust], columns = [{{columns}}] } }
            """);
        Assert.True(code == 0, errors);
        seed.UntilRound(5);
        Stop(holder);

        _cluster.Await("parts", "finished");
        Assert.Contains("the score omits the test rows of node-3. The model", ReadSummary());
    }

    [Fact]
    public void A_site_that_is_late_for_trees_is_included_by_the_advised_command()
    {
        Site seed = _cluster.Seed();
        Array.ForEach([0, 1, 2, 3], site => Start(site, "node.policy.permissions=[changed-sites]"));
        _cluster.Start("trees", "data.label = defect, model { kind = trees, trees.count = 2000 }");
        seed.UntilRound(1);
        _cluster.Ask("pause");
        Start(4, "node.policy.permissions=[changed-sites]");

        string advice = seed.Await("columns", line => $"{line}".Contains("--with", StringComparison.Ordinal)).Sentence;
        _cluster.Ask(advice.Split('`')[1].Split(' ')[1..]);

        Until("the new site", () => Text(_cluster.Status("trees-2"), "sites").Contains("node-4", StringComparison.Ordinal));
        _cluster.Await("trees", "stopped");
    }

    [Fact]
    public void A_restart_of_expired_trees_names_the_site_whose_consent_it_needs()
    {
        _cluster.Seed();
        Array.ForEach([0, 1], site => Start(site, "node.policy.permissions=[changed-sites]"));
        Start(2);
        Site leaving = Start(3);
        _cluster.Start("trees", "data.label = defect, model { kind = trees, trees.count = 2000 }, run.wait-max = 2 s");
        string[] export = ["model", "export", "--to", _cluster.PathOf("trees.safetensors")];
        Until("a stored tree", () => _cluster.Try(export).Code == 0);
        Stop(leaving);
        _cluster.Await("trees", "expired");

        File.WriteAllText(export[^1], "deployed");
        Assert.Equal((5, "deployed"), (_cluster.Try(export).Code, File.ReadAllText(export[^1])));
        Assert.Equal("wait-expired", Text(_cluster.Ask([.. export, "--partial"]), "partial"));
        File.Delete(export[^1]);
        Assert.Equal((5, true), (_cluster.Try(export).Code, File.Exists(export[^1])));
        Assert.Contains("reveals the contribution of node-3",
            _cluster.Try("resume", "--run", "trees", "--without", "node-3").Errors);
    }

    private string Show(string command, string run = "parts") =>
        OperatorCommand.Run(command, "--run", run, "--kit", _cluster.Cluster.Operator());

    private string ReadSummary()
    {
        string text = OperatorCommand.Run("results", "--run", "parts", "--wait", "--kit", _cluster.Cluster.Operator());
        return string.Join(' ', text.Split(['\n', ' '], StringSplitOptions.RemoveEmptyEntries));
    }

    private Site Start(int site, params string[] settings)
    {
        Site node = _cluster.Cluster.Node(site, [.. Configure(site), .. settings]);
        Until(node.Name, () => Text(_cluster.Ask("status"), "cluster").Contains(node.Name, StringComparison.Ordinal));
        return node;
    }

    private string[] Configure(int site) =>
    [
        "data.source=csv", "data.centres=1", "data.schema=null", "node.policy.cell-min-scope=all-sites",
        $"data.csv.file=\"{WriteTable($"site-{site}", site, site < 3 ? [0, 1] : [0, 1, site - 1, site - 1])}\"",
    ];

    private string WriteTable(string name, int seed, int[] defects)
    {
        var random = new Random(seed);
        string Measure(bool isHigh) => $"{(random.Next(200) + random.Next(200) - 200 + (isHigh ? 300 : 0)) / 100.0}";
        File.WriteAllLines(_cluster.PathOf($"{name}.csv"), random.GetItems(defects, 400)
            .Select(defect => $"{string.Join(',', Enumerable.Range(0, 4).Select(x => Measure(x == defect)))},{Defects[defect]}")
            .Prepend("a,b,c,d,defect"));
        return _cluster.PathOf($"{name}.csv");
    }

    private double MeasureRecall(int defect)
    {
        string model = _cluster.PathOf("model.safetensors"), answers = _cluster.PathOf("answers.csv");
        if (!File.Exists(model))
        {
            _cluster.Ask("model", "export", "--run", "parts", "--to", model);
        }

        OperatorCommand.Run("predict", "--model", model, "--data", WriteTable("fresh", 9, [defect]), "--to", answers);
        string[][] rows = [.. File.ReadLines(answers).Select(line => line.Split(','))];
        return rows[1..].Average(row => row[Array.IndexOf(rows[0], "prediction")] == Defects[defect] ? 1.0 : 0);
    }
}
