namespace FedActors.Node.Exit;

/// <summary>
/// Downloads the initial model from the seed nodes if the file in <c>model.from</c> is missing. A run that trains only some
/// tensors takes the remaining tensors from that model.
/// </summary>
internal static class FirstModelFetch
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromSeconds(2);

    public static bool IsNeeded(NodeOptions options) =>
        options.Federation.Model is { Trained.Count: > 0, From: { } from } && !File.Exists(from.Path);

    public static async Task RunAsync(
        NodeOptions options, PeerTransport transport, ILogger log, TimeProvider time, CancellationToken stop)
    {
        string path = options.Federation.Model.From!.Path, run = options.Federation.Name, said = "";
        var seeds = new SeedClient(transport, options.Seeds);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                ModelPlace place = await seeds.ModelAsync(run, round: 0, cancellation: stop);
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                long bytes = await seeds.ExportAsync(place with { Digest = place.Whole ?? place.Digest }, path, stop);
                log.Event(LogLevel.Information, "first-model", $"downloaded the initial model of run {run}: {path}, {bytes} bytes",
                    ("run", run), ("file", path));
                return;
            }
            catch (Exception error) when (error is not (IOException or UnauthorizedAccessException))
            {
                if (error.Message != said && !stop.IsCancellationRequested)
                {
                    said = error.Message;
                    log.Event(LogLevel.Information, "first-model", $"{path} does not exist, and the initial model of run {run} is "
                        + $"not yet available from the seed nodes: {said}", ("run", run), ("reason", said));
                }
            }

            await Task.Delay(AskAgain, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
