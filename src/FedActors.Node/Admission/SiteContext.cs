namespace FedActors.Node.Admission;

/// <summary>What the admissions of all lanes of a node share.</summary>
/// <param name="HasTrainer">Whether a program's own trainer has the default data.</param>
internal sealed record SiteContext(NodeOptions Options, string Federation, SiteLog Record, SiteLedgers Ledgers, bool HasTrainer)
{
    public Approvals Approvals { get; } = new(Options.State);

    public RunLimit Limit { get; } = new(Options.RunsMax);

    /// <summary>Stores a result that stays at the site, and logs it. A failure does not concern the run.</summary>
    public void Keep(string run, AnalysisResult result, ILogger log)
    {
        try
        {
            if (new SiteResults(Options.State).Keep(run, result))
            {
                string text = $"{result.Title}: {result.Method} This stays at the site; "
                    + $"`fedactors site results --kit {Path.GetFullPath(Options.Kit)}` shows the figures";
                log.Event(LogLevel.Information, "private-result", SafeText.Line(text), ("run", run));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.Event(LogLevel.Warning, "private-result", $"a result of run {run} for this site is not stored: {error.Message}");
        }
    }
}
