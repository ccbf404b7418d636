namespace FedActors.Analyses.Validation;

/// <summary>The state of the three consecutive stages: checking the folds, fitting the models, and scoring them.</summary>
internal sealed record CrossValidationState(FoldCheck? Check, JsonElement[]? Fits, FoldScoring? Scoring);

/// <param name="Models">The model of each fold, or null for a fold whose fit failed.</param>
/// <param name="Notes">Notes on failed or degenerate fits.</param>
internal sealed record FoldScoring(JsonElement?[] Models, string[] Notes, HeldOutState Scores);

/// <summary>The query of the current stage. If all properties are null, it requests the fold check.</summary>
internal sealed record CrossValidationQuery(JsonElement?[]? Fits, JsonElement?[]? Models, HeldOutQuery? Scores);

/// <summary>
/// Fits one model per fold with that fold held out, and scores the predictions of the held-out rows. All fits share the same
/// rounds.
/// </summary>
internal sealed class CrossValidation(ValidatedModel model, FoldScheme scheme)
    : IComputation<CrossValidationState, CrossValidationQuery>, IImmutableMessages
{
    private readonly Lockstep _fits = new(
        [.. scheme.Folds.Select((_, fold) => Computation.Of(new FoldFit(model, scheme, fold), ValidationJson.Default))],
        results => results[0]);

    public CrossValidationState Start() => new(null, null, null);

    public CrossValidationQuery? Ask(CrossValidationState state) => state switch
    {
        { Check: null } => new(null, null, null),
        { Fits: { } fits } => new(_fits.Ask(fits), null, null),
        { Scoring: { } scoring } when Scorer([]).Ask(scoring.Scores) is { } query => new(null, scoring.Models, query),
        _ => null,
    };

    public SumLayout Layout(CrossValidationQuery query) => query.Fits is { } fits ? _fits.Layout(fits)
        : query.Scores is { } scores ? Scorer([]).Layout(scores) : FoldCheck.Layout(scheme);

    public void Answer(CrossValidationQuery query, ISiteData data, SumWriter sum)
    {
        if (query is { Fits: null, Scores: null })
        {
            FoldCheck.Answer(scheme, model.Study, model.Needs, data, sum);
        }
        else if (data.Cached((scheme.Assign, "check"), () => FoldCheck.Objection(scheme, model.Study, model.Needs, data)) != "")
        {
            throw new DisclosureException("the site's disclosure threshold or policy does not allow these folds");
        }
        else if (query.Fits is { } fits)
        {
            _fits.Answer(fits, data, sum);
        }
        else
        {
            Scorer(query.Models!).Answer(query.Scores!, data, sum);
        }
    }

    public CrossValidationState Update(CrossValidationState state, SumReader total)
    {
        if (state.Scoring is { } scoring)
        {
            return state with { Scoring = scoring with { Scores = Scorer([]).Update(scoring.Scores, total) } };
        }

        FoldCheck check = state.Check ?? FoldCheck.Read(model.Study, total);
        JsonElement[]? fits =
            check.Obstacle is not null ? null : state.Fits is null ? _fits.Start() : _fits.Update(state.Fits, total);
        if (fits is null || _fits.Ask(fits) is not null)
        {
            return new(check, fits, null);
        }

        AnalysisResult[] results = _fits.Results(fits);
        return new(
            check, null, new FoldScoring([.. results.Select(fit => fit.Model)], [.. NotesOf(results)], Scorer([]).Start()));
    }

    public AnalysisResult Finish(CrossValidationState state)
    {
        if (state.Scoring is not { } scoring)
        {
            return new AnalysisResult("Validation") { Warnings = [$"The {scheme.Name} was not performed: "
                + $"{state.Check!.Obstacle}."] };
        }

        ValidationResult result = Scorer([]).Finish(scoring.Scores).Validation![0];
        List<string> notes = [.. scoring.Notes, .. result.Notes ?? []];
        return HeldOutScoring.Result(result with { Scheme = scheme.Name, Notes = notes.Count == 0 ? null : notes });
    }

    private HeldOutScoring Scorer(JsonElement?[] models)
    {
        string key = string.Join('\n', models.Select(each => each?.GetRawText()));
        return new(model.Target, model.Study, data =>
            data.Cached((scheme.Assign, key), () => model.Predict(scheme, models, data))) { IsOfFolds = true };
    }

    private IEnumerable<string> NotesOf(AnalysisResult[] fits) => fits
        .Select(fit => fit.Model is null ? $"Not scored, because the fit failed ({fit.Warnings?[0].TrimEnd('.')})"
            : FoldFit.Defects(fit) is { } defects ? $"Scored despite {defects}" : null)
        .Zip(scheme.Folds).Where(fold => fold.First is not null).GroupBy(fold => fold.First, fold => fold.Second)
        .Select(folds => $"{folds.Key}: {(folds.Count() == fits.Length ? "every fold" : string.Join(", ", folds))}.");
}
