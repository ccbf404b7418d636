namespace FedActors.Analyses.Studies;

/// <summary>The seed's half of a study: it counts the participants, and then runs all analyses in the same rounds.</summary>
internal sealed class StudySource : IQuerySource
{
    /// <summary>A method that still asks after so many rounds is taken to be endless.</summary>
    public const int RoundsMax = 10_000;

    private readonly StudyPlan _plan;
    private readonly Study _study;
    private readonly JsonElement _studyJson;
    private readonly Computation[] _computations;

    /// <exception cref="AnalysisFailedException">The settings of an analysis do not fit the study's columns.</exception>
    public StudySource(StudyPlan plan, MethodCatalogue methods, Study study)
    {
        (_plan, _study, _studyJson) = (plan, study, JsonSerializer.SerializeToElement(study, ResultJson.Default.Study));
        _computations = Each(i => StudyComputations.Create(plan.Analyses[i], plan, methods, study));
    }

    public byte[] Start() => Write(new StudyState(0, null, []));

    public Query? Ask(ReadOnlyMemory<byte> state)
    {
        StudyState now = Read(state);
        if (now.Participants is null)
        {
            return QueryOf(now, [], ParticipantCount.Layout(_study), "counting the participants");
        }

        JsonElement?[] queries = Each(i => _computations[i].Ask(now.Analyses[i]));
        string[] asking = [.. _plan.Analyses.Where((_, i) => queries[i] is not null).Select(analysis => analysis.Name)];
        return asking.Length == 0 ? null
            : QueryOf(now, queries, LayoutOf(queries), $"{string.Join(", ", asking)}: step {now.Rounds}");
    }

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total)
    {
        StudyState now = Read(state);
        StudyState next = now.Participants is null
            ? new(1, ParticipantCount.Read(_study, Complete(ParticipantCount.Layout(_study), total)),
                Each(i => _computations[i].Start()))
            : now with { Rounds = now.Rounds + 1, Analyses = Step(now, total) };

        // Only an update can fail a run, so whatever the next call would throw is thrown here.
        byte[] written = Write(next);
        _ = Ask(written) is null ? Finish(written) : null;
        return written;
    }

    public byte[] Finish(ReadOnlyMemory<byte> state)
    {
        StudyState last = Read(state);
        AnalysisResult[] results = Each(i =>
        {
            AnalysisResult result =
                _computations[i].Finish(last.Analyses[i]) with { Name = _plan.Analyses[i].Name, Kind = _plan.Analyses[i].Kind };
            return IsWritable(result) ? result
                : throw new AnalysisException("its result has a figure that is infinite or no number.");
        });
        return JsonSerializer.SerializeToUtf8Bytes(
            new StudyResult(_study, last.Participants!, results), ResultJson.Default.StudyResult);
    }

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

    private JsonElement[] Step(StudyState now, ReadOnlyMemory<long> total)
    {
        JsonElement?[] queries = Each(i => _computations[i].Ask(now.Analyses[i]));
        SumReader sums = Complete(LayoutOf(queries), total);
        return Each(i =>
        {
            if (queries[i] is null)
            {
                return now.Analyses[i];
            }

            JsonElement next = _computations[i].Update(now.Analyses[i], sums.Part(_plan.Analyses[i].Name));
            return next.GetRawText() == now.Analyses[i].GetRawText()
                ? throw new AnalysisException("its state is unchanged after a round, so it would ask the same query forever. "
                    + "The state must keep its progress in public properties or fields, and Ask must return null at the end.")
                : now.Rounds >= RoundsMax
                ? throw new AnalysisException($"it has not finished after {RoundsMax} rounds. Ask must return null at the end.")
                : next;
        });
    }

    private SumReader Complete(SumLayout layout, ReadOnlyMemory<long> total)
    {
        var sums = new SumReader(layout, total);

        // A region answers for several sites.
        long sites = sums.Integers(StudyComputations.SitesField)[0];
        return sites >= _study.Sites.Count && sites <= int.MaxValue ? sums : throw new MalformedInputException(
            "study", $"the total is not that of the study's {_study.Sites.Count} sites: an answer is damaged. Start the run again.");
    }

    private SumLayout LayoutOf(JsonElement?[] queries)
    {
        SumLayout?[] parts = Each(i => queries[i] is { } query ? _computations[i].Layout(query) : null);
        try
        {
            return StudyComputations.Layout(_plan, i => parts[i]);
        }
        catch (AnalysisException error)
        {
            throw new MalformedInputException("study", $"the analyses together are too large: {error.Message}");
        }
    }

    private Query QueryOf(StudyState now, JsonElement?[] queries, SumLayout layout, string purpose)
    {
        var query = new StudyQuery(_studyJson, queries, now.Participants?.Analysed, now.Participants?.Incomplete);
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(query, StudyMessages.Default.StudyQuery);
        return new(body, layout.Length) { Purpose = purpose };
    }

    /// <summary>Calls the method of each analysis, and names the analysis if that throws.</summary>
    private T[] Each<T>(Func<int, T> call) => [.. _plan.Analyses.Select((analysis, i) =>
    {
        try
        {
            return call(i);
        }
        catch (Exception error) when (error is not (OutOfMemoryException or OperationCanceledException))
        {
            throw new AnalysisFailedException(analysis.Name, error as AnalysisException
                ?? new AnalysisException($"the method \"{analysis.Kind}\" failed with {error.GetType().Name}: {error.Message}"));
        }
    })];
}

/// <summary>An analysis of a study cannot go on.</summary>
internal sealed class AnalysisFailedException(string analysis, AnalysisException cause)
    : MalformedInputException(
        $"analysis \"{analysis}\"", $"{(cause.Setting is { } setting ? $"{setting}: " : "")}{cause.Message}")
{
    public string Analysis => analysis;

    public AnalysisException Cause => cause;
}
