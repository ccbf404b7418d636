namespace FedActors;

/// <summary>The result of <see cref="SimulatedFederation.CompareFaultsAsync"/>.</summary>
public sealed class FaultCosts
{
    private readonly FaultReport _report;

    internal FaultCosts(FaultReport report)
    {
        _report = report;
        FaultCase[] cases = [.. report.Rows.Select(Describe)];
        int calm = cases.Length - report.Faulty.Count - 1;
        (Pooled, WithoutFaults, WithFaults) = (cases[..calm].SingleOrDefault(), cases[calm], cases[(calm + 1)..]);
    }

    /// <summary>The same training at one site that has all rows.</summary>
    /// <remarks>It is null for trees, <c>auto</c> and private models, and if only a Python script can read the rows.</remarks>
    public FaultCase? Pooled { get; }

    /// <summary>The federation without its faults.</summary>
    public FaultCase WithoutFaults { get; }

    /// <summary>The federation with each fault alone. The last case has all faults.</summary>
    public IReadOnlyList<FaultCase> WithFaults { get; }

    /// <inheritdoc cref="JobComparison.WriteReport"/>
    public string WriteReport(string directory) => ReportWriter.Write(directory, _report.Page(command: null));

    /// <summary>Returns the table that <c>fedactors sweep --faults</c> prints.</summary>
    public override string ToString() => string.Join('\n', _report.ToLines()).TrimStart();

    private static FaultCase Describe(FaultRow row) => new(row.Name, row.Scores.Median)
    {
        Difference = row.Difference?.Mean,
        Margin = row.Difference?.Margin,
        WorstClass = row.WorstClass is { } label ? (label.Name, label.Score) : null,
        WorstSite = row.WorstSite is { } site ? (site.Name, site.Score) : null,
        Rounds = row.Rounds,
        Elapsed = row.Seconds * TimeSpan.FromSeconds(1),
        Failure = row.Failure,
    };
}

/// <summary>One row of the table of <see cref="FaultCosts"/>. Its figures are medians of the random seeds.</summary>
/// <param name="Name">For example, <c>south drops out</c>.</param>
/// <param name="Score">The exported model's accuracy on all test rows, or its loss if it has no accuracy.</param>
public sealed record FaultCase(string Name, double Score)
{
    /// <summary>The mean of the score minus that without faults; null for that case, and if a model has diverged.</summary>
    public double? Difference { get; init; }

    /// <summary>Half the width of the difference's 95 % confidence interval. It is infinite with one random seed.</summary>
    public double? Margin { get; init; }

    /// <summary>The lowest recall of a class, and the class that had it most often; null if there are no classes.</summary>
    public (string Name, double Recall)? WorstClass { get; init; }

    /// <summary>The worst score at a site, and the site that had it most often; null if no site has a score.</summary>
    public (string Name, double Score)? WorstSite { get; init; }

    /// <summary>The number of committed rounds.</summary>
    public int Rounds { get; init; }

    /// <summary>The run's virtual time; null for pooled training.</summary>
    public TimeSpan? Elapsed { get; init; }

    /// <summary>Why a run has failed, whose last model is then scored; null if none has.</summary>
    public string? Failure { get; init; }
}
