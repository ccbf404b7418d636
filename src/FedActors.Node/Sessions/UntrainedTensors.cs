namespace FedActors.Node.Sessions;

/// <summary>Gives a network that the site has installed the frozen and constant tensors of a run's initial model.</summary>
internal static class UntrainedTensors
{
    private static readonly TimeSpan FetchAgain = TimeSpan.FromSeconds(2);

    /// <summary>Returns the task with those tensors. After a failed download it has the site's own, and will ask again.</summary>
    public static NodeTask Fetch(NodeContext node, NodeOptions options, string run)
    {
        string path = node.Lane.PathOf("first-model.safetensors", options);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.Delete(path);
            using var stopped = new CancellationTokenSource();
            Task fetched = Task.Run(() => node.Exit.FetchFirstModel(run, path, stopped.Token));
            if (Task.WaitAny(fetched, node.Stop.Requested) > 0)
            {
                stopped.Cancel();
            }

            fetched.GetAwaiter().GetResult();
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            node.Exit.Warn("first-model", $"waiting for the initial model of run {run}: {error.Message}");
            node.Stop.Wait(FetchAgain);
            return node.TaskFor(options);
        }

        node.Log.Event(LogLevel.Information, "first-model", $"downloaded the initial model of run {run} for its frozen tensors",
            ("run", run), ("file", path));
        FederationOptions own = options.Federation;
        NodeTask task = node.TaskFor(options with { Federation = own with { Model = own.Model with { From = new(path) } } });
        return task with { HasFetchedRest = true };
    }
}
