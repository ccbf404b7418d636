namespace FedActors.Seed.Tabular.Parents;

/// <summary>Copies the code that a parent run brings, and its initial model, into a region's store.</summary>
/// <param name="waits">Receives the reason for waiting, as a clause.</param>
internal sealed class CodeAbove(SeedClient parent, FederationStore store, string cache, Action<string> waits)
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the region's options for a run that brings code, which the region's own file need not describe.</summary>
    /// <exception cref="RunAbandonedException">The parent did not supply the files.</exception>
    public async Task<FederationOptions> CompleteAsync(FederationOptions run, RunMethod? method, CancellationToken cancellation)
    {
        if (method?.Code is not { ArchiveDigest: { } archive } code)
        {
            return run;
        }

        try
        {
            await CopyAsync(archive, CodeArchive.BytesMax, cancellation);
            if (!code.IsRequired && run.Model.From is not null)
            {
                return run;
            }

            ModelPlace place = await parent.ModelAsync(run.Name, round: 0, cancellation);
            var first = Sha256Digest.Parse(place.Whole ?? place.Digest);
            await CopyAsync(first, long.MaxValue, cancellation);
            return run with
            {
                Model = ScriptInputs.Over(method.Script, method.Model.Over(new())) with
                {
                    Code = code, From = new StartingModel($"sha256:{first}").In(store.Blobs.Find),
                },
                Run = run.Run with
                {
                    SitesKeepState = method.Model.Over(new()).IsOfScript,
                    TrainsAssembly = method.Model.Kind == ModelKind.Module,
                    Local = run.Run.Local with { WantsMetrics = method.WantsMetrics },
                },
            };
        }
        catch (Exception error) when (error is NoSeedException
            or ProblemException { Problem: { Retryable: true } or { Reason: Reasons.NotFound } })
        {
            // The parent announces training just before it stores the initial model.
            waits($"the code and initial model of run {run.Name} are not available yet");
            await Task.Delay(AskAgain, cancellation);
            throw new RunAbandonedException(error.Message) { IsOutdated = true };
        }
        catch (Exception error) when (error is ProblemException or MalformedInputException or FormatException)
        {
            throw new RunAbandonedException($"the run's code or initial model cannot be fetched: {error.Message}");
        }
    }

    private async Task CopyAsync(Sha256Digest blob, long bytesMax, CancellationToken cancellation)
    {
        if (store.HasBlob(blob))
        {
            return;
        }

        string path = Path.Combine(Directory.CreateDirectory(cache).FullName, $"above-{blob.Short}");
        await parent.DownloadAsync(blob, path, bytesMax, cancellation);
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, 0, FileOptions.DeleteOnClose);
        store.KeepUpload(blob, file.CopyTo);
    }
}
