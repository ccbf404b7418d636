using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>
/// A Cox model's settings, and the steps that are the same for a common baseline hazard and for per-site baseline hazards.
/// </summary>
/// <param name="Grid">The time grid, or null if times are not rounded.</param>
internal sealed record CoxPlan(ModelFrame Frame, bool IsEfron, TimeGrid? Grid)
{
    private const double ValueMax = 1e75;

    public StandardErrors Errors { get; init; }

    /// <summary>The census counts repeated rows only if they decide on the standard errors.</summary>
    public SumLayout CensusLayout =>
        Errors == StandardErrors.AsNeeded ? Census.Layout(Frame).Exact(SumTopic.Cox, "repeats") : Census.Layout(Frame);

    /// <summary>The cache key for a site's rows arranged by event time. It is used together with the design matrix.</summary>
    public object Key => (Frame.Formula.Text, Frame.OutcomeLabel, Grid);

    /// <summary>
    /// Writes the fields to the answer. If exp(xb) overflowed, writes only an overflow flag, and the seed node then halves the
    /// Newton step.
    /// </summary>
    public static void WriteUnlessOverflown(SumWriter sum, params (string Name, double[] Values)[] fields)
    {
        bool fits = fields.All(field => field.Values.All(value => Math.Abs(value) < ValueMax));
        sum.Integers("overflow")[0] = fits ? 0 : 1;
        foreach ((string name, double[] values) in fits ? fields : [])
        {
            values.CopyTo(sum.Values(name));
        }
    }

    public void AnswerCensus(ISiteData data, SumWriter sum)
    {
        Census.Answer(Frame, data, sum);
        if (Errors == StandardErrors.AsNeeded)
        {
            sum.Values("repeats")[0] = Clusters.CountRepeats(data);
        }
    }

    /// <exception cref="AnalysisException">The model cannot be fitted to the data.</exception>
    public CoxState ReadCensus(SumReader total)
    {
        var census = Census.Read(Frame, total);
        var fit = new NewtonFit(new double[census.Coding.Centres.Length]);
        var query = new CoxQuery(CoxStep.Census) { Coding = census.Coding, Coefficients = fit.Trial };
        bool hasRepeats = Errors == StandardErrors.AsNeeded && total.Values("repeats")[0] > 0;
        return census.OutcomeSum > 0 ? new CoxState(query) { Census = census, Fit = fit, HasRepeats = hasRepeats }
            : throw Frame.Formula.Outcome.Error($"no analysed row has the event ({Frame.OutcomeLabel}).");
    }
}
