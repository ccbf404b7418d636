using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Formulas;

internal enum StandardErrors
{
    /// <summary>Robust if people repeat or counts are overdispersed, and otherwise plain.</summary>
    AsNeeded,
    Plain,
    Robust,
}

/// <summary>Robust errors for people with several rows. Each site's <c>data.csv.group</c> identifies the person.</summary>
internal static class Clusters
{
    public static StandardErrors ReadChoice(AnalysisSettings settings, Formula formula)
    {
        if (!settings.Has("robust"))
        {
            return formula.Cluster is null ? StandardErrors.AsNeeded : StandardErrors.Robust;
        }

        if (settings.Flag("robust"))
        {
            return StandardErrors.Robust;
        }

        return formula.Cluster is null ? StandardErrors.Plain
            : throw new AnalysisException("cluster() asks for robust errors. Remove one of the two.") { Setting = "robust" };
    }

    /// <param name="isNeeded">Whether the rows contradict what plain errors assume.</param>
    public static bool AreRobust(this StandardErrors choice, bool isNeeded) =>
        choice == StandardErrors.Robust || (choice == StandardErrors.AsNeeded && isNeeded);

    /// <summary>Returns each row's cluster, numbered from 0.</summary>
    public static int[] Of(ISiteData data) =>
        data.Cached<int[]>(typeof(Clusters), () => [.. Enumerable.Range(0, data.Rows).Select(row => data.People[row])]);

    public static int Count(ISiteData data) => data.People.All;

    /// <summary>Counts the rows beyond each person's first.</summary>
    public static int CountRepeats(ISiteData data) => data.Rows - Count(data);

    /// <summary>Returns the cross products of the clusters' scores.</summary>
    /// <param name="scores">The sum of the scores of each cluster's rows, cluster by cluster.</param>
    public static double[] Meat(ISiteData data, double[] scores, int terms)
    {
        if (!data.IsMasked && Threshold.IsFew(Count(data), data.CellMin))
        {
            throw new DisclosureException(
                $"the site has fewer people (data.csv.group) than node.policy.cell-min = {data.CellMin}");
        }

        var products = new OuterProducts(terms);
        for (int start = 0; start < scores.Length; start += terms)
        {
            products.Add(scores.AsSpan(start, terms), 1);
        }

        return products.Packed();
    }

    public static long RequireEnough(long clusters, Study study) => clusters >= Math.Max(2, study.CellMin) ? clusters
        : throw new AnalysisException($"clustered errors need at least {Math.Max(2, study.CellMin)} groups. Check that "
            + "data.csv.group names a person, or set robust = false if the rows are independent.") { Setting = "robust" };
}
