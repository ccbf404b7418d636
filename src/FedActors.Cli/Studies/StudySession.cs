using System.Text.Json.Nodes;

namespace FedActors.Cli.Studies;

/// <summary>Waits for an analysis or tree run of <c>run</c> or <c>simulate</c>, and prints its result.</summary>
internal sealed class StudySession(ParseResult parsed) : Session(parsed)
{
    /// <param name="formatResume">Returns the command that resumes the run, given further options.</param>
    /// <returns>The exit code.</returns>
    public int Execute(InProcessStudy run, Func<string[], string> formatResume) => Follow(run, (result, isInterrupted) =>
    {
        bool hasSpentTime = result.End.Reason == RunEndReason.TimeSpent;
        string command = formatResume(hasSpentTime ? ["--set", "run.time-budget=null"] : []);
        if (result.Study is not { } study)
        {
            return Fail(result, Summarise(result), isInterrupted, $"to resume: {command}");
        }

        Print(result, study, Summarise(result).And("directory", run.Directory.Path));
        return WriteFiles(() =>
        {
            StudyFacts facts = study.Facts with { Command = command };
            Save(result, study with { Facts = facts }, run.Directory.Path);
            Say($"check the run's {facts.Rounds} rounds: {CommandText.Of("verify", "--store", $"{run.Directory.Store}")}");
        });
    });

    /// <param name="command">The command that repeats the simulation.</param>
    /// <param name="output">The directory for the result and its models; null not to save them.</param>
    /// <returns>The exit code.</returns>
    public int Execute(SimulatedStudy run, string command, string? output) => Follow(run, (result, isInterrupted) =>
    {
        SimulatedOutcome simulated = run.Simulated;
        JsonObject summary = Summarise(result).And("virtualSeconds", simulated.Elapsed.TotalSeconds)
            .And("uploadedBytes", simulated.UploadedBytes).And("downloadedBytes", simulated.DownloadedBytes);
        if (result.Study is not { } study)
        {
            return Fail(result, summary, isInterrupted, $"start again: {command}");
        }

        Print(result, study, summary);
        int code = WriteFiles(() =>
        {
            Say($"{result.CommittedRounds} rounds in {simulated.Elapsed.TotalSeconds:0.##} simulated seconds; the sites sent "
                + $"{simulated.UploadedBytes:N0} bytes and received {simulated.DownloadedBytes:N0} bytes");
            StudyFacts facts = study.Facts with { Command = command };
            if (output is not null)
            {
                Save(result, study with { Facts = facts }, output);
                return;
            }

            Say(ReportDirectory is null
                ? $"{command} --report DIR   writes a report; --out DIR also saves the result and its model"
                : $"report   {StudyReport.Write(ReportDirectory, study.Result, facts)}");
        });
        if (result.Outcome == RunOutcome.Expired)
        {
            throw new PartialResultException($"the run has ended with a partial result: {result.End.Detail}");
        }

        return code;
    });

    /// <param name="finish">Receives the result and whether the user has interrupted the run, and returns the exit code.</param>
    private static int Follow(LocalStudyRun run, Func<LocalStudyResult, bool, int> finish) => Interruptible(stop =>
    {
        stop.SayGoodbye = () => ErrorLine.Print("stopped without a result.");
        LocalStudyResult result = run.Wait(cancellation: stop.Token);
        return finish(result, stop.IsRequested);
    });

    /// <summary>Returns the JSON fields that this summary shares with the summary of a training run.</summary>
    private static JsonObject Summarise(LocalStudyResult result) => new()
    {
        ["scenario"] = result.Run,
        ["seed"] = result.Options.Seed,
        ["committedRounds"] = result.CommittedRounds,
        ["endReason"] = result.End.Reason == RunEndReason.TargetReached ? "finished" : SettingType.Kebab(result.End.Reason),
        ["outcome"] = SettingType.Kebab(result.Outcome),
        ["endDetail"] = result.End.Detail,
    };

    /// <summary>Writes the files after the result is printed, so that the result is not lost if the disk is full.</summary>
    /// <returns>The exit code.</returns>
    private static int WriteFiles(Action write)
    {
        try
        {
            write();
            return ExitCode.Done;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            ErrorLine.Print($"the result above is complete, but its files could not be written: {error.Message}");
            return ExitCode.Failed;
        }
    }

    private void Save(LocalStudyResult result, StoredStudy study, string directory)
    {
        foreach (string path in StudyFiles.Write(directory, study.Result, study.Facts, ReportDirectory))
        {
            Say($"wrote {path}");
        }

        string model = Path.Combine(directory, SavedModel.FileName);
        if (ForecastOptions.SuggestCommand(study.Result, model) is { } forecast)
        {
            Say($"forecast from a table of past rows: {forecast}");
        }
        else if (result.Options.TrainsModel)
        {
            Say($"predict each row of a table: {CommandText.Of("predict", "--model", model, "--data", "FILE")}");
        }
    }

    /// <summary>Prints why the run has no result.</summary>
    /// <returns>The exit code.</returns>
    private int Fail(LocalStudyResult result, JsonObject summary, bool isInterrupted, string howToResume)
    {
        if (WantsJson)
        {
            Console.Out.WriteLine(summary.ToJsonString());
        }

        if (result.End.Reason.IsCutShort())
        {
            ErrorLine.Print($"the run has ended without a result: {result.End.Detail}");
            return ExitCode.Expired;
        }

        ErrorLine.Print(result.Failure ?? $"stopped without a result: {result.End.Detail}\n{howToResume}");
        return isInterrupted ? ExitCode.Interrupted : ExitCode.Failed;
    }

    private void Print(LocalStudyResult result, StoredStudy study, JsonObject summary)
    {
        if (!WantsJson)
        {
            List<string> lines = IsBrief
                ? [.. StudyText.Summarise(study.Result), .. SiteComparisons.Summarise([.. result.Comparisons]), ""]
                : ["", .. StudyText.Lines(study.Result), .. SiteComparisons.Lines(result.Comparisons), ""];
            lines.AddRange(ParticipationReport.Lines(study.Facts.Course?.Participation));
            lines.AddRange(IsBrief ? [] : TimeReport.Lines(study.Facts.Course?.Time));
            lines.ForEach(Say);
            return;
        }

        foreach ((string name, JsonNode? value) in StudyJson.ToObject(study.Result, study.Facts.Course))
        {
            summary[name] = value?.DeepClone();
        }

        summary.And("resultDigest", study.Facts.ResultDigest)
            .And("comparisons", result.Comparisons is [] ? null : SiteComparison.ToJson(result.Comparisons));
        Console.Out.WriteLine(summary.ToJsonString());
    }
}
