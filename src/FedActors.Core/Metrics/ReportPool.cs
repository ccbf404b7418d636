namespace FedActors.Core.Metrics;

/// <summary>Sums the scores of several reports. Not thread-safe.</summary>
internal sealed class ReportPool
{
    private ScoreCounts? _sum;
    private int _merged, _withoutAccuracy;
    private double _right;

    /// <summary>The summed counts; null if there are none.</summary>
    public ScoreCounts? Counts => _sum;

    /// <summary>Returns the metrics of one report, or null if the report has no scores.</summary>
    public static ModelMetrics? MetricsOf(CentreReport report, IReadOnlyList<string>? classNames = null)
    {
        var pool = new ReportPool();
        pool.Add(report);
        return pool.Metrics(classNames);
    }

    /// <returns>
    /// False if the report has no scores, or if they belong to a different kind of model than the earlier reports.
    /// </returns>
    public bool Add(CentreReport report) => Add(report.Scores?.Open(), report.Accuracy, 1);

    /// <summary>Adds the scores of a site in this process.</summary>
    public void Add(ScoreCounts counts) => Add(counts, null, 1);

    /// <summary>Subtracts a report that was added earlier.</summary>
    public void Remove(CentreReport report) => Add(report.Scores?.Open(), report.Accuracy, -1);

    /// <summary>Returns the metrics over the rows of all reports, or null if there are no rows.</summary>
    public ModelMetrics? Metrics(IReadOnlyList<string>? classNames = null)
    {
        if (_sum is not { Examples: > 0 })
        {
            return null;
        }

        ModelMetrics metrics = ModelMetrics.Of(_sum, classNames);
        return _sum.Classes == 0 || _sum.HasConfusion || _withoutAccuracy > 0 ? metrics
            : metrics with { Accuracy = Math.Clamp(_right / _sum.Examples, 0, 1) };
    }

    private bool Add(ScoreCounts? counts, double? accuracy, int sign)
    {
        if (counts is null || (_sum is not null && (_sum.Classes, _sum.Outputs) != (counts.Classes, counts.Outputs)))
        {
            return false;
        }

        double? right = counts.HasConfusion
            ? Enumerable.Range(0, counts.Classes).Sum(truth => counts.ConfusionRow(truth)[truth]) : accuracy * counts.Examples;
        _right += sign * (right ?? 0);
        _withoutAccuracy += right is null ? sign : 0;
        _merged += counts.IsMerged ? sign : 0;
        _sum ??= counts.Classes > 0 ? ScoreCounts.ForClasses(counts.Classes) : ScoreCounts.ForValues(counts.Outputs);
        _sum.IsMerged = _merged > 0;
        if (sign > 0)
        {
            _sum.Include(counts);
        }
        else
        {
            _sum.Add([.. counts.Sums.ToArray().Select(sum => -sum)]);
        }

        return true;
    }
}
