using System.Globalization;
using System.Text.Json;
using FedActors.Storage;
using FedActors.Storage.Audit;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests analyses with two regions of three sites each and a seventh site outside any region.</summary>
public sealed class RegionAnalysisTests
{
    private const int Sites = 7;
    private const string Analysis = """
        name = wards
        analysis { kind = glm, family = binomial, formula = "outcome ~ age + ward + pressure" }
        validation.folds = 2
        """;

    [Fact]
    public void Masked_regression_through_regions_gives_the_bits_of_one_level_and_waits_for_a_region_that_is_away()
    {
        using var top = new Cluster("");
        using Cluster north = top.Region("north", 10, ""), south = top.Region("south", 11, "");
        string directory = Path.GetDirectoryName(top.RunFile)!, file = Path.Combine(directory, "study.conf"), kit = top.Operator();
        string[] tables = [.. Enumerable.Range(0, Sites).Select(site => string.Create(CultureInfo.InvariantCulture, $"\"{directory}/table-{site}.csv\""))];
        File.WriteAllText(file, Analysis);
        PatientTables.Write(top, Sites, (_, patient) => patient.Line("age,ward,pressure,outcome", ',', "1", "0", "surgery"));
        string[] run = [.. Analysis.Replace("analysis {", "analysis = {").Split('\n'), "run.sites=[north, south, node-6]"];

        // One region has the parent run's file, and the other has the file of an earlier training run.
        Site seed = top.Seed(run), first = north.Seed([.. run, "run.members-min=3"]);
        south.Seed("data.source=blobs", "run.members-min=3");
        void Start(int site) => (site < 3 ? north : south).Node(site, "data.source=csv", $"data.csv.file={tables[site]}");
        Array.ForEach([0, 1, 2, 3, 4, 5], Start);

        // The region has fixed its set of sites, which its next leader must read from the store.
        first.Until("cohort");
        first.Terminate();
        first.End();

        // The site beside the regions has no peer with which to compare its wards, so it allows them.
        top.Node(6, "data.source=csv", $"data.csv.file={tables[6]}", "data.csv.categorical=[ward]");
        Assert.False(seed.HasSaid("run-ended"));
        Site second = north.Seed([.. run, "run.members-min=3"]);

        // The third leader resumes partway through the rounds.
        second.UntilRound(3);
        second.Terminate();
        second.End();
        north.Seed([.. run, "run.members-min=3"]);
        JsonElement result = OperatorCommand.Ask("results", "--wait", "--kit", kit);

        JsonElement flat = OperatorCommand.Ask(
            "run", file, "--set", "data.source=csv", "--set", $"data.csv.files=[{string.Join(", ", tables)}]", "--out", Path.Combine(directory, "flat"));
        Assert.Equal(Terms(flat), Terms(result));
        Assert.True(result.GetProperty("study").GetProperty("isMasked").GetBoolean());
        Assert.Equal(Rows(flat).Chunk(3).Select(region => region.Sum()).Order(), Rows(result).Order());

        OperatorCommand.Ask("start", file, "--set", "name=again", "--set", "run.members-min=3", "--kit", kit);
        seed.Until("cohort", line => line.GetProperty("run").GetString() == "again");
        Assert.Equal(Terms(flat), Terms(OperatorCommand.Ask("results", "--run", "again", "--wait", "--kit", kit)));

        File.WriteAllText(file, "name = grown, data.label = outcome, model { kind = trees, trees { count = 2, min-rows = 5 } }");
        JsonElement trees = OperatorCommand.Ask("start", file, "--set", "run.members-min=3", "--wait", "--kit", kit);
        JsonElement pooled = OperatorCommand.Ask(
            "run", file, "--set", $"data.csv.files=[{string.Join(", ", tables)}]", "--out", Path.Combine(directory, "pooled"));
        Assert.Equal(pooled.GetProperty("modelDigest").GetString(), trees.GetProperty("modelDigest").GetString());
        string models = Path.Combine(north.KitOf("node-0"), "state", "models");
        StandingCluster.Until("the models of a region's site", () =>
            File.Exists($"{models}/wards/model.safetensors") && File.Exists($"{models}/grown/model.safetensors"));
        Assert.All([top, north, south], cluster =>
        {
            using FederationStore store = cluster.OpenStore();
            Assert.Empty(StoreAudit.Check(store).Findings);
        });
    }

    private static string Terms(JsonElement result) => JsonSerializer.Serialize(result.GetProperty("analysis").GetProperty("terms"));

    private static IEnumerable<long> Rows(JsonElement result) =>
        result.GetProperty("participants").GetProperty("sites").EnumerateArray().Select(site => site.GetProperty("analysed").GetInt64());
}
