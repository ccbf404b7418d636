using System.Globalization;
using System.Text.Json;
using FedActors.Storage;
using FedActors.Storage.Audit;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests schema agreement between real processes whose sites have separate tables.</summary>
public sealed class TableClusterTests
{
    [Fact]
    public void Files_in_another_order_separator_and_spelling_train_the_model_that_clean_files_give()
    {
        static (string Head, string Row) Clean(int site, Patient patient) => patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery");
        string clean = Train(Clean);
        string asPeopleHaveThem = Train((site, patient) => site switch
        {
            0 => patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"),
            1 => patient.Line("Outcome;Pressure;AGE;ward ", ';', "Yes", "NO", " Surgery"),
            _ => patient.Line("ward\tage\tresult\tpressure\tbed", '\t', "1", "0", "surgery"),
        }, lastLabel: "result");
        Assert.Equal(clean, asPeopleHaveThem);
        Assert.Equal(clean, Train(Clean, more: "data.schema = { label = outcome, classes = [no, yes] }"));
    }

    [Fact]
    public void Masked_runs_agree_by_masked_sums_that_can_be_verified()
    {
        using var cluster = new Cluster(PatientTables.Run("secagg-plus", sites: 5));
        Site seed = cluster.Seed();
        string file = PatientTables.Write(cluster, 5, (_, patient) => patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        Site[] nodes = [.. Enumerable.Range(0, 5).Select(site => cluster.Node(site, PatientTables.Data(string.Format(CultureInfo.InvariantCulture, file, site))))];
        seed.Until("run-ended");
        JsonElement found = OperatorCommand.Ask("data", "statistics", "--kit", cluster.Operator());
        Assert.Equal(5 * PatientTables.Rows, found.GetProperty("rows").GetInt64());
        double[] ages = [.. Enumerable.Range(0, 5).SelectMany(site => PatientTables.Patients(site)).Select(patient => patient.Age)];
        JsonElement age = found.GetProperty("columns").EnumerateArray().Single(column => column.GetProperty("name").GetString() == "age");
        Assert.Equal(ages.Average(), age.GetProperty("mean").GetDouble(), 0.01);
        Assert.Equal(Math.Sqrt(ages.Average(value => Math.Pow(value - ages.Average(), 2))), age.GetProperty("deviation").GetDouble(), 0.01);
        seed.Terminate();
        Assert.Equal(0, seed.End().Code);
        using FederationStore store = cluster.OpenStore();
        AuditReport report = StoreAudit.Check(store);
        Assert.True(report is { IsSound: true, Runs: 2 }, string.Join('\n', report.Findings));
    }

    [Fact]
    public void Masked_runs_over_tables_that_do_not_change_follow_one_another_without_end()
    {
        using var cluster = new Cluster(PatientTables.Run("secagg-plus", sites: 4));
        Site seed = cluster.Seed();
        string file = PatientTables.Write(cluster, 4, (_, patient) => patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        for (int site = 0; site < 4; site++)
        {
            cluster.Node(site, PatientTables.Data(string.Format(CultureInfo.InvariantCulture, file, site)));
        }

        string kit = cluster.Operator();
        seed.Until("run-ended");
        foreach (int next in (int[])[2, 3, 4])
        {
            int ended = seed.Said("run-ended").Length;
            OperatorCommand.Ask("start", cluster.RunFile, "--set", $"name=run-{next}", "--set", $"seed={next}", "--kit", kit);
            seed.Until("run-ended", _ => seed.Said("run-ended").Length > ended);
            Assert.Equal(5, seed.Said("run-ended")[^1].Int("rounds"));
            Assert.Equal(4 * PatientTables.Rows, OperatorCommand.Ask("data", "statistics", "--run", $"run-{next}", "--kit", kit).GetProperty("rows").GetInt64());
        }

        seed.Terminate();
        seed.End();
        Site again = cluster.Seed();
        again.Until("run-ended");
        Assert.False(again.HasSaid("resumed"));
        Assert.Equal("run-4", OperatorCommand.Ask("status", "--kit", kit).GetProperty("run").GetProperty("runId").GetString());
    }

    [Fact]
    public void A_seed_that_ends_with_its_run_still_says_how_good_the_last_model_is_at_the_sites()
    {
        using var cluster = new Cluster(PatientTables.Run(sites: 3));
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");
        string file = PatientTables.Write(cluster, 3, (_, patient) => patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        Site[] nodes = [.. Enumerable.Range(0, 3).Select(site => cluster.Node(
            site, [.. PatientTables.Data(string.Format(CultureInfo.InvariantCulture, file, site)), "data.csv.test-share=0.3", "node.exit-when-run-ends=true"]))];
        JsonElement said = seed.Until("model", line => line.GetProperty("sites").GetInt32() == 3);
        Assert.Equal(3 * 72, said.GetProperty("examples").GetInt32());
        Assert.All([seed, .. nodes], process => Assert.Equal((0, ""), process.End()));
    }

    [Fact]
    public void Sites_whose_updates_are_masked_say_together_how_good_the_last_model_is()
    {
        using var cluster = new Cluster(PatientTables.Run("secagg-plus", sites: 5));
        Site seed = cluster.Seed();
        string file = PatientTables.Write(cluster, 5, (_, patient) => patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        Site[] nodes = [.. Enumerable.Range(0, 5).Select(site => cluster.Node(
            site, [.. PatientTables.Data(string.Format(CultureInfo.InvariantCulture, file, site)), "data.csv.test-share=0.3", "node.exit-when-run-ends=true"]))];
        JsonElement together = seed.Until("model", line => line.GetProperty("sites").GetInt32() == 5);
        Assert.All(nodes, node => Assert.Equal((0, ""), node.End()));
        Assert.All(nodes, node => Assert.Single(node.Said("run-ended")));
        Assert.All(nodes, node => Assert.Empty(node.Said("disconnected")));

        // Each site knows its own counts, but the seed node does not.
        int exported = together.GetProperty("round").GetInt32();
        (double Examples, double Right)[] parts = [.. nodes.Select(node => node.Said("model").Last(line => line.Int("round") == exported)).Select(line => (line.Double("examples"), line.Double("examples") * line.Double("accuracy")))];
        Assert.Equal(parts.Sum(part => part.Examples), together.GetProperty("examples").GetDouble());
        Assert.Equal(parts.Sum(part => part.Right) / parts.Sum(part => part.Examples), together.GetProperty("accuracy").GetDouble(), 1e-9);
        Assert.InRange(parts.Min(part => part.Right / part.Examples), together.GetProperty("worstFrom").GetDouble(), together.GetProperty("worstFrom").GetDouble() + 0.05);
        string kit = cluster.Operator();
        JsonElement centres = OperatorCommand.Ask("centres", "--kit", kit);
        Assert.Equal(together.GetProperty("auc").GetDouble(), centres.GetProperty("metrics").GetProperty("auc").GetDouble());
        Assert.Equal(together.GetProperty("accuracy").GetDouble(), OperatorCommand.Ask("status", "--kit", kit).GetProperty("run").GetProperty("metrics").GetProperty("accuracy").GetDouble());
        Assert.All(centres.GetProperty("rows").EnumerateArray(), row => Assert.False(row.TryGetProperty("metrics", out _)));
    }

    [Fact]
    public void A_column_that_is_new_in_the_files_is_learnt_from_in_the_next_run_and_a_file_without_it_is_named_at_the_seed()
    {
        const string Before = "age,ward,pressure,outcome", After = "age,ward,pressure,marker,outcome";
        using var cluster = new Cluster(PatientTables.Run(sites: 2));
        Site seed = cluster.Seed();
        Site[] Start(string head)
        {
            string file = PatientTables.Write(cluster, 2, (_, patient) => patient.Line(head, ',', "yes", "no", "surgery"));
            return [.. Enumerable.Range(0, 2).Select(site => cluster.Node(site, [.. PatientTables.Data(string.Format(CultureInfo.InvariantCulture, file, site)), "data.csv.test-share=0.25"]))];
        }

        Site[] first = Start(Before);
        seed.Until("run-ended");
        Assert.Equal(2 * 60, seed.Await("model", line => line.GetProperty("sites").GetInt32() == 2).Int("examples"));
        Assert.All(first, node => node.Terminate());
        Assert.All(first, node => Assert.Equal((0, ""), node.End()));
        Site[] second = Start(After);
        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=second", "--set", "run.rounds=100000", "--kit", cluster.Operator());
        seed.Until("columns", line => line.TryGetProperty("features", out _) && line.GetProperty("columns").GetInt32() == 4);
        seed.Until("round", line => line.GetProperty("rounds").GetInt32() == 100000);

        second[1].Terminate();
        second[1].End();
        Site[] third = Start(Before);
        Assert.Contains("has no column \"marker\"", seed.Await("decision").Sentence, StringComparison.Ordinal);
        third[1].Await("passed-over");
        Assert.True(third[1].IsRunning);
    }

    [Fact]
    public void Sites_that_say_the_same_class_in_other_words_hear_which_setting_maps_them_and_train_once_it_is_set()
    {
        using var cluster = new Cluster(PatientTables.Run(sites: 2));
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");
        string file = PatientTables.Write(cluster, 2, (site, patient) => patient.Line("age,ward,pressure,outcome", ',', site == 0 ? "dead" : "died", site == 0 ? "alive" : "survived", "surgery"));
        string Own(int site) => string.Format(CultureInfo.InvariantCulture, file, site);
        Site first = cluster.Node(0, [.. PatientTables.Data(Own(0)), "node.exit-when-run-ends=true"]);
        Site second = cluster.Node(1, PatientTables.Data(Own(1)));
        Assert.Contains("data.csv.spellings", second.Await("columns", line => line.GetProperty("reason").GetString()!.Contains("in common", StringComparison.Ordinal)).Sentence, StringComparison.Ordinal);
        second.Terminate();
        second.End();
        Site mended = cluster.Node(1, [.. PatientTables.Data(Own(1)), "data.csv.spellings = { died = dead, survived = alive }", "node.exit-when-run-ends=true"]);
        seed.Until("run-ended");
        Assert.Equal(0, seed.End().Code);
        Assert.All([first, mended], node => Assert.Equal((0, ""), node.End()));
    }

    private static string Train(Func<int, Patient, (string Head, string Row)> write, string lastLabel = "outcome", params string[] more)
    {
        using var cluster = new Cluster($"{PatientTables.Run(sites: 3)}\nrun.uploads-min = 3");
        Site seed = cluster.Seed(["seed-node.exit-when-run-ends=true", .. more]);
        string file = PatientTables.Write(cluster, 3, write);
        Site[] nodes = [.. Enumerable.Range(0, 3).Select(site => cluster.Node(
            site, [.. PatientTables.Data(string.Format(CultureInfo.InvariantCulture, file, site), site == 2 ? lastLabel : "outcome"), "node.exit-when-run-ends=true"]))];
        string model = seed.Until("run-ended").GetProperty("model").GetString()!;
        Assert.Equal((0, ""), seed.End());
        Assert.All(nodes, node => Assert.Equal((0, ""), node.End()));
        return model;
    }
}
