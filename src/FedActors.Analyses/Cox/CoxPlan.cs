using FedActors.Analyses.Formulas;
using FedActors.Analyses.Survival;

namespace FedActors.Analyses.Cox;

/// <summary>A Cox model's settings, and the steps that both kinds of baseline share.</summary>
/// <param name="Grid">The time grid, or null if times are not rounded.</param>
internal sealed record CoxPlan(ModelFrame Frame, bool IsEfron, TimeGrid? Grid)
{
    private const double ValueMax = 1e75;

    /// <summary>Together with the design matrix, the cache key for a site's rows arranged by event time.</summary>
    public object Key => (Frame.Formula.Text, Frame.OutcomeLabel, Grid);

    /// <summary>Writes the fields, or only a flag if exp(xb) overflowed. The seed node then halves the step.</summary>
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
