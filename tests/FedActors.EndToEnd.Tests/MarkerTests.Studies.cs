using System.Runtime.InteropServices;
using System.Text.Json;
using FedActors.Core.Metrics;

namespace FedActors.EndToEnd.Tests;

public sealed partial class MarkerTests
{
    private const int StudiesDefault = 14;

    private static readonly string[] Analyses =
    [
        "analysis { kind = describe }",
        "analysis { kind = describe, by = site }",
        """analysis { kind = glm, family = binomial, formula = "outcome ~ age + ward + dose" }""",
        """analysis { kind = glm, family = gaussian, formula = "dose ~ age" }""",
        "analysis { kind = describe, columns = [dose, titre, weight], by = ward }",
    ];

    // The digits of a sum of 1 to 4 markers in an answer. The lowest one depends on the order of the additions.
    private static readonly (string Name, byte[] Bytes)[] Summed =
    [
        .. Enumerable.Range(1, 4).Select(count =>
        {
            var digits = new long[WideSum.Length];
            WideSum.Add(digits, count * Number);
            return ("exact sum", MemoryMarshal.AsBytes(digits.AsSpan(5, 2)).ToArray());
        }),
    ];

    [Fact]
    public void No_marker_in_one_to_four_rows_leaves_a_node_in_an_analysis_or_appears_in_its_result()
    {
        List<string> found = SearchStudies(Federations(StudiesDefault), (number, directory) =>
        {
            // A rare level ends most studies early, so each federation has only one kind of marker, usually a number.
            var random = new Random(number);
            int kind = number % 7 is < 6 and var turn ? ((int[])[3, 3, 2, 3, 4, 0])[turn] : random.Next(Markers.Length);
            int[] sizes = [random.Next(40, 160), random.Next(20, 60), random.Next(20, 30), random.Next(20, 40)];
            Write(directory, random, sizes, [(kind, random.Next(Sites), random.Next(1, 5))]);
        });

        Assert.True(found.Count == 0, string.Join('\n', found));
    }

    [Fact]
    public void Without_the_threshold_the_same_search_finds_the_markers_in_an_analysis()
    {
        List<string> found = SearchStudies(
            1, (_, directory) => Write(directory, new Random(1), [40, 40, 40, 40], [(0, 0, 2), (3, 1, 3)]),
                "node.policy.cell-min=1", "node.policy.own-values=disclose");

        Assert.Contains("study-1: qz-category in the bytes of node-0", found);
        Assert.Contains("study-1: qz-category in the result", found);
        Assert.Contains("study-1: the mean of dose in the result", found);
        Assert.Contains("study-1: exact sum in the bytes of node-1", found);
    }

    /// <summary>Runs an analysis for each federation, every second one masked, and returns where each marker was found.</summary>
    private static List<string> SearchStudies(int count, Action<int, string> write, params string[] settings)
    {
        WireTap? opened = null;
        using var study = new StudyCluster(seedSettings: cluster =>
            [$"seed-node.advertise=\"{(opened = new(cluster, Sites)).Address}\""]);
        using WireTap tap = opened!;
        write(0, study.PathOf(""));
        Site[] nodes = [.. Enumerable.Range(0, Sites)
            .Select(site => study.Node(site, [$"node.seeds=[\"{tap.Address}\"]", Key, .. settings]))];
        List<string> found = [];
        int finished = 0;
        for (int number = 0; number < count; number++)
        {
            write(number, study.PathOf(""));
            study.Start($"{Analyses[number % Analyses.Length]}, aggregation.encryption = {(number % 2 == 1 ? "secagg" : "none")}",
                0, 1, 2, 3);
            string prefix = $"{study.Run}: ";
            if (HasFinished(study))
            {
                finished++;
                JsonElement result = study.Result();
                found.AddRange(Find(result.GetRawText(), prefix, "the result"));
                found.AddRange(ShowsDose(result.GetProperty("analysis")) ? [$"{prefix}the mean of dose in the result"] : []);
            }

            found.AddRange(Find(
                OperatorCommand.Run("status", "--run", study.Run, "--kit", study.Kit, "--json"), prefix, "status"));
            found.AddRange(tap.Take()
                .SelectMany(each => Find(each.Bytes, [.. Plain, .. Summed], prefix, $"the bytes of {each.Node}")));
        }

        Array.ForEach(nodes, node => node.Terminate());
        found.AddRange(study.Cluster.Log.All(line => line.Who == study.Seed)
            .SelectMany(line => Find(line.Json.GetRawText(), "", $"the seed's line {line}")));
        Assert.True(3 * finished >= count, $"Only {finished} of {count} studies have a result.");
        return found;
    }

    /// <summary>Waits until the study has ended, and stops it if a site declines or the tables do not agree.</summary>
    private static bool HasFinished(StudyCluster study)
    {
        SaidLine last = study.Cluster.Log.Until($"the end of {study.Run}", line =>
            line.Text("run") == study.Run && (line.Who == study.Seed
            ? line.Event == "run-ended"
            || (line.Event == "waiting" && !line.Sentence.Contains("waiting for", StringComparison.Ordinal))
            : line.Event == "decision" && line.Text("decision") == "declined"));
        if (last.Event != "run-ended")
        {
            OperatorCommand.Ask("stop", "--run", study.Run, "--yes", "--kit", study.Kit);
            study.End();
        }

        return last.Event == "run-ended" && last.Text("reason") == "TargetReached";
    }

    /// <summary>
    /// All doses except the markers are 0, so a mean or a regression coefficient of the dose would disclose the markers.
    /// </summary>
    private static bool ShowsDose(JsonElement analysis)
    {
        static bool IsLarge(JsonElement figures, string name) =>
            figures.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.Number
                && Math.Abs(value.GetDouble()) > 0.01;
        return analysis.TryGetProperty("summaries", out JsonElement summaries)
            ? summaries.EnumerateArray()
            .Any(column => column.GetProperty("column").GetString() == "dose" && IsLarge(column, "mean"))
            : analysis.GetProperty("formula").GetString()!.StartsWith("dose", StringComparison.Ordinal)
                && analysis.GetProperty("terms").EnumerateArray().Any(term => IsLarge(term, "estimate"));
    }
}
