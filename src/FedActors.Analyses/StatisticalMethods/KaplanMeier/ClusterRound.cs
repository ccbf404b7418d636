using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>The round in which the sites sum their people's influences on the pooled curves and on the log-rank test.</summary>
/// <param name="tables">Each group's counts over all sites.</param>
internal sealed class ClusterRound(CurvePlan plan, LifeTable[] tables)
{
    private const string Products = "score products";

    private int TestedGroups => plan.Censored is null && tables.Length > 1 ? tables.Length : 0;

    public SumLayout Layout()
    {
        SumLayout layout = new SumLayout().Exact(SumTopic.Events, Products, SymmetricSystem.PackedLength(TestedGroups));
        foreach ((int group, LifeTable table) in tables.Index())
        {
            layout.Exact(SumTopic.Events, NameVariances(group), plan.Causes.Length * table.Intervals.Length);
        }

        return layout;
    }

    public void Answer(ISiteData data, int[] groups, CurveRow[] rows, SumWriter sum)
    {
        foreach (IGrouping<int, int> group in Enumerable.Range(0, data.Rows).GroupBy(row => groups[row]))
        {
            CurveJackknife.SumSquares(tables[group.Key], [.. group.Select(row => rows[row])], data.People.Subset([.. group]))
                .CopyTo(sum.Values(NameVariances(group.Key)));
        }

        if (TestedGroups > 0)
        {
            Clusters.Meat(data, SumScores(data, groups, rows), TestedGroups).CopyTo(sum.Values(Products));
        }
    }

    public CurveErrors Read(CurveErrors errors, SumReader total) => errors with
    {
        Variances = [.. tables.Select((_, group) => total.Values(NameVariances(group)))],
        ScoreProducts = TestedGroups > 0 ? total.Values(Products) : [0],
    };

    private static string NameVariances(int group) => $"variances {group}";

    private double[] SumScores(ISiteData data, int[] groups, CurveRow[] rows)
    {
        var sums = new double[data.People.All * TestedGroups];
        IEnumerable<(int[] Rows, LifeTable[] Tables)> strata = plan.Strata is null
            ? [([.. Enumerable.Range(0, data.Rows)], tables)]
            : plan.TabulateStrata(data, groups, rows);
        foreach ((int[] members, LifeTable[] counts) in strata)
        {
            var scores = new LogRankScores(counts);
            foreach (int row in members)
            {
                scores.Add(rows[row], groups[row], sums.AsSpan(data.People[row] * TestedGroups, TestedGroups));
            }
        }

        return sums;
    }
}
