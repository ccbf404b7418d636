using FedActors.Analyses.Numerics;
using static FedActors.Core.Metrics.Threshold;

namespace FedActors.Analyses.Scores;

/// <param name="Result">The result, or null until the round has ended.</param>
internal sealed record RiskScoringState(HeldOutScores? Result);

/// <summary>
/// Harrell's concordance of held-out risks, with the infinitesimal jackknife variance of R's <c>concordance</c>, clustered by
/// person.
/// </summary>
/// <param name="cellMin">The disclosure threshold for published values.</param>
internal sealed class RiskScoring(int cellMin, Func<ISiteData, HeldOut> heldOut) : IComputation<RiskScoringState, string>
{
    public const string FewEvents = "There are too few events for the concordance.";

    public RiskScoringState Start() => new(null);

    public string? Ask(RiskScoringState state) => state.Result is null ? "concordance" : null;

    public SumLayout Layout(string query) =>
        new SumLayout().Count(SumTopic.Scores, "rows").Count(SumTopic.Scores, "events").Exact(SumTopic.Scores, "pairs", 5);

    public void Answer(string query, ISiteData data, SumWriter sum)
    {
        HeldOut rows = heldOut(data);
        (sum.Integers("rows")[0], sum.Integers("events")[0]) = (rows.Rows, rows.ClassSizes.Sum());
        PairCounts pairs = rows.Pairs();
        Span<double> sums = sum.Values("pairs");
        foreach ((double concordant, double comparable) in
            rows.SumByPerson(row => pairs.Concordant[row]).Zip(rows.SumByPerson(row => pairs.Comparable[row])))
        {
            sums[0] += concordant;
            sums[1] += comparable;
            sums[2] += concordant * concordant;
            sums[3] += concordant * comparable;
            sums[4] += comparable * comparable;
        }
    }

    public RiskScoringState Update(RiskScoringState state, SumReader total)
    {
        (long rows, long events, double[] sums) = (total.Integers("rows")[0], total.Integers("events")[0], total.Values("pairs"));
        double index = sums[0] / sums[1];
        double variance = 4 * (sums[2] - (2 * index * sums[3]) + (index * index * sums[4])) / sums[1] / sums[1];
        return new(rows < cellMin ? HeldOutScoring.TooFew
            : events < cellMin || sums[1] == 0 ? new HeldOutScores(null, rows) { Note = FewEvents }
            : new HeldOutScores(null, rows)
            {
                Events = IsFew(rows - events, cellMin) ? null : events,
                Concordance = ScoreIntervals.Normal(index, variance, 0, 1),
            });
    }

    public AnalysisResult Finish(RiskScoringState state) => HeldOutScoring.Result(new ValidationResult("", state.Result!)
    {
        Notes = ["The concordance compares only rows within the same site and fold."],
    });
}
