namespace FedActors.Seed.Regions;

/// <summary>
/// Fetches the parent's final models once for all of a region's sites. The region's own store has neither a study's result nor
/// the choice of the best round. Only the files of the run that was last asked for are kept. Thread-safe.
/// </summary>
internal sealed class ModelsAbove(Func<SeedClient> parent, string directory, CancellationToken stopping)
{
    private readonly Lock _gate = new();
    private Task _turn = Task.CompletedTask;
    private (string Run, Instant Ended)? _kept;

    /// <summary>The download continues if the site that asked gives up, so that its next request finds the file.</summary>
    /// <inheritdoc cref="SeedClient.FetchFinalModelAsync" path="/exception"/>
    public Task<FileStream> OpenAsync(RunRecord run, string? analysis)
    {
        lock (_gate)
        {
            Task<FileStream> opening = _turn.ContinueWith(_ => FetchAsync(run, analysis), TaskScheduler.Default).Unwrap();
            _turn = opening;
            return opening;
        }
    }

    private async Task<FileStream> FetchAsync(RunRecord run, string? analysis)
    {
        Directory.CreateDirectory(directory);
        if (_kept != (run.Name, run.Since))
        {
            Array.ForEach(Directory.GetFiles(directory), File.Delete);
            _kept = (run.Name, run.Since);
        }

        string file = Path.Combine(directory, FileNames.Distinct($"model-{analysis}"));
        if (!File.Exists(file))
        {
            await parent().FetchFinalModelAsync(run.Name, analysis, file, stopping);
        }

        return DurableFile.OpenRead(file);
    }
}
