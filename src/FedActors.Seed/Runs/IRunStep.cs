namespace FedActors.Seed.Runs;

/// <summary>
/// One step of a run. A new leader executes all steps again, so a step first checks the store for completed work. An exception
/// fails only this run.
/// </summary>
internal interface IRunStep
{
    /// <param name="cancellation">
    /// Cancelled when the seed node loses leadership, or an operator stops a run that is not training.
    /// </param>
    Task RunAsync(RunScope run, CancellationToken cancellation);
}
