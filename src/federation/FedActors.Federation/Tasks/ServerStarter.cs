namespace FedActors.Federation.Tasks;

/// <summary>Starts a Flower app's server once, for its rounds before a run and for its evaluation during it.</summary>
internal sealed class ServerStarter : IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<string> _printed = [];
    private Action<string>? _heard;
    private ServerApp? _waiting;

    /// <summary>Returns what the app asks of a run, and keeps the app waiting for <see cref="Start"/>.</summary>
    /// <exception cref="MalformedInputException">The app fails.</exception>
    public (int? Rounds, LeadTerms? Lead) ReadPlan(FederationOptions run)
    {
        Dispose();
        _waiting = ServerApp.Start(run, Hear, CancellationToken.None);
        (int?, LeadTerms? Lead) plan = (_waiting?.Rounds, _waiting?.Lead);
        if (plan.Lead is not null)
        {
            // The strategy has been tried on placeholders, which has changed its state.
            Dispose();
            _printed.Clear();
        }

        return plan;
    }

    /// <summary>Returns the waiting app, or else starts it. The caller owns it.</summary>
    /// <inheritdoc cref="ServerApp.Start"/>
    public ServerApp? Start(FederationOptions run, Action<string> heard, CancellationToken cancellation)
    {
        if (Interlocked.Exchange(ref _waiting, null) is not { } app)
        {
            return ServerApp.Start(run, heard, cancellation);
        }

        lock (_gate)
        {
            _printed.ForEach(heard);
            _heard = heard;
        }

        app.EndWith(cancellation);
        return app;
    }

    public void Dispose() => Interlocked.Exchange(ref _waiting, null)?.Dispose();

    private void Hear(string line)
    {
        lock (_gate)
        {
            (_heard ?? _printed.Add)(line);
        }
    }
}
