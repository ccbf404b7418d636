namespace FedActors.Cli.Local;

/// <summary>Runs the server side of a local federation's Flower app in the background, so that <c>up</c> keeps polling.</summary>
/// <param name="site">The settings of one of the sites, which have the app's files in place.</param>
internal sealed class UpServerSide(ClusterConnection connection, FederationOptions? site, CancellationToken stop) : IDisposable
{
    private ServerSide? _server;
    private Task _scoring = Task.CompletedTask;

    public void Follow(RunStatus run)
    {
        if (_scoring.IsCompleted && run.Phase != RunPhase.Ended && Find(run) is { } server)
        {
            // An error recurs in Finish, which can report it.
            _scoring = Task.Run(() => server.ScoreUpTo(run.Committed), stop);
        }
    }

    /// <inheritdoc cref="ServerSide.Finish"/>
    public string[] Finish(RunStatus ended, CentresSummary? sites)
    {
        if (Find(ended) is not { } server)
        {
            return [];
        }

        Task.WaitAny([_scoring], stop);
        string[] scores = server.Finish(ended, sites);
        Dispose();
        return scores;
    }

    public void Dispose()
    {
        _server?.Dispose();
        _server = null;
    }

    /// <summary>A run with an owner came from <c>start</c>, which runs its server side.</summary>
    private ServerSide? Find(RunStatus run)
    {
        if (run is not { Owner: null, Committed: > 0 } || site is null || !ServerSide.Exists(site))
        {
            return null;
        }

        return _server ??= new(new ClusterRun(connection, run.RunId), site, stop);
    }
}
