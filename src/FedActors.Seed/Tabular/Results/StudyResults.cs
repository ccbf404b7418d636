using FedActors.Analyses.Scores;
using FedActors.Learning.Models;

namespace FedActors.Seed.Tabular.Results;

/// <summary>Reads the results of analysis runs from the store, so that any seed node can serve them.</summary>
internal sealed class StudyResults(SeedView view)
{
    private readonly RunCatalog _runs = view.Catalog;

    /// <summary>Returns a run's result, or null if it has none.</summary>
    public StoredStudy? Find(string run, bool allowsPartial = false)
    {
        if (_runs.Deleted(run) is not null)
        {
            return null;
        }

        RegisteredRun? scores = SubRuns.Of(_runs.Store, run, RunKind.FoldScores).FirstOrDefault();
        if ((scores ?? _runs.Find(run)) is not { } known || _runs.Journal().Last(known.RunId) is not { } last)
        {
            return null;
        }

        byte[]? json = QueryBlob.IsResult(last) ? QueryBlob.Unpack(StoredColumns.Read(_runs.Store, last.NextModel)
            ?? throw new IOException($"the result of run {run} is missing from the store; run `fedactors verify` to check the "
                + "store."))
            : (allowsPartial || _runs.RecordOf(run)?.End is not null) && StoredColumns.OptionsOf(known) is { } options
                ? GrownTrees.ResultOf(_runs.Store, options) : null;
        if (json is null)
        {
            return null;
        }

        StudyResult result = JsonSerializer.Deserialize(json, ResultJson.Default.StudyResult)!;
        StudyFacts facts = FactsOf(known, last, json) with
        {
            Run = run, Partial = _runs.RowOf(run).Partial,
            Course = scores is null ? FindCourse(run, result.Attendance) : null,
        };
        if (result.Analyses is [var fit])
        {
            result = result with { Analyses = [StudyEvidence.AddFindings(fit, [.. _runs.ListAbsences(run)])] };
        }

        return new StoredStudy(scores is null ? result : WithWarningsOfTraining(result, run, scores), facts);
    }

    /// <summary>Adds the tables of rounds and tasks, which only a report needs.</summary>
    public StoredStudy AddTables(StoredStudy study) => study with
    {
        Facts = study.Facts with
        {
            Course = study.Facts.Course?.AddTables(view.Measured.ReadHistory(study.Facts.Run).Replay(new RunLog(() => 0))),
        },
    };

    /// <summary>Returns the result of a study that has trained or scored a model; null for any other run.</summary>
    public StudyResult? FindModel(string run) =>
        _runs.OptionsOf(run) is StudyOptions { Plan.HoldsOut: true } ? Find(run)?.Result : null;

    /// <summary>Returns a run's result for the view's caller, or null if there is none.</summary>
    /// <param name="run">The run's name; null for the newest analysis run.</param>
    /// <param name="problem">Why no result is available, for now or for good; null if the run does not exist.</param>
    /// <param name="allowsPartial">Whether the trees that an active run has grown so far count as a result.</param>
    public JsonDocument? Fetch(string? run, out Problem? problem, bool allowsPartial = false)
    {
        Caller caller = view.Caller;
        run ??= Newest(caller);
        JsonDocument? result = Document(run, caller, out problem, allowsPartial);

        // The reason names other sites and their decisions, which a site does not see.
        problem = problem is not null && caller.Identity.Role == PeerRole.Node
            ? problem with { Detail = $"Run {run} has no result of analyses at present." } : problem;
        return view.AuditFetch(result, run!, "result");
    }

    /// <param name="run">Null if there is no analysis run.</param>
    private JsonDocument? Document(string? run, Caller caller, out Problem? problem, bool allowsPartial)
    {
        problem = null;
        if (run is null)
        {
            // `results` learns from this answer that it must ask for a network instead.
            problem = new Problem(404, Reasons.NotFound,
                "The cluster has no analysis run. `fedactors start FILE.conf` starts one; see docs/guides/analyses.md "
                + "for an example file.",
                Retryable: false) { IsRoutine = true };
            return null;
        }

        // If the seed node's configuration file was edited, do not present the earlier result as the result of the new
        // settings.
        if (_runs.OwnRun is StudyOptions own && own.Name == run && BegunRun.Conflict(_runs.Store, own) is { } conflict)
        {
            problem = Problems.BadSettings($"Run {run}: {conflict}");
            return null;
        }

        // Read the status before the result: if the status shows that the run has ended, its result is already in the store.
        RunStatus? status = caller.Filter(_runs.StatusOf(run));
        if (Find(run, allowsPartial) is { } found)
        {
            return JsonSerializer.SerializeToDocument(AddTables(found), StoredStudyJson.Default.StoredStudy);
        }

        problem = _runs.Deleted(run) ?? (_runs.OptionsOf(run) is { } options ? WhyNone(options, status) : null);
        return null;
    }

