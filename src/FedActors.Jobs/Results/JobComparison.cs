namespace FedActors;

/// <summary>The result of <see cref="SimulatedFederation.CompareAsync"/>.</summary>
public sealed class JobComparison
{
    private readonly PolicyReport _report;

    internal JobComparison(PolicyReport report)
    {
        _report = report;
        Differences = [.. report.Differences.Select(
            each => new JobDifference(each.Policy, each.Measure.Name, each.Mean, each.Margin, each.IsWithinChance))];
    }

    /// <summary>How each further job differs from the first one, within the same random seeds.</summary>
    public IReadOnlyList<JobDifference> Differences { get; }

    /// <summary>Writes a page, its chart as <c>curves.svg</c>, and the figures as CSV and JSON.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory contains something other than a report, or is not writable.</exception>
    public string WriteReport(string directory) => ReportWriter.Write(directory, _report.Page(command: null));

    /// <summary>Returns the tables that <c>fedactors sweep --policy</c> prints. They also name the runs that failed.</summary>
    public override string ToString() => string.Join('\n', _report.ToLines()).TrimStart();
}

/// <summary>How a job differs from the first job of a comparison.</summary>
/// <param name="Job">The job's name.</param>
/// <param name="Measure"><c>seconds-to-target</c>, the final <c>accuracy</c>, or the final <c>loss</c> of a regression.</param>
/// <param name="Mean">The job's value minus the first job's, averaged over the random seeds.</param>
/// <param name="Margin">Half the width of the mean's 95 % confidence interval. It is infinite with one random seed.</param>
/// <param name="IsWithinChance">Whether that interval includes zero.</param>
public sealed record JobDifference(string Job, string Measure, double Mean, double Margin, bool IsWithinChance);
