using System.Text.Json;
using static FedActors.EndToEnd.Tests.OperatorCommand;

namespace FedActors.EndToEnd.Tests;

/// <summary>A scheduler calls the same line every month, while the sites replace their exports.</summary>
public sealed class RetrainingTests : IDisposable
{
    private const string Header = "age,dose,ward,ill";

    private static readonly int[] Sites = [0, 1, 2];

    private readonly StudyCluster _cluster = new();

    private string Deployed => _cluster.PathOf("deployed/model.safetensors");

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Only_accepted_models_are_deployed_and_succeeded()
    {
        Begin("model.kind = trees, run.rounds = 8, run.sites = [node-0, node-1, node-2]");
        Array.ForEach(Sites, site => Export(site, 440, $"{Header},extra", row => $"{row},{row.Length % 3}"));
        JsonElement second = Retrain("first", expected: 0);
        byte[] accepted = File.ReadAllBytes(Deployed);
        Assert.Equal(("first-2", "first"), (Text(second, "run"), Text(second, "predecessor")));
        Assert.InRange(second.GetProperty("verdict").GetProperty("loss").GetProperty("rows").GetInt32(), 100, 400);
        Assert.DoesNotContain("extra", Run("results", "--run", "first-2", "--kit", _cluster.Kit), StringComparison.Ordinal);

        Export(1, 480, "age,dosis,ward,ill");
        (int code, string errors) = Try("retrain", "first", "--kit", _cluster.Kit);
        Assert.Equal(3, code);
        Assert.Matches("nothing was trained.*node-1 has no column \"dose\".*data.csv.spellings", errors);

        Export(1, 480, Header, row => row.EndsWith("yes", StringComparison.Ordinal) ? $"{row[..^3]}no" : $"{row[..^2]}yes");
        JsonElement damaged = Retrain("first-2", expected: 6);
        Assert.Contains("node-1", Text(damaged.GetProperty("verdict"), "reason"), StringComparison.Ordinal);
        Assert.Equal(accepted, File.ReadAllBytes(Deployed));

        Export(1, 520, Header);
        Assert.Equal("first-2", Text(Retrain("first-4", expected: 0), "predecessor"));
        Assert.Matches(@"first-4 .* first-2 +rejected", Run("runs", "--kit", _cluster.Kit));
        Assert.Equal("accepted", Text(Ask("results", "--kit", _cluster.Kit).GetProperty("verdict"), "kind"));
    }

    [Fact]
    public void A_model_that_is_trained_in_rounds_gets_the_loss_of_its_own_run()
    {
        Begin("model.kind = logistic, run { rounds = 5, cohort = 3, members-min = 3, uploads-min = 3 }, data.centres = 3");
        Array.ForEach(Sites, site => Export(site, 440, Header));
        JsonElement second = Retrain("first", expected: 0);
        JsonElement own = second.GetProperty("summary").GetProperty("scores").EnumerateArray()
            .Single(score => Text(score, "metric") == "log-loss");

        Assert.Equal(
            own.GetProperty("estimate").GetDouble(),
            second.GetProperty("verdict").GetProperty("loss").GetProperty("new").GetDouble(), tolerance: 0.002);
    }

    [Fact]
    public void Start_asks_about_a_series_whose_refitted_successor_is_judged_on_rows_that_it_had_not_learnt()
    {
        void ExportDays(int site, int rows)
        {
            var day = new DateOnly(2020, 1, 1);
            Export(site, rows, $"{Header},day", row => $"{row},{day = day.AddDays(1):yyyy-MM-dd}");
        }

        string[] Start(string name, params string[] more) =>
            ["start", "--set", $"name={name}", "--label", "ill", "--wait", "--kit", _cluster.Kit, .. more];
        string[] trees = ["--model", "trees", "--set", "model.trees.count=8"];
        Array.ForEach(Sites, site => ExportDays(site, 400));
        Array.ForEach(Array.ConvertAll(Sites, site => _cluster.Node(site)), node => node.Until("cluster"));

        Assert.All([Start("auto"), Start("linear", "--set", "run.rounds=2")], command =>
        {
            (int code, string errors) = Try(command);
            Assert.Equal(3, code);
            Assert.Contains("--set 'data.time-column=\"day\"'", errors, StringComparison.Ordinal);
        });
        Run(Start("random", [.. trees, "--set", "data.time-column=null"]));
        Assert.Contains("Before its refit", Run(Start("first", [.. trees, "--set", "data.time-column=day"])));
        Array.ForEach(Sites, site => ExportDays(site, 440));
        JsonElement second = Retrain("first", expected: 0);
        JsonElement own = second.GetProperty("summary").GetProperty("scores").EnumerateArray()
            .Single(score => Text(score, "metric") == "log-loss");

        Assert.True(second.GetProperty("summary").GetProperty("isRefitted").GetBoolean());
        Assert.Equal(
            own.GetProperty("estimate").GetDouble(),
            second.GetProperty("verdict").GetProperty("loss").GetProperty("new").GetDouble(), tolerance: 1e-4);
    }

