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

    public byte[] Start()
    {
        var first = new PrivateState(1, [])
        {
            Survey = run.Survey?.Start(study.Recipe), Roster = PrivateRoster.Start(study),
        };
        return Write(first.Survey is null ? Begin(first) : first);
    }

    public Query? Ask(ReadOnlyMemory<byte> state) => StepOf(state).Query;

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total)
    {
        Step step = StepOf(state);

        // Each site adds 1 to the last value.
        if (total.Span[^1] != (step.State.Roster?.Attendance.Cohort.Count ?? study.Sites.Count))
        {
            throw new MalformedInputException("study", "an answer is corrupt. Start the run again.");
        }

        byte[] next = Write(step.State switch
        {
            { Survey: not null } => UpdateSurvey(step, total),
            { Roster: { } roster } => UpdateElasticFit(step, roster, total),
            _ => UpdateAnalyses(step, total),
        });

        // Only an exception from Update fails the run.
        _ = Ask(next) is null ? Finish(next) : null;
        return next;
    }

    /// <summary>Sites may have paid for the pending query, so the fit follows a change only after that query's sum.</summary>
    public byte[] Regroup(ReadOnlyMemory<byte> state, IReadOnlyList<Attendee> cohort)
    {
        PrivateState now = StepOf(state).State;
        double growth = (double)cohort.Count / now.Roster!.Attendance.Cohort.Count;
        return Write(now with { Roster = now.Roster.Regroup(cohort, study), Survey = now.Survey?.Scale(growth) });
    }

    public byte[] Finish(ReadOnlyMemory<byte> state)
    {
        PrivateState last = StepOf(state).State;
        return WriteResult(last, Each(i => StageOf(last).Steps[i].Finish(last.Analyses[i])));
    }

    public byte[]? FinishEarly(byte[] checkpoint)
    {
        PrivateState state = StepOf(checkpoint).State;
        if (state.Survey is not null)
        {
            return null;
        }

        Computation[] steps = StageOf(state).Steps;
        AnalysisResult[] results = [.. Each(i => steps[i].FinishEarly(state.Analyses[i])).OfType<AnalysisResult>()];
        return results.Length == steps.Length ? WriteResult(state, results) : null;
    }

    private static byte[] Write(PrivateState state) =>
        JsonSerializer.SerializeToUtf8Bytes(state, PrivacyJson.Default.PrivateState);

    private PrivateState Begin(PrivateState state) => state with { Analyses = Each(i => StageOf(state).Steps[i].Start()) };

    private PrivateState UpdateSurvey(Step step, ReadOnlyMemory<long> total)
    {
        PrivateState now = step.State;
        SurveyState survey = run.Survey!.Update(now.Survey!, NoisySums.Read(step.Parts[0]!.Read(total.Span)));
        var next = new PrivateState(now.Round + 1, []) { Roster = now.Roster?.Count(step.Query!, default, default) };
        return survey.Query is null ? Begin(next with { Scales = survey.Scales }) : next with { Survey = survey };
    }

    private PrivateState UpdateElasticFit(Step step, PrivateRoster roster, ReadOnlyMemory<long> total)
    {
        (PrivateState now, NoisyLayout? part, FitPlace place) = (step.State, step.Parts[0], step.Place);
        CensusField field = StageOf(now).Census!;
        int newcomers = roster.ListSeats(place).Count(seat => seat.IsNew);
        CensusSums census = field.Read(total.Span[(part?.Length ?? 0)..^1], roster.ListWeights(place), newcomers);
        NoisySums? sums = part is { Deviation: > 0 } ? NoisySums.Read(part.Read(total.Span)) : null;
        JsonElement[] next = Each(i =>
            part is null ? field.Fit.CallRoll(now.Analyses[i], census) : field.Fit.Advance(now.Analyses[i], sums, census));
        return now with
        {
            Round = now.Round + 1, Analyses = next, Roster = roster.Count(step.Query!, place, field.Fit.Locate(next[0])),
        };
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
            return StageOf(now).Steps[analysis].Update(now.Analyses[analysis], part.Read(total.Span[start..]));
        }

        return now with { Round = now.Round + 1, Analyses = Each(Advance) };
    }

    private byte[] WriteResult(PrivateState state, AnalysisResult[] unnamed)
    {
        Study answered = study with { Confirmations = state.Roster?.Confirmations ?? study.Confirmations };
        AnalysisResult[] results = Each(i => StudyEvidence.Assess(
            run.NoteScales(NoteTrust(unnamed[i]), state.Scales), answered, state.Roster?.Attendance) with
        {
            Name = run.Plan.Analyses[i].Name, Kind = run.Plan.Analyses[i].Kind,
        });
        Study measured = StageOf(state).Study;
        var result = new StudyResult(state.Roster?.Extend(measured) ?? measured, new(null, null), results)
        {
            // A site that left during the survey of the scales is in no census of the fit.
            Attendance = state.Roster?.Attendance.Conclude([.. state.Roster.Counted.Select(each => each.Site)]),
        };
        return JsonSerializer.SerializeToUtf8Bytes(result, ResultJson.Default.StudyResult);
    }

    private AnalysisResult NoteTrust(AnalysisResult result)
    {
        bool isOverruled = run.Plan.TrainsModel && study.IsMasked && run.Privacy.Colluders < study.Privacy!.Colluders;
        string warning = $"The run asked for {PersonPrivacy.Name}.colluders = {run.Privacy.Colluders}, but not every site "
            + $"allows that in node.policy.colluders. The noise was sized for {study.Privacy!.Colluders}.";
        return isOverruled ? result with { Warnings = [.. result.Warnings ?? [], warning] } : result;
    }

    private Stage StageOf(PrivateState state)
    {
        (MeasuredScales? scales, Study listed) = (state.Scales, ListSites(state));
        if (_stage is null || !MeasuredScales.AreEqual(_stage.Scales, scales) || !_stage.Study.Sites.SequenceEqual(listed.Sites))
        {
            Study measured = run.Apply(scales, listed);
            var noise = new StudyNoise(measured, run.Plan.Analyses.Count, scales?.Left ?? 1);
            PrivateAnalysis[] analyses = run.Create(measured);
            CensusField? census = state.Roster is null ? null : new(analyses[0], noise);
            _stage = new Stage(scales, measured, [.. analyses.Select(analysis => analysis.Steps)], noise, census);
        }

        return _stage;
    }

    private Study ListSites(PrivateState state) => state.Roster is { } roster ? study with { Sites = roster.Listed } : study;

    private Step StepOf(ReadOnlyMemory<byte> state)
    {
        if (_last is { } last && state.Span.SequenceEqual(last.Bytes))
        {
            return last;
        }

        PrivateState now = JsonSerializer.Deserialize(state.Span, PrivacyJson.Default.PrivateState)!;
        byte[] bytes = state.ToArray();
        return _last = now.Survey?.Query is { } survey ? AskSurvey(bytes, now, survey) : AskAnalyses(bytes, now);
    }

    private Step AskSurvey(byte[] bytes, PrivateState now, SurveyQuery survey)
    {
        PrivateQuery asked = BeginQuery(now, default) with { Survey = survey };
        NoisyLayout part = SizeNoise(new StudyNoise(ListSites(now), analyses: 1).For(run.Survey!.Layout(survey)), asked);
        return new(bytes, now, [part], new(asked.ToBytes(), part.Length + 1) { Purpose = $"scales: step {now.Round}" });
    }

    private Step AskAnalyses(byte[] bytes, PrivateState now)
    {
        Stage stage = StageOf(now);
        FitPlace place = stage.Census?.Fit.Locate(now.Analyses[0]) ?? default;
        bool callsRoll = now.Roster?.CallsRoll(place) == true;
        JsonElement?[] queries = Each(i => callsRoll ? null : stage.Steps[i].Ask(now.Analyses[i]));
        PrivateQuery asked = BeginQuery(now, place) with { Analyses = queries, Scales = now.Scales };
        NoisyLayout?[] parts =
            Each(i => queries[i] is { } own ? SizeNoise(stage.Noise.For(stage.Steps[i].Layout(own)), asked) : null);
        string[] names = [.. run.Plan.Analyses.Where((_, i) => callsRoll || parts[i] is not null).Select(each => each.Name)];
        if (names is [])
        {
            return new(bytes, now, parts, null);
        }

        string? progress = stage.Steps is [var only] ? only.Progress(now.Analyses[0]) : null;
        var query = new Query(asked.ToBytes(), parts.Sum(part => part?.Length ?? 0) + (stage.Census?.Length ?? 0) + 1)
        {
            Purpose = $"{string.Join(", ", names)}: {progress ?? $"step {now.Round}"}",
            IsSampled = place is { Step: > 0, IsFitted: false }, IsScoring = place.IsFitted,
        };
        return new(bytes, now, parts, query) { Place = place };
    }

    private PrivateQuery BeginQuery(PrivateState now, FitPlace place)
    {
        int colluders = now.Roster is null ? study.Privacy!.Colluders : PersonPrivacy.AllSites;
        return new(run.Subject, ListSites(now).Sites, study.IsMasked, colluders, now.Round, [])
        {
            Recipe = study.Recipe, Core = study.Core, Cohort = now.Roster?.ListSeats(place),
        };
    }

    /// <summary>Only the sites that answer add noise.</summary>
    private static NoisyLayout SizeNoise(NoisyLayout part, PrivateQuery asked)
    {
        double answering = asked.Cohort?.Count(seat => seat.Weight > 0) ?? asked.Sites.Count;
        return part with { Deviation = part.Deviation * Math.Sqrt(answering / asked.Sites.Count) };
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

    private sealed record Stage(MeasuredScales? Scales, Study Study, Computation[] Steps, StudyNoise Noise, CensusField? Census);

    private sealed record Step(byte[] Bytes, PrivateState State, NoisyLayout?[] Parts, Query? Query)
    {
        public FitPlace Place { get; init; }
    }
}
