using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FedActors.Analyses.SavedModels.Inference;
using Shared;

namespace FedActors.Cli.Tests.Rehearsal;

/// <summary>Compares <c>simulate</c> with <c>up</c> on drawn folders. FEDACTORS_FOLDERS=1-40 chooses other seeds.</summary>
public sealed class RehearsalParityTests
{
    private const string Results = $"{DrawnFolder.Name}/results/{DrawnFolder.Name}";

    // Nodes draw other batches than simulated sites, so only these findings must be equal after training in rounds.
    private static readonly Regex OnTables =
        new("other-units|copied-rows|rare-class|scarce-class|words-left-out|label-leak|score-incomplete");

    public static TheoryData<int> ListSeeds()
    {
        if (Environment.GetEnvironmentVariable("FEDACTORS_FOLDERS")?.Split('-') is not { } range)
        {
            return [1, 2, 3];
        }

        int[] ends = Array.ConvertAll(range, end => int.Parse(end, CultureInfo.InvariantCulture));
        return [.. Enumerable.Range(ends[0], ends[^1] - ends[0] + 1)];
    }

    [Theory]
    [MemberData(nameof(ListSeeds))]
    public void A_rehearsal_has_the_columns_refusals_findings_and_test_rows_of_its_cluster(int seed)
    {
        using var folder = new DrawnFolder(seed);
        CliOutcome rehearsed = folder.Run("simulate", DrawnFolder.Name, "--out", "rehearsed", "--report", "rehearsed/report");
        TestContext.Current.TestOutputHelper!.WriteLine($"{folder}\nexit code {rehearsed.Code}: {rehearsed.Errors}");
        if (rehearsed.Code != 0)
        {
            RequireSameRefusal(folder, rehearsed.Errors);
            return;
        }

        CliOutcome real = folder.Run("up", DrawnFolder.Name, "--exit-when-run-ends");

        Assert.True(real.Code == 0, real.Output + real.Errors);
        Assert.Equal(Describe(folder.Directory[Results]), Describe(folder.Directory["rehearsed"]));
        Assert.DoesNotContain("is declined", ReadLogs(folder));
    }

    /// <summary>A cluster that cannot begin keeps waiting, so its logs are watched.</summary>
    private static void RequireSameRefusal(DrawnFolder folder, string errors)
    {
        string error = errors[errors.LastIndexOf("error: ", StringComparison.Ordinal)..].Trim();
        string[] reasons = [.. Regex.Split(error, @"\w+ declines the run: ").Skip(1).DefaultIfEmpty(error).Select(TakeEnd)];
        using CliProcess up = CliProcess.Start(folder.Directory.Path, "up", DrawnFolder.Name, "--exit-when-run-ends");
        bool HasDecided()
        {
            Thread.Sleep(200);
            return reasons.All(ReadLogs(folder).Contains) || Directory.Exists(folder.Directory[Results]);
        }

        SpinWait.SpinUntil(HasDecided, WatchedProcess.Patience);
        up.InterruptToEnd(out _);
        string logs = ReadLogs(folder);
        Assert.True(reasons.All(logs.Contains), $"The rehearsal says: {error}\nThe cluster says:\n{logs}");
        Assert.False(Directory.Exists(folder.Directory[Results]));
    }

    // The beginning of a message names the run, or a file by the path that its reader was given.
    private static string TakeEnd(string message) => string.Concat(message.Trim().TrimEnd('.').TakeLast(60));

    private static string ReadLogs(DrawnFolder folder)
    {
        string logs = folder.Directory[$"{DrawnFolder.Name}/logs"];
        return Directory.Exists(logs) ? string.Concat(Directory.GetFiles(logs, "*.log").Select(File.ReadAllText)) : "";
    }

    private static string Describe(string directory) => string.Join('\n', File.Exists($"{directory}/result.json")
        ? DescribeStudy(JsonNode.Parse(File.ReadAllText($"{directory}/result.json"))!.AsObject())
        : DescribeTraining(directory));

    /// <summary>Exact sums give the same result, apart from who was slow.</summary>
    private static IEnumerable<string> DescribeStudy(JsonObject result) =>
        result.Where(part => part.Key is not ("attendance" or "run")).Select(part => $"{part.Key}: {part.Value?.ToJsonString()}");

    private static IEnumerable<string> DescribeTraining(string directory)
    {
        JsonNode summary = JsonNode.Parse(File.ReadAllText($"{directory}/report/summary.json"))!["summary"]!;
        var schema = SavedModel.Open($"{directory}/{SavedModel.FileName}").Card.Schema!;
        return
        [
            $"classes: {string.Join(", ", schema.Label.Classes)}",
            .. schema.Columns.Select(column => FormattableString.Invariant(
                $"{column.Name}: {column.Kind} {string.Join(", ", column.Categories)} {column.Mean:G4} {column.Deviation:G4}")),
            $"test rows: {summary["rows"]}",
            .. (summary["findings"]?.AsArray() ?? []).Where(finding => OnTables.IsMatch($"{finding!["is"]}"))
                .Select(finding => finding!.ToJsonString()),
        ];
    }
}
