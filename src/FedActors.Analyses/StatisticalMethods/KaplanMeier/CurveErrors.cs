using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

internal enum CurveErrorKind
{
    /// <summary>The rows count as independent, so the life tables give the errors.</summary>
    Plain,

    /// <summary>The sites receive the life tables, and sum their people's influences.</summary>
    Clustered,

    /// <summary>The errors must be clustered, but a site's threshold keeps the life tables from the other sites.</summary>
    Withheld,
}

/// <summary>The source of the curves' standard errors and of the log-rank test's variance.</summary>
/// <param name="Clusters">The number of people; 0 unless the errors are clustered.</param>
internal readonly record struct CurveErrors(CurveErrorKind Kind, long Clusters = 0)
{
    /// <summary>Each group's total of <see cref="CurveJackknife.SumSquares"/>; null unless the sites have sent it.</summary>
    public double[][]? Variances { get; init; }

    /// <summary>The packed cross products of the people's log-rank scores.</summary>
    public double[]? ScoreProducts { get; init; }

    /// <summary>Returns the clustered error of a cell of <see cref="Variances"/>, or null if it is withheld.</summary>
    public double? FindClustered(int group, int cell) => Variances is null ? null : Math.Sqrt(Variances[group][cell]);

    /// <summary>Runs the log-rank test with the variance that suits the rows. Returns null if there is no test.</summary>
    public (double ChiSquared, int Degrees, double PValue)? RunTest(LogRank sums, long[] events)
    {
        if (Kind == CurveErrorKind.Withheld)
        {
            return null;
        }

        (double chiSquared, int degrees) = (sums with { Covariance = ScoreProducts ?? sums.Covariance }).Test(events);
        if (degrees == 0)
        {
            return null;
        }

        double? p = Kind == CurveErrorKind.Plain
            ? Distributions.ChiSquaredUpper(chiSquared, degrees)
            : new RobustTest(Clusters, Coefficients: degrees + 1).ComputePValue(chiSquared, degrees);
        return p is null ? null : (chiSquared, degrees, p.Value);
    }

    /// <param name="plain">The words for intervals that treat the rows as independent.</param>
    public string DescribeIntervals(string plain, bool isLogLog)
    {
        string scale = $"on the {(isLogLog ? "log-log" : "log")} scale";
        return Kind switch
        {
            CurveErrorKind.Plain => $"and 95% {plain} {scale}",
            CurveErrorKind.Clustered => $"and 95% intervals {scale} from the infinitesimal jackknife, clustered by person",
            _ => "without intervals",
        };
    }

    public IEnumerable<string> ListWarnings()
    {
        if (Kind == CurveErrorKind.Withheld)
        {
            yield return "Intervals and tests are withheld. To cluster them by person (data.csv.group), all sites must see the "
                + "pooled counts of each interval, but a site has counts below node.policy.cell-min. Ask the sites to grant the "
                + "\"event-times\" permission. If each person has at most one event, and their rows do not overlap in time, "
                + "set robust = false.";
        }
    }
}
