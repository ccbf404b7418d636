namespace FedActors.Runs.Local;

/// <summary>Where a run in this process keeps its output, and what it measures.</summary>
internal sealed record InProcessOptions
{
    /// <summary>The directory for the run's store and last model, or null for <c>runs/NAME</c>.</summary>
    public string? OutputDirectory { get; init; }

    /// <summary>The address of a store shared between runs, or null for a store in <see cref="OutputDirectory"/>.</summary>
    public string? Store { get; init; }

    /// <summary>Whether to resume a run that has committed rounds. If false, existing rounds are an error.</summary>
    public bool Resumes { get; init; }

    /// <summary>The directory of the caller's report, which must be separate from <see cref="OutputDirectory"/>.</summary>
    public string? ReportDirectory { get; init; }

    /// <summary>The path of a <see cref="ProgressFile"/>, or null.</summary>
    public string? ProgressPath { get; init; }

    /// <summary>Whether to estimate how much each site's updates have improved the model.</summary>
    public bool MeasuresContributions { get; init; }
}
