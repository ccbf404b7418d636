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
    private readonly Computation[] _computations;
    private readonly int[] _roundsMax;
    private readonly Screening _screening;
    private readonly PageStore _pages = new();
    private Step? _lastStep;
    private JsonElement? _studyJson;

    /// <exception cref="AnalysisFailedException">The settings of an analysis do not match the study's columns.</exception>
    /// <param name="inputs">The binary inputs that the settings refer to by digest, such as a model to continue from.</param>
    public StudySource(StudyPlan plan, MethodCatalogue methods, Study study, params IEnumerable<byte[]> inputs)
    {
        foreach (byte[] page in inputs)
        {
            _pages.Put(page);
        }

        (_plan, _study) = (plan, study);
        _computations = Each(i => StudyComputations.Create(plan.Analyses[i], plan, methods, study with { Pages = _pages }));
        _roundsMax = Each(i => StudyNeeds.MethodOf(plan.Analyses[i], methods).RoundsMax);
        _screening = new(study.Derived, StudyNeeds.Of(plan, methods).Expressions);
    }

    public byte[] Start() =>
        Write(new StudyState(0, null, []) { Screening = _screening.Start(_study), SharesHoldOut = _study.SharesHoldOut });

    public Query? Ask(ReadOnlyMemory<byte> state) => StepOf(state).Query;

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total)
    {
        Step step = StepOf(state);
        SumReader sums = Complete(step.Layout, total);
        if (_plan.CountsPeople && step.State.Participants is null && ParticipantCount.IsTooSmall(_study, sums))
        {
            // The run finishes here, with the same state for nobody and for a few.
            return Write(new StudyState(1, new Participants(null, null), Each(i => _computations[i].Start())));
        }

        StudyState next = step.State.Participants is null
            ? ParticipantCount.Advance(_study, step.State, sums, () => Each(i => _computations[i].Start()))
                with { Screening = step.State.Screening, SharesHoldOut = step.State.SharesHoldOut }
            : step.State.Screening is { IsOpen: true } known
            ? step.State with { Screening = _screening.Update(known, sums, _study.CellMin) }
            : step.State with { Rounds = step.State.Rounds + 1, Analyses = Advance(step, sums) };

        // An exception fails the run only if it is thrown from Update, so call Ask and Finish here to detect their errors
        // early.
        byte[] written = Write(next);
        _ = StepOf(written, next).Query is null ? Finish(written) : null;
        return written;
    }

    public bool IsCheckpointDue(ReadOnlyMemory<byte> state) =>
        StepOf(state).State.Rounds % BitOperations.RoundUpToPowerOf2((uint)(_pages.Bytes / CheckpointBytesPerRound) + 1) == 0;

    public byte[] Checkpoint(byte[] state) => _pages.Bytes == 0 ? state : Write(Read(state) with { Pages = _pages.All() });

    public (byte[] State, bool MayLag) Restore(byte[] checkpoint)
    {
        StudyState state = Read(checkpoint);
        Array.ForEach(state.Pages ?? [], page => _pages.Put(page));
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
        return ResultOf(last, Each(i => _computations[i].Finish(last.Analyses[i])));
    }

    public byte[]? FinishEarly(byte[] checkpoint)
    {
        StudyState last = Read(Restore(checkpoint).State);
        AnalysisResult[] results = last.Participants is null ? []
            : [.. Each(i => _computations[i].FinishEarly(last.Analyses[i])).OfType<AnalysisResult>()];
        return results.Length == _computations.Length ? ResultOf(last, results) : null;
    }

    /// <summary>Returns the pages of a checkpoint, which include the study's binary inputs.</summary>
    public static byte[][] PagesOf(byte[] checkpoint) => Read(checkpoint).Pages ?? [];

    private byte[] ResultOf(StudyState last, AnalysisResult[] unnamed)
    {
        if (_plan.ScoresModel && last.Participants is { WithRareLevels: { } unknown } counts)
        {
            // These levels need not be rare, and no setting adds them to a saved model.
            last = last with { Participants = counts with { WithRareLevels = null } };
            unnamed = [unnamed[0] with { Warnings = [.. unknown.Select(DescribeUnknown)] }];
        }

        AnalysisResult[] results = Each(i =>
        {
            AnalysisResult result = unnamed[i] with { Name = _plan.Analyses[i].Name, Kind = _plan.Analyses[i].Kind };
            return IsWritable(result) ? StudyEvidence.Assess(result, _study)
                : throw new AnalysisException("its result contains a value that is infinite or not a number.");
        });
        return JsonSerializer.SerializeToUtf8Bytes(
            new StudyResult(AsBegun(last), last.Participants!, results), ResultJson.Default.StudyResult);
    }

    /// <summary>A run in one process agrees on its study again when it is resumed, perhaps under a later release.</summary>
    private Study AsBegun(StudyState state) =>
        state.SharesHoldOut == _study.SharesHoldOut ? _study : _study with { SharesHoldOut = state.SharesHoldOut, Split = null };

    private JsonElement WriteStudy(StudyState state)
    {
        JsonElement Serialise() =>
            JsonSerializer.SerializeToElement(AsBegun(state) with { Findings = null }, ResultJson.Default.Study);
        return state.SharesHoldOut == _study.SharesHoldOut ? _studyJson ??= Serialise() : Serialise();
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
        bool isScreening = now.Screening is { IsOpen: true };
        JsonElement?[] queries = now.Participants is null ? []
            : Each(i => isScreening || now.Participants.Analysed is null ? null : _computations[i].Ask(now.Analyses[i]));
        SumLayout layout = LayoutOf(queries, now.Screening);
        int[] asking = [.. Enumerable.Range(0, queries.Length).Where(i => queries[i] is not null)];
        Query? query = now.Participants is null ? QueryOf(now, queries, layout, "counting the participants")
            : isScreening ? QueryOf(now, queries, layout, "checking the expressions")
            : asking.Length == 0 ? null
            : QueryOf(now, queries, layout, $"{string.Join(", ", asking.Select(i => _plan.Analyses[i].Name))}: "
                + (_computations[asking[0]].Progress(now.Analyses[asking[0]]) ?? $"step {now.Rounds}"));
        return _lastStep = new Step(state.ToArray(), now, queries, layout, query);
    }

    private JsonElement[] Advance(Step step, SumReader sums) => Each(i =>
    {
        JsonElement now = step.State.Analyses[i];
        if (step.Queries[i] is null)
        {
            return now;
        }

        JsonElement next = _computations[i].Update(now, sums.Part(_plan.Analyses[i].Name));
        return JsonMarshal.GetRawUtf8Value(next).SequenceEqual(JsonMarshal.GetRawUtf8Value(now))
            ? throw new AnalysisException("the analysis state is unchanged after a round, so the same query would be repeated "
                + "forever. The state must keep its progress in public properties or fields, and the Ask method must return "
                + "null when the analysis is complete.")
            : step.State.Rounds >= _roundsMax[i]
            ? throw new AnalysisException($"the analysis has not finished after {_roundsMax[i]} rounds. Its Ask method must "
                + "return null when the analysis is complete.")
            : next;
    });

    private SumReader Complete(SumLayout layout, ReadOnlyMemory<long> total)
    {
        var sums = new SumReader(layout, total);

        // The number of sites that answered may exceed the length of the study's site list, because a region answers for
        // several sites.
        long sites = sums.Integers(StudyComputations.SitesField)[0];
        return sites >= _study.Sites.Count && sites <= int.MaxValue ? sums : throw new MalformedInputException(
            "study", $"the site count in the summed answers does not match the study's {_study.Sites.Count} sites, so an answer "
                + "is corrupt. Start the run again.");
    }

    private SumLayout LayoutOf(JsonElement?[] queries, ScreeningTotals? screened)
    {
        if (queries is [])
        {
            return ParticipantCount.Layout(_study);
        }

        SumLayout?[] parts = Each(i => queries[i] is { } query ? _computations[i].Layout(query) : null);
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
        var query = new StudyQuery(WriteStudy(now), queries, counts?.Analysed, counts?.Incomplete) { Screening = now.Screening };
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(query, StudyMessages.Default.StudyQuery);
        return new(body, layout.Length) { Purpose = purpose, IsInSeries = layout.HasHistograms };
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
