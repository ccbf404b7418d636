using FedActors.Analyses.PrivateMethods;

namespace FedActors.Analyses.Privacy;

/// <summary>
/// The seed node's side of a private study. It sees only noisy totals, and counts no participants. A survey of the columns'
/// scales, if the run needs one, precedes the analyses.
/// </summary>
internal sealed class PrivateSource(PrivateStudy run, Study study) : IStudySource
{
    private Stage? _stage;
    private Step? _last;

    public byte[] Start() =>
        Write(run.Survey is { } survey ? new(1, []) { Survey = survey.Start(study.Recipe) } : Begin(1, scales: null));

    public Query? Ask(ReadOnlyMemory<byte> state) => StepOf(state).Query;

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total)
    {
        // Each site adds 1 to the last value.
        if (total.Span[^1] != study.Sites.Count)
        {
            throw new MalformedInputException("study", "an answer is corrupt. Start the run again.");
        }

        Step step = StepOf(state);
        byte[] next = Write(step.State.Survey is null ? UpdateAnalyses(step, total) : UpdateSurvey(step, total));

        // Only an exception from Update fails the run.
        _ = Ask(next) is null ? Finish(next) : null;
        return next;
    }

    public byte[] Finish(ReadOnlyMemory<byte> state)
    {
        PrivateState last = StepOf(state).State;
        return WriteResult(last, Each(i => StageOf(last.Scales).Steps[i].Finish(last.Analyses[i])));
    }

    public byte[]? FinishEarly(byte[] checkpoint)
    {
        PrivateState state = StepOf(checkpoint).State;
        if (state.Survey is not null)
        {
            return null;
        }

        Computation[] steps = StageOf(state.Scales).Steps;
        AnalysisResult[] results = [.. Each(i => steps[i].FinishEarly(state.Analyses[i])).OfType<AnalysisResult>()];
        return results.Length == steps.Length ? WriteResult(state, results) : null;
    }

    private static byte[] Write(PrivateState state) =>
        JsonSerializer.SerializeToUtf8Bytes(state, PrivacyJson.Default.PrivateState);

    private PrivateState Begin(int round, MeasuredScales? scales) =>
        new(round, Each(i => StageOf(scales).Steps[i].Start())) { Scales = scales };

    private PrivateState UpdateSurvey(Step step, ReadOnlyMemory<long> total)
    {
        SurveyState next = run.Survey!.Update(step.State.Survey!, NoisySums.Read(step.Parts[0]!.Read(total.Span)));
        int round = step.State.Round + 1;
        return next.Query is null ? Begin(round, next.Scales) : new PrivateState(round, []) { Survey = next };
    }

    private PrivateState UpdateAnalyses(Step step, ReadOnlyMemory<long> total)
    {
        (_, PrivateState now, NoisyLayout?[] parts, _) = step;
        JsonElement Advance(int analysis)
        {
            if (parts[analysis] is not { } part)
            {
                return now.Analyses[analysis];
            }

            int start = parts.Take(analysis).Sum(each => each?.Length ?? 0);
            return StageOf(now.Scales).Steps[analysis].Update(now.Analyses[analysis], part.Read(total.Span[start..]));
        }

        return now with { Round = now.Round + 1, Analyses = Each(Advance) };
    }

    private byte[] WriteResult(PrivateState state, AnalysisResult[] unnamed)
    {
        AnalysisResult[] results = Each(i => StudyEvidence.Assess(run.NoteScales(NoteTrust(unnamed[i]), state.Scales), study) with
        {
            Name = run.Plan.Analyses[i].Name, Kind = run.Plan.Analyses[i].Kind,
        });
        return JsonSerializer.SerializeToUtf8Bytes(
            new StudyResult(StageOf(state.Scales).Study, new(null, null), results), ResultJson.Default.StudyResult);
    }

    private AnalysisResult NoteTrust(AnalysisResult result)
    {
        bool isOverruled = run.Plan.TrainsModel && study.IsMasked && run.Privacy.Colluders < study.Privacy!.Colluders;
        string warning = $"The run asked for {PersonPrivacy.Name}.colluders = {run.Privacy.Colluders}, but not every site "
            + $"allows that in node.policy.colluders. The noise was sized for {study.Privacy!.Colluders}.";
        return isOverruled ? result with { Warnings = [.. result.Warnings ?? [], warning] } : result;
    }

    private Stage StageOf(MeasuredScales? scales)
    {
        if (_stage is null || !MeasuredScales.AreEqual(_stage.Scales, scales))
        {
            Study measured = run.Apply(scales, study);
            var noise = new StudyNoise(measured, run.Plan.Analyses.Count, scales?.Left ?? 1);
            _stage = new Stage(scales, measured, [.. run.Create(measured).Select(analysis => analysis.Steps)], noise);
        }

        return _stage;
    }

    private Step StepOf(ReadOnlyMemory<byte> state)
    {
        if (_last is { } last && state.Span.SequenceEqual(last.Bytes))
        {
            return last;
        }

        PrivateState now = JsonSerializer.Deserialize(state.Span, PrivacyJson.Default.PrivateState)!;
        var asked = new PrivateQuery(run.Subject, study.Sites, study.IsMasked, study.Privacy!.Colluders, now.Round, [])
        {
            Recipe = study.Recipe,
        };
        if (now.Survey?.Query is { } survey)
        {
            NoisyLayout?[] part = [new StudyNoise(study, analyses: 1).For(run.Survey!.Layout(survey))];
            return _last = new(state.ToArray(), now, part, CreateQuery(asked with { Survey = survey }, part, ["scales"]));
        }

        Stage stage = StageOf(now.Scales);
        JsonElement?[] queries = Each(i => stage.Steps[i].Ask(now.Analyses[i]));
        NoisyLayout?[] parts = Each(i => queries[i] is { } query ? stage.Noise.For(stage.Steps[i].Layout(query)) : null);
        string[] names = [.. run.Plan.Analyses.Where((_, i) => parts[i] is not null).Select(analysis => analysis.Name)];
        string? progress = stage.Steps is [var only] ? only.Progress(now.Analyses[0]) : null;
        asked = asked with { Analyses = queries, Scales = now.Scales };
        return _last = new(state.ToArray(), now, parts, names is [] ? null : CreateQuery(asked, parts, names, progress));
    }

    private static Query CreateQuery(PrivateQuery asked, NoisyLayout?[] parts, string[] names, string? progress = null) =>
        new(asked.ToBytes(), parts.Sum(part => part?.Length ?? 0) + 1)
        {
            Purpose = $"{string.Join(", ", names)}: {progress ?? $"step {asked.Round}"}",
        };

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

    private sealed record Stage(MeasuredScales? Scales, Study Study, Computation[] Steps, StudyNoise Noise);

    private sealed record Step(byte[] Bytes, PrivateState State, NoisyLayout?[] Parts, Query? Query);
}
