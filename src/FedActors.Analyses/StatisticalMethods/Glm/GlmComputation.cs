using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Glm;

/// <summary>
/// Fits a GLM in rounds: counts, least-squares starting values, Newton steps and, if needed, robust standard errors.
/// </summary>
internal sealed class GlmComputation(GlmOptions options, ModelFrame frame) : IComputation<GlmState, GlmQuery>
{
    private readonly OutcomeCheck _check = new(frame.Study);

    public GlmState Start() => new(GlmStage.Census);

    public GlmQuery? Ask(GlmState state) => state.Stage == GlmStage.Done ? null : new GlmQuery(
        state.Stage, state.Census?.Coding, state.Basis, state.Coefficients,
        state.Null is { HasConverged: false } ? state.Null.Intercept : null);

    public SumLayout Layout(GlmQuery query)
    {
        if (query.Stage == GlmStage.Census)
        {
            return Census.Layout(frame);
        }

        SumLayout layout = GlmSums.Layout(query.Coding!.Centres.Length, query.Coefficients is null);
        return ChecksOutcome(query.Stage) ? _check.AddTo(layout) : layout;
    }

    public void Answer(GlmQuery query, ISiteData data, SumWriter sum)
    {
        if (query.Stage == GlmStage.Census)
        {
            Census.Answer(frame, data, sum);
            return;
        }

        Census.RequireAnswerable(frame, data);
        double[]? predictors = ChecksOutcome(query.Stage) && OutcomeCheck.IsPermitted(data) ? new double[data.Rows] : null;
        new GlmSums(options.Family, new Design(frame, query.Coding!), query).Write(data, sum, predictors);
        if (predictors is not null)
        {
            _check.Answer(predictors, frame.Outcome(data), data, sum);
        }
    }

    public GlmState Update(GlmState state, SumReader total) => state.Stage switch
    {
        GlmStage.Census => Begin(Census.Read(frame, total)),
        GlmStage.Robust => state with { Stage = GlmStage.Done, Fit = WithMeat(state, total) },
        _ => new NewtonRound(options, frame.HasIntercept, state, total).Next()
            with { Reversed = ChecksOutcome(state.Stage) ? _check.Read(total) : null },
    };

    public AnalysisResult Finish(GlmState state) =>
        new GlmSummary(options, new Design(frame, state.Census!.Coding), state).ToResult();

    private bool ChecksOutcome(GlmStage stage) =>
        frame.Study.ChecksOutcomes && options.Family == Family.Binomial && stage == GlmStage.Newton;

    private GlmFit WithMeat(GlmState state, SumReader total)
    {
        long repeats = (long)total.Values("repeats")[0];
        if (repeats > 0)
        {
            Clusters.RequireEnough(state.Census!.Rows - repeats, frame.Study);
        }

        double factor = GlmFit.ComputeFactor(state.Census!.Rows, repeats);
        return state.Fit! with { Meat = [.. total.Values("information").Select(product => factor * product)], Repeats = repeats };
    }

    private GlmState Begin(Census census)
    {
        int columns = census.Coding.Centres.Length;
        if (columns == 0)
        {
            throw options.Formula.Right.Error("the model has neither a term nor an intercept. Add one.");
        }

        double link = options.Family.Link(census.OutcomeSum / census.Rows);
        return !double.IsFinite(link)
            ? throw options.Formula.Outcome.Error($"{(census.OutcomeSum == 0 ? "no" : "every")} analysed row has an event "
                + $"({frame.OutcomeLabel}), so there is nothing to estimate. Check the outcome column and any data.where "
                + "filter.")
            : new GlmState(GlmStage.Start)
            {
                Census = census,
                Basis = Basis.Identity(columns),
                Dropped = new bool[columns],
                Null = new NullModel(frame.HasIntercept ? link : 0),
            };
    }
}
