using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>A simple forecast of each row's series, plus the shared model's margins in units of that series' error.</summary>
internal sealed class CorrectedForecast(PlanFeatures planned, SimpleMethod method, IModelPart[] corrections) : IModelPart
{
    public string ExplanationNote => string.Join("; ", corrections.Select(part => part.ExplanationNote).OfType<string>()
        .Prepend("the bias includes the simple forecast of the row's series"));

    public double[] ComputeMargins(InputBlock rows)
    {
        double[][] parts = Array.ConvertAll(corrections, part => part.ComputeMargins(rows));
        SimpleForecast[] simple = planned.Compute(rows).Simple!;
        return [.. simple.Select((own, row) => own.Correct(method, parts.Sum(margins => margins[row])))];
    }

    public void AddContributions(InputBlock rows, int row, double[][] sums)
    {
        var scaled = new double[sums[0].Length];
        Array.ForEach(corrections, part => part.AddContributions(rows, row, [scaled]));
        SimpleForecast simple = planned.Compute(rows).Simple![row];
        for (int column = 0; column < scaled.Length; column++)
        {
            sums[0][column] += simple.TrustedUnit * scaled[column];
        }

        // The bias also takes what the bounds change.
        sums[0][^1] += simple.Correct(method, scaled.Sum()) - (simple.TrustedUnit * scaled.Sum());
    }

    public string Export(OnnxGraph graph, string[] features) => throw new NotSupportedException();
}
