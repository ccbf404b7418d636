namespace FedActors.Seed.Steps;

/// <summary>Asks no site for a run of analyses that has begun with other settings than this seed's file has.</summary>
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
            // Another seed may have the right settings, and no other run would be disturbed.
            run.Log.Event(LogLevel.Error, "aggregator-failed", $"this seed does not lead run {run.Name}: {conflict}", ("reason", conflict));
            await run.Term.ResignAsync(conflict);
        }

        throw new MalformedInputException($"run {run.Name}", conflict);
    }
}
