namespace FedActors.Sites.Admission;

/// <summary>The site state that is shared by the admission checks of all of a node's runs.</summary>
/// <param name="HasTrainer">Whether the default data set is read by the host program's own trainer.</param>
internal sealed record SiteContext(NodeOptions Options, string Federation, SiteLog Record, SiteLedgers Ledgers, bool HasTrainer)
{
    /// <summary>The settings for the next run. A node replaces them if its file changes, and a run keeps its own.</summary>
    public NodeOptions Options { get; set; } = Options;

    public Approvals Approvals { get; } = new(Options.State);

    public CodeCache Code { get; } = new(Options.State);

    public CodeFailures Failures { get; } = new(Options.State);

    public TableCache Tables { get; init; } = new();

    public PublishedValues Published { get; init; } = new(Options.State);

    /// <summary>The limit of the node's heap, which follows from that of its container or machine.</summary>
    public long HeapBytes { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public SiteProjects Projects => field ??= new(Options.State, Approvals);

    /// <summary>
    /// Returns the name in a signer's certificate if it was trusted at the given time and is not revoked; otherwise null.
    /// </summary>
    public Func<byte[]?, DateTimeOffset, string?> VerifySigner { get; init; } = (_, _) => null;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Returns the options by which the site reads a data set for a run, or null if it has no such set.</summary>
    /// <inheritdoc cref="NodeOptions.WithDataSet"/>
    public NodeOptions? OpenDataSet(string? name) => Options.WithDataSet(name) is { Federation: var own } options
        ? options with { Federation = own with { Data = Published.Guard(name, own.Data) } }
        : null;

    public void LogResult(string run, AnalysisResult result, ILogger log)
    {
        string finding = string.Join(' ', (result.Warnings ?? []).Prepend(result.Method));
        string heading = result.Title.EndsWith('?') ? result.Title : $"{result.Title}:";
        string text = $"{heading} {finding} This result is not sent to the seed nodes; `fedactors site "
            + $"results --kit {Path.GetFullPath(Options.Kit)}` shows the details";
        log.Event(LogLevel.Information, "private-result", SafeText.Line(text), ("run", run));
    }

    /// <summary>Says why a run has no comparison with the site's own model, unless it has one.</summary>
    public void KeepNoComparison(string run, string reason, ILogger log)
    {
        if (!new SiteResults(Options.State).Has(run, TestComparison.Name))
        {
            Keep(run, TestComparison.None(reason), log);
        }
    }

    /// <summary>
    /// Stores and logs a result that must not leave the site. A failure to store the result does not affect the run.
    /// </summary>
    public void Keep(string run, AnalysisResult result, ILogger log)
    {
        try
        {
            if (new SiteResults(Options.State).Keep(run, result) && result.Kind != TestComparison.PendingKind)
            {
                LogResult(run, result, log);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.Event(LogLevel.Warning, "private-result", $"this site's own result of run {run} could not be stored: "
                + $"{error.Message}");
        }
    }
}
