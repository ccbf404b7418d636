namespace FedActors.Analyses.Privacy;

/// <summary>The seed node's side of a private study. It sees only noisy totals, and counts no participants.</summary>
internal sealed class PrivateSource(PrivateStudy run, Study study) : IStudySource
{
    private readonly Computation[] _steps = [.. run.Create(study).Select(analysis => analysis.Steps)];
    private readonly StudyNoise _noise = new(study, run.Plan.Analyses.Count);
    private Step? _last;

    public byte[] Start() => Write(new(1, Each(i => _steps[i].Start())));

    public Query? Ask(ReadOnlyMemory<byte> state) => StepOf(state).Query;

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total)
    {
        // Each site adds 1 to the last value.
        (_, PrivateState now, NoisyLayout?[] parts, _) = total.Span[^1] == study.Sites.Count ? StepOf(state)
            : throw new MalformedInputException("study", "an answer is corrupt. Start the run again.");
        byte[] next = Write(new(now.Round + 1, Each(i => parts[i] is not { } part ? now.Analyses[i]
            : _steps[i].Update(now.Analyses[i], part.Read(total.Span[parts.Take(i).Sum(each => each?.Length ?? 0)..])))));

        // Only an exception from Update fails the run.
        _ = Ask(next) is null ? Finish(next) : null;
        return next;
    }

    public byte[] Finish(ReadOnlyMemory<byte> state) => WriteResult(Each(i => _steps[i].Finish(StepOf(state).State.Analyses[i])));

    public byte[]? FinishEarly(byte[] checkpoint)
    {
        PrivateState state = StepOf(checkpoint).State;
        AnalysisResult[] results = [.. Each(i => _steps[i].FinishEarly(state.Analyses[i])).OfType<AnalysisResult>()];
        return results.Length == _steps.Length ? WriteResult(results) : null;
    }

    private byte[] WriteResult(AnalysisResult[] unnamed)
    {
        AnalysisResult[] results = Each(i => unnamed[i] with
        {
            Name = run.Plan.Analyses[i].Name, Kind = run.Plan.Analyses[i].Kind,
        });
        return JsonSerializer.SerializeToUtf8Bytes(
            new StudyResult(study, new(null, null), results), ResultJson.Default.StudyResult);
    }

    private static byte[] Write(PrivateState state) =>
        JsonSerializer.SerializeToUtf8Bytes(state, PrivacyJson.Default.PrivateState);

    private Step StepOf(ReadOnlyMemory<byte> state)
    {
        if (_last is { } last && state.Span.SequenceEqual(last.Bytes))
        {
            return last;
        }

        PrivateState now = JsonSerializer.Deserialize(state.Span, PrivacyJson.Default.PrivateState)!;
        JsonElement?[] queries = Each(i => _steps[i].Ask(now.Analyses[i]));
        NoisyLayout?[] parts = Each(i => queries[i] is { } query ? _noise.For(_steps[i].Layout(query)) : null);
        var asked = new PrivateQuery(run.Subject, study.Sites, study.IsMasked, study.Privacy!.Colluders, now.Round, queries);
        string[] names = [.. run.Plan.Analyses.Where((_, i) => parts[i] is not null).Select(analysis => analysis.Name)];
        return _last = new(state.ToArray(), now, parts, names is [] ? null
            : new(asked.ToBytes(), parts.Sum(part => part?.Length ?? 0) + 1)
            {
                Purpose = $"{string.Join(", ", names)}: step {now.Round}",
            });
    }

    private T[] Each<T>(Func<int, T> call) => [.. run.Plan.Analyses.Select((analysis, i) =>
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

    private sealed record Step(byte[] Bytes, PrivateState State, NoisyLayout?[] Parts, Query? Query);
}
