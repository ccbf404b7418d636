namespace FedActors.Analyses.Primitive;

/// <summary>
/// Compares a run's exported model with a site's own model on the site's test rows. The work is deferred, because training the
/// own model must not delay the run.
/// </summary>
/// <param name="share">The fraction of the bound on work that this site may use.</param>
internal delegate AnalysisResult DeferredComparison(double share, CancellationToken cancellation);