    [Fact]
    public void A_newcomer_to_unmasked_rounds_needs_no_decision_and_a_lost_state_is_reported()
    {
        Site forgetful = Begin(
            "model.kind = logistic, aggregation.encryption = none, run { rounds = 3, cohort = all, members-expected = 3 }",
            Cluster.AllowsUnmasked)[0];
        Retrain("first", expected: 0);

        Export(3, 400, Header);
        _cluster.Node(3, Cluster.AllowsUnmasked);
        StandingCluster.Until(
            "the newcomer", () => Run("members", "--kit", _cluster.Kit).Contains("node-3", StringComparison.Ordinal));
        forgetful.Terminate();
        forgetful.End();
        Array.ForEach(Sites, site => Export(site, 440, Header));
        _cluster.Node(0, $"node.state=\"{_cluster.PathOf("empty")}\"", Cluster.AllowsUnmasked).Until("cluster");
        JsonElement third = Retrain("first", expected: 0);

        Assert.Contains("lost-record", $"{third.GetProperty("summary")}", StringComparison.Ordinal);

        // Two earlier sites and the newcomer have about 40 test rows each. The first site calls none of its own unseen.
        Assert.InRange(third.GetProperty("verdict").GetProperty("loss").GetProperty("rows").GetInt32(), 110, 135);
    }

    [Fact]
    public async Task A_run_that_waits_for_a_departed_site_names_the_approvals_that_its_revocation_needs()
    {
        Array.ForEach([.. Sites, 3], site => Export(site, 400, Header));
        Site[] nodes = [.. Sites.Append(3).Select(site => _cluster.Node(site))];
        Array.ForEach(nodes, node => node.Until("cluster"));
        Run("start", "--set", "name=first", "--label", "ill", "--model", "trees", "--set", "run.rounds=2", "--wait",
            "--kit", _cluster.Kit);
        nodes[3].Terminate();
        nodes[3].End();

        Task<(int Code, string Errors)> waiting = Task.Run(() => Try("retrain", "first", "--kit", _cluster.Kit));
        // A second command in this process would take the console from the first.
        _cluster.Seed.Until("run-waiting", line => $"{line}".Contains("first-2 is waiting for node-3", StringComparison.Ordinal));
        _cluster.Cluster.Revoke("node-3");
        (int code, string errors) = await waiting;

        Assert.Equal(3, code);
        Assert.Matches(
            "is revoked. What to do: .*site approve --without node-3`.* needed at node-0, node-1, node-2. .*retrain first",
            errors);
    }

    private static string? Text(JsonElement json, string name) => json.GetProperty(name).GetString();

    private Site[] Begin(string model, params string[] settings)
    {
        Array.ForEach(Sites, site => Export(site, 400, Header));
        Site[] nodes = Array.ConvertAll(Sites, site => _cluster.Node(site, settings));
        string file = _cluster.PathOf("first.conf");
        File.WriteAllText(file, $"name = first, data {{ source = declared, label = ill }}, {model}");
        Run("start", file, "--wait", "--kit", _cluster.Kit);
        return nodes;
    }

    private JsonElement Retrain(string run, int expected)
    {
        (int code, string output, string errors) =
            In(".", "retrain", run, "--to", Path.GetDirectoryName(Deployed)!, "--json", "--kit", _cluster.Kit);
        Assert.True(code == expected, $"exit code {code}: {output} {errors}");
        return JsonDocument.Parse(output).RootElement;
    }

    /// <summary>A longer export begins with the rows of a shorter one.</summary>
    private void Export(int site, int rows, string header, Func<string, string>? change = null)
    {
        var random = new Random(site);
        string Draw(int _)
        {
            (int age, int dose, bool isHeart) = (random.Next(30, 90), random.Next(1, 40), random.Next(2) == 0);
            double margin = ((age - 60) / 12.0) - ((dose - 20) / 15.0) + (isHeart ? 0.5 : -0.5);
            bool isIll = random.NextDouble() < 1 / (1 + Math.Exp(-margin));
            return $"{age},{dose},{(isHeart ? "heart" : "lung")},{(isIll ? "yes" : "no")}";
        }

        IEnumerable<string> lines = Enumerable.Range(0, rows).Select(Draw).Select(change ?? (row => row));
        File.WriteAllLines(_cluster.TableOf(site), [header, .. lines]);
    }
}