    private string? Newest(Caller caller) => caller.Newest(new RunFilter())
        .Where(entry => entry.Record?.Link?.Compared is null)
        .FirstOrDefault(entry => HasAnalyses(StoredColumns.OptionsOf(entry.Run)))?.Run.RunId
        ?? (caller.SeesAll && HasAnalyses(_runs.OwnRun) ? _runs.OwnRun?.Name : null);

    /// <summary>The result of a cross-validation has the form of a study's result.</summary>
    private static bool HasAnalyses(FederationOptions? run) => run is StudyOptions or { Validation: not null };

    /// <summary>Returns null for a study with fixed sites, which is not measured.</summary>
    private StudyCourse? FindCourse(string run, StudyAttendance? attendance) =>
        view.Measured.Shares(run, site => attendance?.MeasureWork(site)) is { } shares
            ? StudyCourse.Create(shares, view.Measured.FindTimeline(run)) : null;

    private StudyResult WithWarningsOfTraining(StudyResult result, string run, RegisteredRun scores)
    {
        FederationOptions? folds = StoredColumns.OptionsOf(scores);
        List<string> warnings = [];
        if (folds is not null && Approximation.Of(RunCard.Describe(folds)) is { } notice)
        {
            warnings.Add($"{StudyNumbers.Capitalised(notice)}.");
        }

        // Warn if more rounds were added to the run after it finished, because its cross-validation folds are not retrained.
        if (_runs.Journal().Last(run)?.Round.Value is { } rounds && rounds > folds?.Run.RoundsMax)
        {
            warnings.Add($"The cross-validation models were trained for at most {folds.Run.RoundsMax} rounds and the final "
                + $"model for {rounds}, so these scores may not represent the final model. Start the run under a new name to "
                + "validate with the full number of rounds.");
        }

        AnalysisResult Warned(AnalysisResult one) => one with { Warnings = [.. warnings, .. one.Warnings ?? []] };
        return warnings.Count == 0 ? result : result with { Analyses = [.. result.Analyses.Select(Warned)] };
    }

    private static Problem Routine(string detail) => Problems.BadSettings(detail) with { IsRoutine = true };

    private Problem WhyNone(FederationOptions run, RunStatus? status)
    {
        // A seed node serves requests before it has submitted the run in its configuration file.
        if (status is null && _runs.StatusOf(run.Name) is null)
        {
            return new Problem(409, Reasons.NoResult, $"Run {run.Name} has no result yet: it has not begun.", Retryable: false);
        }

        if (!HasAnalyses(run))
        {
            // `results` and `up` learn from this answer that they must ask for the model's scores instead.
            return Routine($"Run {run.Name} trains a model and has no analyses. `fedactors model export` fetches "
                + "the model, and `fedactors sites` shows its metrics. `fedactors results --wait` waits for its test scores.");
        }

        string advice = status is { Next: { } next } ? $". What to do: {next}" : "";
        string? detail = status?.Detail?.TrimEnd('.');
        string? end = status is { Phase: RunPhase.Ended } ? detail : null;
        if (run is TrainingOptions && _runs.Journal().Last(run.Name) is not null)
        {
            end = "its cross-validation folds were not scored; see the event \"validation\" in the leader's log";
        }

        return end is not null ? new Problem(410, Reasons.RunEnded, $"Run {run.Name} has no result: {end}{advice}.", Retryable: false)
            : new Problem(409, Reasons.NoResult,
                $"Run {run.Name} has no result yet: {detail ?? "it is still running"}{advice}.", Retryable: false);
    }

    private StudyFacts FactsOf(RegisteredRun known, RoundRecord last, byte[] result)
    {
        FederationOptions? run = StoredColumns.OptionsOf(known);
        FixedCohort? cohort = FixedCohort.Find(_runs.Store, known.RunId, known.Configuration);
        return new StudyFacts(known.RunId, StudyHost.Cluster)
        {
            Purpose = run?.Description is { Length: > 0 } purpose ? purpose : null,
            Federation = view.Identity.Federation,
            RequestedBy = run?.Run.StartedBy,
            Predecessor = run?.Predecessor,
            Plan = (run as StudyOptions)?.Plan,
            Data = run?.Data.RequestForSites,
            Columns = StoredTables.LoadAgreed(_runs.Store, known.RunId),
            Permissions = cohort?.Permissions ?? default,
            Rounds = last.Round.Value,
            Receipts = _runs.Journal().Read(known.RunId).Sum(record => record.ReceiptsRoot is not { } root ? 0
                : _runs.Store.Receipts.Find(known.RunId, record.Round, root)?.Count ?? 0),
            Finished = _runs.Store.LastEntry(known.RunId)!.CommittedAt,
            DescriptionDigest = cohort?.Description,
            ResultDigest = Sha256Digest.Of(result).ToString(),
            RecordDigest = last.Hash.ToString(),
        };
    }
}
