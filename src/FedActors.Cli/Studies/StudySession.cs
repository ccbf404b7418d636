using System.Text.Json.Nodes;
using FedActors.Computations.InProcess;

namespace FedActors.Cli.Studies;

/// <summary>Loads, prints and reports analyses for the <c>run</c> and <c>simulate</c> commands.</summary>
internal abstract class StudySession : Session
{
    /// <exception cref="UsageException">An option that applies only to training is given.</exception>
    protected StudySession(ParseResult parsed)
        : base(parsed)
    {
        if (parsed.GetValue(Options.Contributions))
        {
            throw new UsageException(
                "--contributions measures model updates, but an analysis or tree run has none. Use validation.folds to compare "
                + "the sites.");
        }
    }

    protected StudyFile Load(ConfigSection root, SettingPlace place, ScenarioOverrides changes)
    {
        var file = new StudyFile(root, changes, options =>
            SettingWarnings.Print(IneffectiveSettings.In(place, root, options,
                place == SettingPlace.Simulate ? ScenarioSettings.Reference : null)));
        foreach (string note in file.Notes)
        {
            (WantsJson ? Console.Error : Console.Out).WriteLine(Screen.Printable(note));
        }

        return file;
    }

    protected static StudyFacts FactsOf(StudyFile file, StudyHost host, QueryOutcome outcome, string command) =>
        new(file.Options.Name, host)
    {
        Purpose = file.Options.Description is { Length: > 0 } purpose ? purpose : null,
        Plan = file.Options.Study,
        Data = file.Options.Data.Request,
        Permissions = file.Needs.Permissions,
        Rounds = outcome.End.CommittedRounds,
        ResultDigest = $"{Sha256Digest.Of(outcome.Result!)}",
        Command = command,
    };

    /// <summary>Returns the JSON fields that this summary shares with the summary of a training run.</summary>
    protected static JsonObject SummaryOf(FederationOptions options, RunEnd end, RunOutcome outcome) => new()
    {
        ["scenario"] = options.Name,
        ["seed"] = options.Seed,
        ["committedRounds"] = end.CommittedRounds,
        ["endReason"] = end.Reason == RunEndReason.TargetReached ? "finished" : SettingType.Kebab(end.Reason),
        ["outcome"] = SettingType.Kebab(outcome),
        ["endDetail"] = end.Detail,
    };

    /// <summary>Prints why the run has no result.</summary>
    /// <returns>The exit code.</returns>
    protected int Fail(StudyFile file, JsonObject summary, RunEnd end, StopRequest stop, string howToGoOn)
    {
        if (WantsJson)
        {
            Console.Out.WriteLine(summary.ToJsonString());
        }

        if (end.Reason.IsCutShort())
        {
            ErrorLine.Print($"the run has ended without a result: {end.Detail}");
            return ExitCode.Expired;
        }

        ErrorLine.Print(end.Reason == RunEndReason.Failed ? file.Locate(end.Detail)
            : $"stopped without a result: {end.Detail}\n{howToGoOn}");
        return stop.IsRequested ? ExitCode.Interrupted : ExitCode.Failed;
    }

    /// <summary>Prints the result before writing its files, so that the result is not lost if the disk is full.</summary>
    /// <param name="write">Writes the files, and returns lines of text that list them.</param>
    /// <returns>The exit code.</returns>
    protected int Show(
        JsonObject summary, LocalStudy study, byte[] bytes, StopRequest stop, Func<StudyResult, IReadOnlyList<string>> write)
    {
        StudyResult result = JsonSerializer.Deserialize(bytes, ResultJson.Default.StudyResult)!;
        SiteComparison[] kept =
            [.. study.Kept.Select(each => new SiteComparison(each.Site, each.Result)), .. Compare(study, stop)];
        if (WantsJson)
        {
            Console.Out.WriteLine(JsonOf(summary, result, bytes, kept).ToJsonString());
        }

        foreach (string line in WantsJson ? []
            : StudyText.Lines(result).Concat(SiteComparisons.Lines(kept)).Prepend("").Append(""))
        {
            Say(line);
        }

        try
        {
            write(result).ToList().ForEach(Say);
            return ExitCode.Done;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            ErrorLine.Print($"the result above is complete, but its files could not be written: {error.Message}");
            return ExitCode.Failed;
        }
    }

    private SiteComparison[] Compare(LocalStudy study, StopRequest stop)
    {
        if (study.Deferred.Count == 0)
        {
            return [];
        }

        string? obstacle = LocalComparisons.Obstacle(study.SiteCount);
        Say(obstacle is null ? LocalComparisons.Progress : LocalComparisons.Omitted(obstacle));
        return obstacle is null ? LocalComparisons.Run(study.Deferred, study.Threads, stop.Token) : [];
    }

    private static JsonObject JsonOf(JsonObject summary, StudyResult result, byte[] bytes, SiteComparison[] kept)
    {
        foreach ((string name, JsonNode? value) in StudyJson.ToObject(result))
        {
            summary[name] = value?.DeepClone();
        }

        return summary.And("resultDigest", $"{Sha256Digest.Of(bytes)}")
            .And("comparisons", kept.Length == 0 ? null : SiteComparison.ToJson(kept));
    }
}
