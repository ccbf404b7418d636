using System.Text.Json.Nodes;
using FedActors.Analyses.PrivateMethods;
using FedActors.Analyses.StatisticalMethods.Counting;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors count</c>: starts a concurrent run of the analysis <c>count</c>, and prints its result.</summary>
internal static class CountCommand
{
    private static readonly Dictionary<string, Option<string?>> Settings = new()
    {
        ["data.where"] = Options.Text("--where", "FILTER", "The rows to select, as in data.where. Default: all rows."),
        ["person-privacy.epsilon"] =
            Options.Text("--epsilon", "X", "Add noise for differential privacy at this cost, such as 0.1. Default: no noise."),
        ["project"] = Options.Text("--project", "NAME", "The run's project. Default: the kit's project."),
        ["data.set"] = Options.Text("--data-set", "NAME", "The data set. Default: the project's, or the sites' default."),
    };

    public static Command Build() => new DocumentedCommand(
        "count", "Count the people that a filter selects, over all sites.",
        "fedactors count --where 'age>=65' --project heart --kit kits/olga")
    {
        Settings.Values, Options.Set,
    }.Asks((cluster, parsed) =>
    {
        using StartedClusterRun run = new ClusterRunner(cluster) { IsConcurrent = true }.Submit(RunOf(parsed));
        ErrorLine.Warn(run.Row.Warnings ?? []);
        ClusterResult result = run.Wait();
        if (!result.HasResult && (result.Status.IsDeclined || result.Outcome == RunOutcome.Failed))
        {
            if (result.Status.IsDeclined)
            {
                Print(parsed, run.Name, result: null);
            }

            // The seed node's advice is about run files and rounds.
            throw new RunEndedException(result.Status with { Next = "change the options or ask those sites, and count again" });
        }

        Print(parsed, run.Name, result.RequireResult().Study!.Result);
    });

    private static StudyOptions RunOf(ParseResult parsed)
    {
        string name = $"count-{DateTimeOffset.UtcNow:yyyyMMdd-HHmmss}-{RandomNumberGenerator.GetHexString(4, lowercase: true)}";
        string text = $"name = {name}, data.source = declared, analysis.kind = {StudyPlan.CountKind}\n" + string.Concat(
            Settings.Select(each => parsed.GetValue(each.Value) is { } value
                ? $"{each.Key} = \"{JsonEncodedText.Encode(value)}\"\n" : ""));
        FederationOptions run = SettingWarnings.Read(
            TabularSettings.Reader, SettingPlace.Start, ConfigurationLoader.Parse(text, "the command line", parsed.Settings),
            Terminal.Errors);
        return run is StudyOptions { Plan.CountsPeople: true } count ? count
            : throw new UsageException("--set cannot change the analysis of a count. Use fedactors start.");
    }

    /// <param name="result">Null if a site has declined the run.</param>
    private static void Print(ParseResult parsed, string run, StudyResult? result)
    {
        long? people = (long?)result?.Analyses[0].Statistics?[CountMethod.People];
        double? margin = result?.Study.Privacy is null ? null : result.Analyses[0].Statistics![NoisyCount.Margin];
        string status = people is null ? "withheld" : margin is not null ? "noisy"
            : result!.Participants.HoldsBack ? "at-least" : "exact";
        IReadOnlyList<string> sites = result?.Study.Sites ?? [];
        string where = SafeText.Line($"at {string.Join(", ", sites)}");
        JsonAnswer.Print(
            parsed,
            () => new JsonObject
            {
                ["run"] = run, ["status"] = status, ["people"] = people, ["sites"] = JsonAnswer.List(sites, site => site),
            }.And("margin", margin).And(
                "privacy", JsonSerializer.SerializeToNode(result?.Study.Privacy, ResultJson.Default.StudyGuarantee!)),
            margin is not null
            ? [$"about {people} people {where} (± {margin}, 19 times in 20)",
                .. GuaranteeText.Budgets(result!.Study).Select(SafeText.Line)]
            : [DescribeCount(result, people, where)]);
    }

    private static string DescribeCount(StudyResult? result, long? people, string where) => (result, people) switch
    {
        (null, _) => "withheld: a site declined. This says nothing about the number of people at the other sites.",
        (_, null) => $"withheld: fewer than {result.Study.CellMin} people can be counted {where}",
        ({ Participants.HoldsBack: true }, _) => $"at least {people} people {where}; the sites held back "
            + $"{HeldBackRows.Describe(result.Participants.HeldBackMax)} to protect individuals",
        (_, 1) => $"1 person {where}",
        _ => $"{people} people {where}",
    };
}
