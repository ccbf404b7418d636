namespace FedActors.Sites.Steps;

/// <summary>Gives a network that the site has installed the frozen and constant tensors of a run's initial model.</summary>
internal static class UntrainedTensors
{
    private static readonly TimeSpan FetchAgain = TimeSpan.FromSeconds(2);

    /// <summary>Returns the task with those tensors. After a failed download it has the site's own, and will ask again.</summary>
    public static async Task<NodeTask> FetchAsync(RunGuard run, NodeOptions options, string name)
    {
        string path = run.Host.Lane.PathOf("first-model.safetensors", options);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.Delete(path);
            await run.Exit.FetchFirstModelAsync(name, path, run.Host.Stopping);
        }
        catch (IOException error)
        {
            run.Exit.Warn("first-model", $"waiting for the initial model of run {name}: {error.Message}");
            await Task.Delay(FetchAgain, run.Node.Site.Time, run.Host.Stopping);
            return await run.Node.Tasks.CreateAsync(options);
        }

        run.Log.Event(LogLevel.Information, "first-model", $"downloaded the initial model of run {name} for its frozen tensors",
            ("run", name), ("file", path));
        FederationOptions own = options.Federation;
        NodeOptions fetched = options with { Federation = own with { Model = own.Model with { From = new(path) } } };
        return await run.Node.Tasks.CreateAsync(fetched) with { HasFetchedRest = true };
    }
}
