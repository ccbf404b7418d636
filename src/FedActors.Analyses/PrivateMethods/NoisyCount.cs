using FedActors.Analyses.StatisticalMethods.Counting;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>Counts the selected people.</summary>
internal sealed class NoisyCount : SingleRelease
{
    /// <summary>The statistic that holds the half width of the 95 % interval.</summary>
    public const string Margin = "margin";

    public override SumLayout Layout(string query) => Vector(1, norm: 1);

    public override AnalysisResult Finish(NoisySums state) => new("Number of people")
    {
        Method = "Each site counted its selected people and added noise. The true total is within the margin 19 times in 20. "
            + "A person at two sites counts twice.",
        Statistics = new Dictionary<string, double>
        {
            [CountMethod.People] = Whole(state.Values[0]), [Margin] = Math.Ceiling(Z * state.Deviation),
        },
    };

    public override IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf) =>
        [("the number of people", Z * deviationOf(Layout("")))];

    protected override RowAnswer Answer(string query) => (_, sum) => sum.Add(0, 1);
}
