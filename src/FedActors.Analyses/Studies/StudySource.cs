using System.Numerics;
using FedActors.Analyses.StatisticalMethods.Preparation;

namespace FedActors.Analyses.Studies;

/// <summary>The seed node's side of a study. It counts the participants and then runs all analyses in shared rounds.</summary>
internal sealed class StudySource : IStudySource
{
    // Checkpoints are spaced so that they write at most this many bytes per round on average.
    private const int CheckpointBytesPerRound = 1 << 13;

    private readonly StudyPlan _plan;
    private readonly Study _study;
    private readonly int[] _roundsMax;
    private readonly Screening _screening;
    private readonly PageStore _pages = new();
    private readonly StudyRevisions _revisions;
    private Step? _lastStep;

    /// <exception cref="AnalysisFailedException">The settings of an analysis do not match the study's columns.</exception>
    /// <param name="inputs">The binary inputs that the settings refer to by digest, such as a model to continue from.</param>
    public StudySource(StudyPlan plan, MethodCatalogue methods, Study study, params IEnumerable<byte[]> inputs)
    {
        foreach (byte[] page in inputs)
        {
            _pages.Put(page);
        }

        (_plan, _study) = (plan, study);
        _revisions = new StudyRevisions(study, _pages,
            revision => Each(i => StudyComputations.Create(plan.Analyses[i], plan, methods, revision with { Pages = _pages })));
        _roundsMax = Each(i => StudyNeeds.MethodOf(plan.Analyses[i], methods).RoundsMax);
        _screening = new(study.Derived, StudyNeeds.Of(plan, methods).Expressions);
    }

    public byte[] Start()
    {
        RetiredAlgorithms.RequireNone(_plan, _study);
        return Write(new StudyState(0, null, []).RecordChoices(_study) with
        {
            Screening = _screening.Start(_study), Attendance = StudyAttendance.Start(_study),
            HasAuthorsFit = _study.AuthorsFit is not null,
        });
    }

