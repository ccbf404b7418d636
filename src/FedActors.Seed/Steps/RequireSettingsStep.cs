namespace FedActors.Seed.Steps;

/// <summary>
/// Stops an analysis run, before any site is contacted, if the run began with settings that differ from those in this seed
/// node's configuration file.
/// </summary>
internal sealed class RequireSettingsStep : IRunStep
{
    public async Task RunAsync(RunScope run, CancellationToken cancellation)
    {
        if (BegunRun.Conflict(run.Store, run.Options) is not { } conflict)
        {
            return;
        }

        if (run.Term.Runs.Count == 1 && !QueryBlob.IsResult(run.Store.LastEntry(run.Name)!.Open(run.Store.Name)))
        {
            // Give up leadership: another seed node may have the right settings, and a failover would disturb no other run.
            run.Log.Event(LogLevel.Error, "aggregator-failed", $"this seed node cannot lead run {run.Name}: "
                + $"{conflict}", ("reason", conflict));
            await run.Term.ResignAsync(conflict);
        }

        throw new MalformedInputException($"run {run.Name}", conflict);
    }
}
