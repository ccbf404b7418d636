using FedActors.Computations.InProcess;

namespace FedActors.Cli.Studies;

/// <summary>
/// <c>fedactors run</c> for analyses. All sites run in this process; the journal, result, report and models go to one
/// directory.
/// </summary>
internal sealed class LocalStudySession(ParseResult parsed, string? progressPath) : StudySession(parsed)
{
    /// <returns>The exit code.</returns>
    public int Execute(FederationRequest request, ConfigSection root) => Interruptible(stop =>
    {
        stop.SayGoodbye = () => ErrorLine.Print("stopped without a result.");
        StudyFile file = Load(root, SettingPlace.Run, request.Changes);
        FederationJob.SayWhatIsIgnored(request, root);
        FederationOptions options = file.Options;
        request = request is { OutputDirectory: null, Store: null, IsResumed: false }
            ? request with { OutputDirectory = Unused(options.Name) } : request;
        Computed? computed = null;
        (LocalStudy study, RunOutcome ended) = StudySteps.Perform(
            file, regions: 0, agreed => (computed = Compute(options, agreed, request, stop.Token)).Outcome.End);
        (QueryOutcome outcome, RoundRecord? last, RunDirectory directory, bool isNew) = computed!;
        string[] store = request.Store is { } shared ? ["--store", shared] : [];
        string[] budget = outcome.End.Reason == RunEndReason.TimeSpent ? ["--set", "run.time-budget=null"] : [];
        string command = CommandText.Of(
            ["run", request.File, "--out", directory.Path, .. store, .. CommandText.Changes(request.Changes), .. budget, "--resume"]);
        if (outcome.Result is not { } bytes)
        {
            if (isNew && outcome.End.Reason == RunEndReason.Failed && request.Store is null)
            {
                // Delete the failed run, because its stored rounds would prevent the corrected run from starting.
                Directory.Delete(directory.Path, recursive: true);
            }

            return Fail(file, SummaryOf(options, outcome.End, ended), outcome.End, stop, $"to resume: {command}");
        }

        if (directory.CommittedRounds == outcome.End.CommittedRounds)
        {
            ErrorLine.Warn(
                ["the run had already finished, so this is its stored result. Remove --resume to analyse the current tables."]);
        }

        StudyFacts facts = FactsOf(file, StudyHost.Process, outcome, command) with
        {
            RecordDigest = $"{last!.Hash}", Finished = DateTimeOffset.UtcNow,
        };
        return Show(SummaryOf(options, outcome.End, ended).And("directory", directory.Path), study, bytes, stop, result =>
        [
            .. StudyFiles.Write(directory.Path, result, facts, ReportDirectory, options.Data.Csv.Table.MissingWords)
                .Select(path => $"wrote {path}"),
            .. options.Study!.TrainsTrees
                ? ["predict each row of a table: "
                + $"{CommandText.Of("predict", "--model", directory.ModelPath, "--data", "FILE")}"] : (string[])[],
            $"check the run's {facts.Rounds} rounds: "
            + $"{CommandText.Of("verify", "--store", $"{directory.Store}")}",
        ]);
    });

    /// <summary>
    /// Returns an unused output directory for a run that was started without --out. Each run gets a new directory, because
    /// users typically try several formulas in a row.
    /// </summary>
    private static string Unused(string name) =>
        Enumerable.Range(1, int.MaxValue).Select(number => RunFolder.Of(number == 1 ? name : $"{name}-{number}"))
        .First(path => !Path.Exists(path));

    private Computed Compute(FederationOptions options, LocalStudy study, FederationRequest request, CancellationToken stop)
    {
        RunDirectory directory = RunDirectory.Prepare(request, options.Name);
        bool isNew = !Directory.Exists(directory.Path) || !Directory.EnumerateFileSystemEntries(directory.Path).Any();
        var queries =
            new QueryOptions([.. Enumerable.Range(0, study.SiteCount).Select(site => new ClientId(site))], study.Study.IsMasked)
        {
            Names = study.Study.Sites,
        };
        using StoredRun stored = directory.Open(options, shape: null, columns: null);
        var exported =
            new ExportedRun { Options = options, Read = (from, countMax) => stored.Read(options.Run.RunId, from, countMax) };
        using TreeProgress? progress = TreeProgress.Follow(study, exported, progressPath, Say);
        QueryOutcome outcome = InProcessQueries.Run(
            options.Run.ForQueries(queries), options.Configuration, study.Source, study.AnswererOf, options.ThreadCount, stored,
            stored.Models, progress is null ? null : progress.Observe, stop);
        progress?.End(outcome);
        return new Computed(outcome, stored.Last(options.Run.RunId), directory, isNew);
    }

    /// <param name="IsNew">Whether the directory was empty before the run.</param>
    private sealed record Computed(QueryOutcome Outcome, RoundRecord? Last, RunDirectory Directory, bool IsNew);
}