    public Query? Ask(ReadOnlyMemory<byte> state) => StepOf(state).Query;

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total)
    {
        Step step = StepOf(state);
        SumReader sums = Complete(step, total);
        if (_plan.CountsPeople && step.State.Participants is null && ParticipantCount.IsTooSmall(_study, sums))
        {
            // The run finishes here, with the same state for nobody and for a few.
            return Write(new StudyState(1, new Participants(null, null), StartAnalyses(step.State)));
        }

        StudyState next = Advance(step, sums);

        // An exception fails the run only if it is thrown from Update, so call Ask and Finish here to detect their errors
        // early.
        byte[] written = Write(next);
        _ = StepOf(written, next).Query is null ? Finish(written) : null;
        return written;
    }

    public byte[] Regroup(ReadOnlyMemory<byte> state, IReadOnlyList<Attendee> cohort)
    {
        StudyState before = Read(state);
        IReadOnlyList<StudyColumn> columns = _revisions.Find(before).Study.Columns;
        CohortChange change = before.Attendance!.Compare(cohort);
        StudyState next = _revisions.Admit(before, cohort.Select(each => each.Site))
            with { Attendance = before.Attendance.Regroup(cohort), Obstacle = null };
        next = ParticipantCount.Regroup(next);
        StudyRevision revision = _revisions.Renew(next);
        if (!revision.Study.Columns.Select(each => each.Levels?.Count).SequenceEqual(columns.Select(each => each.Levels?.Count)))
        {
            change = change with { EarlierColumns = columns };
        }

        _lastStep = null;
        if (before.Attendance.Sums == 0)
        {
            return Write(next with { Analyses = [] });
        }

        JsonElement[] kept = [.. Each(i => revision.Computations[i].Regroup(before.Analyses[i], change)).OfType<JsonElement>()];
        if (kept.Length == _plan.Analyses.Count)
        {
            return Write(next with { Analyses = kept });
        }

        next = next with { Analyses = [], ScarceClasses = null, Attendance = next.Attendance!.Restart() };
        return Write(ParticipantCount.Regroup(next));
    }

    public bool IsCheckpointDue(ReadOnlyMemory<byte> state)
    {
        // A partial result has only the last checkpoint, and each query that allows sampling gains a whole tree. Its
        // checkpoints may therefore write as much as the sites have sent.
        Step step = StepOf(state);
        long answers = step.Layout.IsSampled ? (long)sizeof(long) * step.Layout.Length * _study.Sites.Count : 0;
        long rounds = _pages.Bytes / Math.Max(CheckpointBytesPerRound, answers);
        return step.State.Rounds % BitOperations.RoundUpToPowerOf2((uint)rounds + 1) == 0;
    }

    public byte[] Checkpoint(byte[] state) => _pages.Bytes == 0 ? state : Write(Read(state) with { Pages = _pages.All() });

    public (byte[] State, bool MayLag) Restore(byte[] checkpoint)
    {
        StudyState state = Load(checkpoint);
        RetiredAlgorithms.RequireNone(_plan, state.RestoreChoices(_study));
        return state.Pages is null ? (checkpoint, _plan.TrainsModel) : (Write(state with { Pages = null }), true);
    }

    public Query Describe(byte[] query)
    {
        StudyQuery asked = JsonSerializer.Deserialize(query, StudyMessages.Default.StudyQuery)!;
        return new(
            query, LayoutOf([.. asked.Analyses], asked.Screening).Length) { Purpose = "resuming from the last checkpoint" };
    }

    public byte[] Finish(ReadOnlyMemory<byte> state)
    {
        StudyState last = Read(state);
        return ResultOf(last, Each(i => _revisions.Find(last).Computations[i].Finish(last.Analyses[i])));
    }

    public byte[]? FinishEarly(byte[] checkpoint)
    {
        StudyState last = Load(checkpoint);
        last = last with { Participants = ParticipantCount.Recall(_revisions.Find(last).Study, last) };
        AnalysisResult[] results = last.Participants is null || last.Analyses.Count == 0 ? []
            : [.. Each(i => _revisions.Find(last).Computations[i].FinishEarly(last.Analyses[i])).OfType<AnalysisResult>()];
        return results.Length == _plan.Analyses.Count ? ResultOf(last, results) : null;
    }

    /// <summary>Returns the pages of a checkpoint, which include the study's binary inputs.</summary>
    public static byte[][] PagesOf(byte[] checkpoint) => Read(checkpoint).Pages ?? [];

    /// <summary>Reads a checkpoint, and puts its pages into the store.</summary>
    private StudyState Load(byte[] checkpoint)
    {
        StudyState state = Read(checkpoint);
        Array.ForEach(state.Pages ?? [], page => _pages.Put(page));
        return state;
    }

    private byte[] ResultOf(StudyState last, AnalysisResult[] unnamed)
    {
        if (_plan.ScoresModel && last.Participants is { WithRareLevels: { } unknown } counts)
        {
            // These levels need not be rare, and no setting adds them to a saved model.
            last = last with { Participants = counts with { WithRareLevels = null } };
            unnamed = [unnamed[0] with { Warnings = [.. unknown.Select(DescribeUnknown)] }];
        }

        if (last.Attendance?.Conclude(unnamed is [var model] ? model.FittedSites : null) is { } attendance)
        {
            last = last with { Attendance = attendance, Participants = last.Participants!.Restrict(attendance.ListFitted()) };
        }

        Study study = _revisions.Find(last).Study;
        study = unnamed is [{ TestedModel: not null }] ? study with { Split = SplitRecord.Refitted } : study;
        AnalysisResult[] results = Each(i =>
        {
            AnalysisResult result = unnamed[i] with { Name = _plan.Analyses[i].Name, Kind = _plan.Analyses[i].Kind };
            return IsWritable(result) ? StudyEvidence.Assess(result, study, last.Attendance)
                : throw new AnalysisException("its result contains a value that is infinite or not a number.");
        });
        return JsonSerializer.SerializeToUtf8Bytes(
            new StudyResult(study, last.Participants!, results) { Attendance = last.Attendance }, ResultJson.Default.StudyResult);
    }

    private string DescribeUnknown(string column) => $"Some values of \"{column}\" are unknown to the model. "
        + (column == _study.Label ? "Their rows are not scored." : "They count as missing.");

    private static bool IsWritable(AnalysisResult result)
    {
        try
        {
            JsonSerializer.Serialize(Stream.Null, result, ResultJson.Default.AnalysisResult);
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    private static StudyState Read(ReadOnlyMemory<byte> state) =>
        JsonSerializer.Deserialize(state.Span, StudyMessages.Default.StudyState)!;

    private static byte[] Write(StudyState state) => JsonSerializer.SerializeToUtf8Bytes(state, StudyMessages.Default.StudyState);

    /// <summary>
    /// Decodes a state and prepares its query. Each round calls this method several times, so the last result is cached.
    /// </summary>
    private Step StepOf(ReadOnlyMemory<byte> state, StudyState? decoded = null)
    {
        if (_lastStep is { } last && state.Span.SequenceEqual(last.Bytes))
        {
            return last;
        }

        StudyState now = decoded ?? Read(state);
        Computation[] computations = _revisions.Find(now).Computations;
        bool isHeld = now is { Screening.IsOpen: true } or { Obstacle: not null };
        JsonElement?[] queries = now.Participants is null ? []
            : Each(i => isHeld || now.Participants.Analysed is null ? null : computations[i].Ask(now.Analyses[i]));
        SumLayout layout = LayoutOf(queries, now.Screening);
        return _lastStep = new Step(state.ToArray(), now, queries, layout, ChooseQuery(now, queries, layout));
    }

    private Query? ChooseQuery(StudyState now, JsonElement?[] queries, SumLayout layout)
    {
        if (now.Participants is null)
        {
            return QueryOf(now, queries, layout, "counting the participants");
        }

        if (now.Screening is { IsOpen: true })
        {
            return QueryOf(now, queries, layout, "checking the expressions");
        }

        if (now.Obstacle is not null)
        {
            return QueryOf(now, queries, layout, "waiting for other sites") with { IsScoring = true };
        }

        int[] asking = [.. Enumerable.Range(0, queries.Length).Where(i => queries[i] is not null)];
        if (asking is [])
        {
            // A run without test rows also needs a query at which it can wait for the next shift.
            bool callsRoll = now.Attendance is { } attendance && !attendance.Sites.Any(site => site.Scored);
            return callsRoll ? QueryOf(now, queries, layout, "finishing") with { IsScoring = true } : null;
        }

        (Computation first, JsonElement state) = (_revisions.Find(now).Computations[asking[0]], now.Analyses[asking[0]]);
        string names = string.Join(", ", asking.Select(i => _plan.Analyses[i].Name));
        return QueryOf(now, queries, layout, $"{names}: {first.Progress(state) ?? $"step {now.Rounds}"}")
            with { IsScoring = first.IsScoring(state) };
    }

    private JsonElement[] StartAnalyses(StudyState state) => Each(i => _revisions.Find(state).Computations[i].Start());

    private StudyState Advance(Step step, SumReader sums)
    {
        StudyState now = step.State;
        if (now.Obstacle is { } obstacle)
        {
            throw new AnalysisFailedException(_plan.Analyses[0].Name, new AnalysisException(obstacle));
        }

        if (now.Participants is null)
        {
            return ParticipantCount.Advance(
                _revisions.Find(now).Study, now, sums, () => now.Analyses.Count == 0 ? StartAnalyses(now) : [.. now.Analyses]);
        }

        if (now.Screening is { IsOpen: true } known)
        {
            return now with { Screening = _screening.Update(known, sums, _study.CellMin) };
        }

        try
        {
            return now with
            {
                Rounds = now.Rounds + 1, Analyses = AdvanceAnalyses(step, sums), Attendance = now.Attendance?.Count(step.Query!),
            };
        }
        catch (AnalysisFailedException error) when (error.Cause.NeedsOtherSites && now.Attendance is { } attendance)
        {
            return now with { Obstacle = error.Cause.Message, Attendance = attendance.Restart() };
        }
        catch (AnalysisFailedException error) when (error.Cause.RestartsFit)
        {
            StudyState again = now with { Rounds = now.Rounds + 1, Attendance = now.Attendance!.Restart() };
            return again with { Analyses = StartAnalyses(again) };
        }
        catch (AnalysisFailedException error) when (error.Cause.ScarceClasses is { } scarce)
        {
            StudyState again = now with { Rounds = now.Rounds + 1, ScarceClasses = scarce };
            return again with { Analyses = StartAnalyses(again) };
        }
    }

    private JsonElement[] AdvanceAnalyses(Step step, SumReader sums) => Each(i =>
    {
        JsonElement now = step.State.Analyses[i];
        if (step.Queries[i] is null)
        {
            return now;
        }

        JsonElement next = _revisions.Find(step.State).Computations[i].Update(now, sums.Part(_plan.Analyses[i].Name));
        return JsonMarshal.GetRawUtf8Value(next).SequenceEqual(JsonMarshal.GetRawUtf8Value(now))
            ? throw new AnalysisException("the analysis state is unchanged after a round, so the same query would be repeated "
                + "forever. The state must keep its progress in public properties or fields, and the Ask method must return "
                + "null when the analysis is complete.")
            : step.State.Rounds >= _roundsMax[i]
            ? throw new AnalysisException($"the analysis has not finished after {_roundsMax[i]} rounds. Its Ask method must "
                + "return null when the analysis is complete.")
            : next;
    });

    private SumReader Complete(Step step, ReadOnlyMemory<long> total)
    {
        var sums = new SumReader(step.Layout, total);
        int expected = step.State.Attendance?.Cohort.Count ?? _study.Sites.Count;

        // The number of sites that answered may exceed the length of the study's site list, because a region answers for
        // several sites.
        long sites = sums.Integers(StudyComputations.SitesField)[0];
        return sites >= expected && sites <= int.MaxValue ? sums : throw new MalformedInputException(
            "study", $"the site count in the summed answers does not match the study's {expected} sites, so an answer "
                + "is corrupt. Start the run again.");
    }

    private SumLayout LayoutOf(JsonElement?[] queries, ScreeningTotals? screened)
    {
        if (queries is [])
        {
            return ParticipantCount.Layout(_revisions.Last.Study);
        }

        SumLayout?[] parts = Each(i => queries[i] is { } query ? _revisions.Last.Computations[i].Layout(query) : null);
        try
        {
            return _screening.AddTo(StudyComputations.Layout(_plan, i => parts[i]), screened);
        }
        catch (AnalysisException error)
        {
            throw new MalformedInputException("study", $"the combined analyses are too large: {error.Message}");
        }
    }

    private Query QueryOf(StudyState now, JsonElement?[] queries, SumLayout layout, string purpose)
    {
        Participants? counts = now.Participants ?? now.Counted;
        JsonElement study = _revisions.Find(now).Json;
        var query = new StudyQuery(study, queries, counts?.Analysed, counts?.Incomplete)
        {
            Screening = now.Screening, Cohort = now.Attendance?.Cohort,
            Counted = now.Participants is null ? ParticipantCount.ListCounted(now) : null,
        };
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(query, StudyMessages.Default.StudyQuery);
        return new(body, layout.Length) { Purpose = purpose, IsInSeries = layout.HasHistograms, IsSampled = layout.IsSampled };
    }

    /// <summary>Calls a function for each analysis. If a call throws, the resulting exception names the analysis.</summary>
    private T[] Each<T>(Func<int, T> call) => [.. _plan.Analyses.Select((analysis, i) =>
    {
        try
        {
            return call(i);
        }
        catch (Exception error) when (error is not (OutOfMemoryException or OperationCanceledException))
        {
            throw new AnalysisFailedException(analysis.Name, error as AnalysisException
                ?? new AnalysisException($"the method \"{analysis.Kind}\" failed with {error.GetType().Name}: "
                    + (UserCodeError.AdviseOnPackage(error) ?? error.Message)));
        }
    })];

    /// <param name="Query">The next query, or null if all analyses have finished.</param>
    private sealed record Step(byte[] Bytes, StudyState State, JsonElement?[] Queries, SumLayout Layout, Query? Query);
}

/// <summary>Thrown if an analysis of a study cannot continue.</summary>
internal sealed class AnalysisFailedException(string analysis, AnalysisException cause)
    : MalformedInputException(
        $"analysis \"{analysis}\"", $"{(cause.Setting is { } setting ? $"{setting}: " : "")}{cause.Message}")
{
    public string Analysis => analysis;

    public AnalysisException Cause => cause;
}
