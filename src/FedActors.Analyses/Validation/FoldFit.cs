namespace FedActors.Analyses.Validation;

/// <param name="Failure">The reason why the fit failed, or null if it succeeded or is still running.</param>
internal sealed record FoldFitState(JsonElement Fit, string? Failure);

internal sealed record FoldFitQuery(JsonElement Fit);

/// <summary>
/// Fits a model to the rows outside one fold. If the model cannot be fitted to those rows, the result has a warning and no
/// model.
/// </summary>
internal sealed class FoldFit(ValidatedModel model, FoldScheme scheme, int fold)
    : IComputation<FoldFitState, FoldFitQuery>, IImmutableMessages
{
    private readonly Computation _fit = model.FitForFold();

    public FoldFitState Start() => new(_fit.Start(), null);

    public FoldFitQuery? Ask(FoldFitState state) => state.Failure is null && _fit.Ask(state.Fit) is { } query ? new(query) : null;

    public SumLayout Layout(FoldFitQuery query) => _fit.Layout(query.Fit);

    public void Answer(FoldFitQuery query, ISiteData data, SumWriter sum)
    {
        try
        {
            _fit.Answer(query.Fit, model.Training(scheme, fold, data), sum);
        }
        catch (DisclosureException error)
        {
            throw new DisclosureException($"in {scheme.Folds[fold]} of the validation, {error.Message}");
        }
    }

    public FoldFitState Update(FoldFitState state, SumReader total)
    {
        try
        {
            return new(_fit.Update(state.Fit, total), null);
        }
        catch (AnalysisException error)
        {
            return state with { Failure = error.Message };
        }
    }

    public AnalysisResult Finish(FoldFitState state)
    {
        try
        {
            return state.Failure is null ? _fit.Finish(state.Fit) : throw new AnalysisException(state.Failure);
        }
        catch (AnalysisException error)
        {
            return new AnalysisResult(scheme.Folds[fold]) { Warnings = [error.Message] };
        }
    }

    /// <summary>Describes a fit's defects, such as "separation in chol", or returns null if it has none.</summary>
    public static string? Defects(AnalysisResult fit)
    {
        string[] defects =
            [.. (fit.Terms ?? []).Where(term => term.Note is not null).GroupBy(term => term.Note!, term => term.Name)
            .Select(terms => $"{(terms.Key == "collinear" ? "collinearity" : terms.Key)} in {string.Join(", ", terms)}")];
        return defects.Length == 0 ? null : string.Join("; ", defects);
    }
}
