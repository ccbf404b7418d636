namespace FedActors.Daemon.Nodes;

/// <summary>
/// What a node knows of the site's data and rules. A node has no other way to the seed nodes than the module's guard, so it
/// cannot start without one.
/// </summary>
internal interface ISiteModule
{
    /// <summary>Checks the site's data, and prepares a task if that needs no run. It blocks.</summary>
    /// <exception cref="MalformedInputException">The data or the trainer cannot be used.</exception>
    void Prepare();

    ISiteGuard StartGuard(PeerTransport transport, KitRefresh refreshKit);
}

/// <summary>Fetches the kit's renewal and the revocation lists now, instead of at their next regular time.</summary>
internal delegate Task KitRefresh(CancellationToken cancellation);

/// <summary>Admits runs, and logs everything that leaves the site before it is sent.</summary>
internal interface ISiteGuard
{
    /// <summary>Requests the runs that have named addresses.</summary>
    /// <param name="known">The list's last version, to wait briefly for a change; -1 not to wait.</param>
    Task<ConcurrentRunList> ListRunsAsync(int known, CancellationToken cancellation);

    /// <summary>Does what the site owes between runs, such as reading its settings again.</summary>
    /// <param name="list">The answer to the last request for the list; null if there was none.</param>
    Task RefreshAsync(ConcurrentRunList? list, CancellationToken cancellation);

    /// <summary>Sends as much of the report as the site allows, if it has news. It never faults.</summary>
    Task ReportMachineAsync(MachineReport report, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Creates the guard and the steps for one address. It must not block.</summary>
    RunServices Follow(IRunHost host);

    /// <summary>Completes the site's own results, before a node exits with its run.</summary>
    Task FinishAsync(CancellationToken cancellation);
}

/// <param name="Steps">The first step that handles an announcement performs it.</param>
/// <param name="Serve">Performs <see cref="PartEffect.Serve"/>.</param>
internal sealed record RunServices(IRunGuard Guard, IReadOnlyList<ISiteStep> Steps, Func<Task> Serve);
