using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>The published result of a finished fit.</summary>
internal static class CoxResult
{
    /// <param name="baseline">A description of the baseline, such as "stratified by site".</param>
    public static AnalysisResult Of(CoxPlan plan, CoxState state, string baseline)
    {
        var design = new Design(plan.Frame, state.Census!.Coding);
        RobustTest? robust = state.Robust is null
            ? null : new(state.Robust.Clusters, 1 + state.Fit!.Null!.IsSingular.Count(isSingular => !isSingular));
        TermEstimate[] terms = [.. design.Columns.Select((column, term) => EstimateTerm(state, robust, column, term))];
        string grid = plan.Grid is null ? "" : $" Times are rounded up to multiples of {plan.Grid.Width}.";
        string bins = state.Concordance?.ErrorMax is > 0 and { } error
            ? " The concordance is computed from binned risk scores and differs from the exact value by at most "
                + $"{Math.Ceiling(error * 1e4) / 1e4:F4}."
            : "";
        return new AnalysisResult($"Cox regression of {plan.Frame.OutcomeLabel}, {baseline}")
        {
            Formula = plan.Frame.Formula.Text,
            Method = $"Cox proportional hazards model {baseline}. Ties are handled by "
                + $"{(plan.IsEfron ? "Efron" : "Breslow")}'s method, and intervals are Wald intervals.{grid}{bins}"
                + (robust is null ? "" : $" Standard errors and the Wald test are robust, for {robust.Clusters} clusters within "
                    + $"sites.{robust.Describe()}")
                + (IsClustered(state) ? " The likelihood-ratio and score tests need independent rows, and are omitted." : "")
                + (plan.Frame.Start is null ? "" : " Each row is at risk after its start, up to and including its stop.")
                + plan.Frame.Response.Censoring,
            Terms = terms,
            Evidence = GatherEvidence(design, state),
            RatioName = "hazard ratio",
            References = design.References,
            Statistics = Statistics(state, plan.Frame.Study.CellMin),
            Warnings = Warnings(state, terms).Concat(robust?.ListWarnings() ?? []).ToList() is { Count: > 0 } warnings
                ? warnings : null,
            Model = JsonSerializer.SerializeToElement(CoxModel.Of(plan, state.Query, state.Census), CoxJson.Default.CoxModel),
        };
    }

    private static TermEstimate EstimateTerm(CoxState state, RobustTest? robust, DesignColumn column, int term)
    {
        (NewtonFit fit, double estimate) = (state.Fit!, state.Fit!.Best!.Coefficients[term]);
        if (fit.Null!.IsSingular[term])
        {
            return TermEstimates.Collinear(column);
        }

        if (fit.Diverges(term))
        {
            return TermEstimates.Separated(column, estimate);
        }

        double error = fit.HasConverged ? (state.Robust?.Errors ?? fit.Best!.Errors)[term] : double.NaN;
        return robust?.Apply(column, estimate, error, hasRatio: true)
            ?? TermEstimates.Wald(column, estimate, error, hasRatio: true);
    }

    private static bool IsClustered(CoxState state) => state.Robust?.Clusters < state.Census!.Rows;

    private static ModelEvidence GatherEvidence(Design design, CoxState state)
    {
        (NewtonPoint start, NewtonPoint best) = (state.Fit!.Null!, state.Fit.Best!);

        // Before the first step, a term's standard error is inversely proportional to its spread.
        IEnumerable<double> effects =
            best.Coefficients.Select((value, term) => start.IsSingular[term] ? 0 : Math.Pow(value / start.Errors[term], 2));
        bool hasEnoughEvents = state.Census!.OutcomeSum - design.Columns.Count >= FitScore.RowsMin;
        FitScore? score = hasEnoughEvents && state.Concordance is { } known ? new(FitMeasure.Concordance, known.Value) : null;
        return new ModelEvidence { Fit = FormulaFit.Describe(design, score, effects), ReversedSites = state.Reversed ?? [] };
    }

    private static Dictionary<string, double> Statistics(CoxState state, int cellMin)
    {
        (NewtonPoint start, NewtonPoint best, Census census) = (state.Fit!.Null!, state.Fit.Best!, state.Census!);
        int degrees = start.IsSingular.Count(isSingular => !isSingular);
        double? ratio = degrees == 0 || IsClustered(state) ? null : Math.Max(0, 2 * (best.LogLikelihood - start.LogLikelihood));
        (string Name, double? Value)[] figures =
        [
            ("rows", census.Rows),
            ("events", Threshold.IsFew(census.People?[1] ?? (census.Rows - (long)census.OutcomeSum), cellMin)
                ? null : census.OutcomeSum),
            ("logLikelihood", best.LogLikelihood),
            ("nullLogLikelihood", start.LogLikelihood),
            ("aic", 2 * (degrees - best.LogLikelihood)),
            ("likelihoodRatio", ratio),
            ("degreesOfFreedom", degrees),
            ("likelihoodRatioPValue", ratio is null ? null : Distributions.ChiSquaredUpper(ratio.Value, degrees)),
            ("scoreTest", ratio is null ? null : start.Decrement),
            ("waldTest", degrees == 0 ? null : state.Robust?.Wald ?? best.Wald),
            ("clusters", state.Robust?.Clusters),
            ("concordance", state.Concordance?.Value),
            ("concordanceStandardError", IsClustered(state) ? null : state.Concordance?.StandardError),
            ("concordanceErrorMax", state.Concordance?.ErrorMax),
            ("iterations", state.Fit.Evaluations - 1),
        ];
        return figures.Where(figure => figure.Value is not null)
            .ToDictionary(figure => figure.Name, figure => figure.Value!.Value);
    }

    private static IEnumerable<string> Warnings(CoxState state, TermEstimate[] terms)
    {
        string NamesOf(string note) => string.Join(", ", terms.Where(term => term.Note == note).Select(term => term.Name));
        bool isBySite = state.Query.Times is null;
        if (state.StrataWarning is not null)
        {
            yield return state.StrataWarning + " To form strata across sites, set baseline = common and specify a grid.";
        }

        if (NamesOf("collinear") is { Length: > 0 } collinear)
        {
            yield return $"Dropped as collinear with earlier terms or constant within strata: {collinear}."
                + (isBySite ? " To estimate a term that is constant within each site, set baseline = common." : "");
        }

        if (NamesOf("separation") is { Length: > 0 } infinite)
        {
            yield return $"Monotone likelihood: no finite estimate exists for {infinite}, so there is no interval either. This "
                + "happens if a level has no events, or if a term perfectly predicts the order of the events. Merge levels or "
                + "remove the term.";
        }

        if (!state.Fit!.HasConverged)
        {
            yield return "The fit has therefore not converged, so no term has an interval.";
        }
    }
}
