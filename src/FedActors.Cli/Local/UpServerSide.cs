namespace FedActors.Cli.Local;

/// <summary>Runs the server side of a local federation's Flower app in the background, so that <c>up</c> keeps polling.</summary>
/// <param name="site">The settings of one of the sites, which have the app's files in place.</param>
internal sealed class UpServerSide(ClusterConnection connection, FederationOptions? site, CancellationToken stop) : IDisposable
{
    private readonly CancellationTokenSource _ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private readonly ServerStarter _starter = new();
    private ServerSide? _server;
    private Task _scoring = Task.CompletedTask;

    public void Follow(RunStatus run)
    {
        if (_scoring.IsCompleted && run.Phase != RunPhase.Ended && Find(run) is { } server)
        {
            // An error recurs in Finish, which can report it.
            _scoring = Task.Run(run.IsLedByApp ? server.Lead : () => server.ScoreUpTo(run.Committed), _ending.Token);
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
        server.Dispose();
        _server = null;
        return scores;
    }

    public void Dispose()
    {
        // The task writes into the server's scratch folder, so it must end before that is deleted.
        _ending.Cancel();
        Task.WaitAny([_scoring], CancellationToken.None);
        _server?.Dispose();
        _starter.Dispose();
        _ending.Dispose();
    }

    /// <summary>A run with an owner came from <c>start</c>, which runs its server side.</summary>
    private ServerSide? Find(RunStatus run)
    {
        bool isNeeded = run.Committed > 0 || run.IsLedByApp;
        if (run.Owner is not null || !isNeeded || site is null || !ServerSide.Exists(site))
        {
            return null;
        }

        FederationOptions options = site with { Run = site.Run with { IsLedByApp = run.IsLedByApp } };
        return _server ??= new(new ClusterRun(connection, run.RunId), options, _starter, _ending.Token);
    }
}
