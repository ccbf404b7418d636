using System.Text.Json;
using System.Text.RegularExpressions;
using FedActors.Network.Identity;
using FedActors.Sites.Records;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>Runs with <c>person-privacy</c> at three sites of 120 people, whose budgets have room for one epsilon of 1.</summary>
public sealed class PrivateStudyTests : IDisposable
{
    private const string Declared = "person-privacy { epsilon = 1, bounds.age = [30, 90], levels.died = [no, yes] }";
    private const string Table = $"analysis.kind = describe, {Declared}";
    private const string Trees = $"model.kind = trees, data.label = died, {Declared}";
    private const string Budget = "node.example-privacy.epsilon-max=1.1", Offer = "node.policy.count-offer=0.3";

    private static readonly int[] All = [0, 1, 2];

    private readonly StandingCluster _banks = new(sites: 3);

    public void Dispose() => _banks.Dispose();

    [Fact]
    public void Rejected_stopped_and_waiting_runs_leave_the_budget_to_the_next_whose_report_explains_the_guarantee()
    {
        Begin(Manual);
        _banks.Start("rejected", $"{Table}, seed = 2");
        _banks.Decide(2, "reject", "rejected");
        _banks.Await("rejected", "declined");
        _banks.Start("stopped", $"{Table}, seed = 3", "--now");
        _banks.Start("waiting", $"{Table}, seed = 4", "--now");
        _banks.Await("stopped", "waiting");
        _banks.Ask("stop", "--run", "stopped", "--yes");

        _banks.Start("next", Table);
        _banks.Decide(2, "approve", "next");
        _banks.Await("next", "finished");
        _banks.Decide(2, "approve", "waiting");
        _banks.Await("waiting", "declined");

        Assert.All(All, site => Assert.Equal(["next"], Runs(site, "runs")));
        _banks.Ask("results", "--run", "next", "--report", _banks.PathOf("report"));
        string report = File.ReadAllText(Directory.GetFiles(_banks.PathOf("report"), "*.html").Single());
        Assert.Contains(
            "Noise was added so that including or omitting a person with one row at one site makes any result at most 2.72 times "
            + "as likely, apart from a chance of 1 in 1,000,000 (differential privacy with epsilon 1). On a cluster, this holds "
            + "against the researcher and the seed node, even with the help of 1 site.", report);
        Assert.Matches(@"Budget at node-0, node-1, node-2: epsilon 0\.\d+ of 1\.1 spent", report);
    }

    [Fact]
    public void No_site_pays_if_one_has_reserved_its_budget_for_another_run()
    {
        Site last = Begin().Last;
        Stop(last);
        string folder = Directory.CreateDirectory(Path.Combine(KitOf(2), "state", "private")).FullName;
        File.WriteAllText(
            Path.Combine(folder, "reserved.jsonl"), """{"run":"a","lane":"a","question":"q","epsilon":1,"delta":1e-6}""");
        _banks.Node(2, Budget, Offer);
        Assert.Contains("run a has reserved epsilon 1", OperatorCommand.Run("site", "budget", "--kit", KitOf(2)));

        (int code, string errors) = _banks.Start("b", Table, "--now", "--wait");

        Assert.Equal(4, code);
        Assert.Matches("b is submitted(?s:.*)another run has reserved", errors);
        Assert.All(All, site => Assert.Empty(Runs(site, "runs")));
        Until("the release", () => Runs(0, "reserved") is [] && Runs(1, "reserved") is []);
    }

    [Fact]
    public void Trees_are_paid_once_across_a_new_leader_and_a_stop()
    {
        const string Long = $"{Trees}, model.trees.count = 2000";
        Site seed = Begin().Seed;
        int Round() => _banks.Status("trees").GetProperty("committed").GetInt32();
        _banks.Start("trees", Long);
        Until("the first answers", () => Round() > 2);
        Stop(seed);
        _banks.Seed();
        int resumed = Round();
        Until("further answers", () => Round() > resumed + 2);
        _banks.Ask("stop", "--run", "trees", "--yes");

        _banks.Run("next", $"{Table}, person-privacy.epsilon = 0.3");

        Assert.All(All, site => Assert.Equal(["trees", "next"], Runs(site, "runs")));
        Assert.InRange(_banks.Ask("results", "--run", "trees").GetProperty("partial").GetProperty("trees").GetInt32(), 1, 1999);
    }

    [Fact]
    public void A_network_is_approved_with_its_guarantee_and_paid_once_across_a_dropout_and_a_new_leader()
    {
        string[] start =
        [
            "start", "--label", "died", "--model", "mlp", "--epsilon", "1", "--now",
            "--set", "person-privacy.numbers=[age]", "--set", "person-privacy.levels.died=[no,yes]",
        ];
        (Site seed, Site last) = Begin(Manual);
        int Round() => _banks.Status("net").GetProperty("committed").GetInt32();
        _banks.Ask([.. start, "--set", "name=net"]);
        string Pending() => Regex.Replace(OperatorCommand.Run("site", "pending", "--kit", KitOf(2)), @"\s+", " ");
        Until("the request", () => Pending().Contains("Guarantee"));
        string request = Pending();
        _banks.Decide(2, "approve", "net");
        Until("the first answers", () => Round() > 2);
        Stop(last);
        Stop(seed);
        _banks.Seed();
        _banks.Node(2, Budget, Offer, Manual);
        _banks.Await("net", "finished");

        _banks.Ask("model", "export", "--run", "net", "--to", _banks.PathOf("net.safetensors"));
        string shown = OperatorCommand.Run("model", "show", _banks.PathOf("net.safetensors"));
        string statement = Regex.Match(shown, "privacy: (.*whatever the other sites do.*)").Groups[1].Value.Trim();
        Assert.Contains("epsilon 1", statement);
        Assert.Contains(statement, request);
        Assert.All(All, site => Assert.Equal(["net"], Runs(site, "runs")));

        _banks.Ask([.. start, "--set", "name=again", "--set", "seed=2"]);
        _banks.Await("again", "declined");
    }

