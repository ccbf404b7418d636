namespace FedActors.Seed.Runs;

/// <summary>
/// One step of a run. A new leader executes all steps again, so a step first checks the store for completed work. An exception
/// fails only this run.
/// </summary>
internal interface IRunStep
{
    /// <param name="cancellation">
    /// Cancelled when the seed node loses leadership, or when an operator stops the run outside its training step.
    /// </param>
    Task RunAsync(RunScope run, CancellationToken cancellation);
}
