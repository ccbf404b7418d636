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

    public bool IsRobust { get; init; }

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

    /// <exception cref="AnalysisException">The model cannot be fitted to the data.</exception>
    public CoxState ReadCensus(SumReader total)
    {
        var census = Census.Read(Frame, total);
        var fit = new NewtonFit(new double[census.Coding.Centres.Length]);
        var query = new CoxQuery(CoxStep.Census) { Coding = census.Coding, Coefficients = fit.Trial };
        return census.OutcomeSum > 0 ? new CoxState(query) { Census = census, Fit = fit }
            : throw Frame.Formula.Outcome.Error($"no analysed row has the event ({Frame.OutcomeLabel}).");
    }
}
