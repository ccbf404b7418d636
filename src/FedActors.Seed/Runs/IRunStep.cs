namespace FedActors.Seed.Runs;

/// <summary>
/// One step of a run. A new leader executes all steps again, so a step first looks in the store for what is done already. An
/// exception fails this run and no other.
/// </summary>
internal interface IRunStep
{
    /// <param name="cancellation">Cancelled when the seed stops leading, or an operator stops a run that is not training.</param>
    Task RunAsync(RunScope run, CancellationToken cancellation);
}
