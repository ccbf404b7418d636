namespace FedActors.Seed.Runs;

/// <summary>Performs one <see cref="RunStep"/>. An exception fails only this run.</summary>
internal interface IRunStep
{
    /// <param name="cancellation">Cancelled when the life cycle interrupts the step, or the seed node loses leadership.</param>
    Task RunAsync(RunScope run, CancellationToken cancellation);
}