    [Fact]
    public void A_researcher_without_a_project_gets_counts_up_to_the_offer_and_nothing_else()
    {
        Begin(Manual, "node.policy.require-project=true");
        string kit = _banks.Cluster.Person(PeerRole.Researcher, "anna");
        string[] Count(string where) => ["count", "--where", where, "--epsilon", "0.3", "--kit", kit];

        JsonElement first = OperatorCommand.Ask(Count("age>0"));

        Assert.InRange(first.GetProperty("people").GetInt32(), 240, 480);
        Assert.Equal(Text(first, "people"), Text(OperatorCommand.Ask(Count("age>0")), "people"));
        Assert.Matches("would exceed node.policy.count-offer.*count again", OperatorCommand.Try(Count("age>50")).Errors);
        Assert.DoesNotContain("run file", OperatorCommand.Try(Count("height>0")).Errors);
        Assert.Equal(4, OperatorCommand.Try("count", "--kit", kit).Code);
        Assert.Matches("anna +0.3 +offer", OperatorCommand.Run("site", "budget", "--kit", KitOf(2)));
    }

    [Fact]
    public void Private_training_needs_a_schema_and_gets_no_row_count_from_a_site_that_charges_for_counts()
    {
        const string Noisy = $"{Training}, training.example-privacy.noise-multiplier = 9";
        const string Schema = "data.schema { label = died, classes = [no, yes], columns = [{ name = age, kind = number }] }";
        _banks.Seed();
        _banks.Node(0, Budget);
        _banks.Node(1, Budget, Offer);
        _banks.Node(2, Budget, Offer);
        string detail = Text(_banks.Run("blind", Noisy, "declined"), "detail");
        Assert.Matches("node-1.*node-2.*must declare its columns in data.schema", detail);

        // The first site's policy accepts the run. It may still find that it cannot train before the run has ended.
        Assert.DoesNotMatch("node-0[^.]*policy", detail);

        _banks.Run("declared", $"{Noisy}, {Schema}, data.test-share = 0, run.uploads-min = 3");

        string LogOf(int site) => string.Concat(SiteLog.Read(Path.Combine(KitOf(site), "state")));
        Assert.Contains("joined with weight 120;", LogOf(0));
        Assert.Contains("joined with weight 1;", LogOf(1));
    }

    [Fact]
    public void Privacy_error_predicts_counts_and_the_AUC_without_a_cluster()
    {
        File.WriteAllText(_banks.PathOf("trees.conf"), Trees);

        IEnumerable<double> margins = OperatorCommand.Ask("privacy", "error", "--epsilon", "1", "--sites", "4")
            .GetProperty("errors").EnumerateArray().Select(each => Math.Round(each.GetProperty("margin").GetDouble(), 1));

        // 1.96 deviations of 4.531, for four, three and one honest sites of four.
        Assert.Equal([8.9, 10.3, 17.8], margins);
        Assert.Matches(@"test AUC.*± 0\.1", OperatorCommand.Run(
            "privacy", "error", "--config", _banks.PathOf("trees.conf"), "--people", "9000", "--sites", "3"));
    }

    [Fact]
    public void Init_promises_no_exact_answers_at_private_sites_and_names_what_they_lack()
    {
        File.WriteAllText(_banks.PathOf("trees.conf"), Trees);

        string said = OperatorCommand.Run(
            "init", "--to", _banks.PathOf("new"), "--run", _banks.PathOf("trees.conf"), "--set", Budget,
            $"north={_banks.PathOf("0.csv")}", $"south={_banks.PathOf("1.csv")}");

        Assert.DoesNotContain("exact", said);
        Assert.Contains("node.policy.analyses", said);
    }

    [Fact]
    public void Init_warns_of_a_decimal_comma_before_anything_is_spent()
    {
        File.WriteAllText(_banks.PathOf("trees.conf"), Trees);
        File.WriteAllText(_banks.PathOf("0.csv"), "age;died\n41,125;no\n52,5;yes\n");

        Assert.Matches("warning: .*0.csv.*data.csv.decimal", OperatorCommand.Try(
            "init", "--to", _banks.PathOf("new"), "--run", _banks.PathOf("trees.conf"),
            $"north={_banks.PathOf("0.csv")}", $"south={_banks.PathOf("1.csv")}").Errors);
    }

    private (Site Seed, Site Last) Begin(params string[] settingsOfLast)
    {
        Site seed = _banks.Seed();
        _banks.Node(0, Budget, Offer);
        _banks.Node(1, Budget, Offer);
        return (seed, _banks.Node(2, [Budget, Offer, .. settingsOfLast]));
    }

    private string KitOf(int site) => _banks.Cluster.KitOf($"node-{site}");

    private string[] Runs(int site, string list) => [.. OperatorCommand.Ask("site", "budget", "--kit", KitOf(site))
        .GetProperty("dataSets")[0].GetProperty(list).EnumerateArray().Select(run => Text(run, "run"))];
}
