using System.Globalization;
using System.Text.Json;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests the pooled summary of runs that do not mask their training.</summary>
public sealed class SummaryClusterTests
{
    private const string AllSites = "node.policy.cell-min-scope=all-sites";
    private const string Unmasked = "aggregation.encryption = none";

    [Fact]
    public void A_site_that_applies_its_threshold_alone_adds_no_small_count()
    {
        const int Sites = 4;
        using var cluster = new Cluster($"{PatientTables.Run(Sites)}\n{Unmasked}");
        string files = PatientTables.Write(cluster, Sites, (_, patient) =>
            patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        string kit = cluster.Operator();
        Site seed = cluster.Seed("data.test-share=0.0167", "data.label=outcome");
        for (int site = 0; site < Sites; site++)
        {
            string[] data = PatientTables.Data(string.Format(CultureInfo.InvariantCulture, files, site));
            cluster.Node(site, [.. data, "node.policy.cell-min=5", site == 0 ? "node.policy.cell-min-scope=site" : AllSites]);
        }

        seed.Until("run-ended");

        JsonElement summary = OperatorCommand.Ask("results", "--kit", kit).GetProperty("summary");
        Assert.Equal((3, 12), (summary.GetProperty("sites").GetInt32(), summary.GetProperty("rows").GetInt32()));
    }

    [Fact]
    public void Sites_that_the_threshold_silences_are_pooled_under_masks_as_far_as_that_hides_them()
    {
        const int Sites = 4;
        using var cluster = new Cluster($"{PatientTables.Run(Sites)}\n{Unmasked}");
        string files = PatientTables.Write(cluster, Sites, (_, patient) =>
            patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        string kit = cluster.Operator();
        Site seed = cluster.Seed("data.test-share=0.1", "data.label=outcome");
        for (int site = 0; site < Sites; site++)
        {
            string[] data = PatientTables.Data(string.Format(CultureInfo.InvariantCulture, files, site));
            cluster.Node(site, [.. data, $"node.policy.cell-min={(site == 0 ? 14 : 5)}", AllSites, Cluster.AllowsUnmasked]);
        }

        JsonElement Start(params string[] settings) => OperatorCommand.Ask(
            ["start", cluster.RunFile, "--wait", "--kit", kit, .. settings.SelectMany(each => new[] { "--set", each })])
            .GetProperty("summary");
        static (int, int) Coverage(JsonElement summary) =>
            (summary.GetProperty("sites").GetInt32(), summary.GetProperty("rows").GetInt32());
        seed.Until("run-ended");

        // The first site cannot have 14 rows of each class among its 24 test rows.
        JsonElement first = OperatorCommand.Ask("results", "--kit", kit).GetProperty("summary");
        Assert.Equal(((4, 96), "better"), (Coverage(first), first.GetProperty("againstConstant").GetString()));
        Assert.Contains("on 96 test rows of 4 sites, the model of round 5", OperatorCommand.Run("status", "--kit", kit));
        Assert.All(OperatorCommand.Ask("centres", "--kit", kit).GetProperty("rows").EnumerateArray(),
            row => Assert.False(row.TryGetProperty("metrics", out JsonElement own) && own.ValueKind != JsonValueKind.Null));

        // With 12 test rows it is the only site below its threshold, and with 4 all sites are.
        Assert.Equal((3, 36), Coverage(Start("name=one-small", "data.test-share=0.05")));
        Assert.Equal((4, 16), Coverage(Start("name=all-small", "data.test-share=0.0167")));
        Assert.True(Start("name=best", "data.test-share=0.1", "run.best-by=loss").GetProperty("isOptimistic").GetBoolean());

        JsonElement idle = Start("name=idle", "data.test-share=0.1", "training.automatic=false", "training.learning-rate=1e-30");
        Assert.Equal("no-better", idle.GetProperty("againstConstant").GetString());
        seed.Until("weak-model", line => line.GetProperty("run").GetString() == "idle");
    }
}
