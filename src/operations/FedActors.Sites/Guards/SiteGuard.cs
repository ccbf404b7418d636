namespace FedActors.Sites.Guards;

/// <summary>Each run passes <see cref="RunAdmission"/>, and everything that leaves passes <see cref="SiteExit"/>.</summary>
internal sealed class SiteGuard : ISiteGuard, IDisposable
{
    // How long a node that exits with its run goes on training the site's own model. A signal does not wait.
    private static readonly TimeSpan ComparisonMax = TimeSpan.FromSeconds(5);

    private readonly SiteServices _node;
    private readonly Func<RunGuard, RunServices> _register;
    private readonly ProjectWatch _projects;
    private readonly StatementWatch _statement;
    private readonly MachineRelease _machine;

    /// <param name="register">Adds the steps to the guard of an address.</param>
    public SiteGuard(SiteServices node, Func<RunGuard, RunServices> register)
    {
        (_node, _register, _projects, _statement) = (node, register, new ProjectWatch(node), new StatementWatch(node));
        _machine = new MachineRelease(node.Site, node.Exit, node.Log);
        string state = node.Options.State;
        NodeLane.Tidy(node.Log, () => Array.ForEach(NodeLane.ListDirectories(state), run => FileCentreMemory.Adopt(run, state)));
        node.Models.Resume();
    }

    public Task<ConcurrentRunList> ListRunsAsync(int known, CancellationToken cancellation) =>
        _node.Exit.ConcurrentRunsAsync(known, cancellation);

    public async Task RefreshAsync(ConcurrentRunList? list, CancellationToken cancellation)
    {
        _machine.Follow(list);
        if (list is null)
        {
            _node.Settings.Refresh();
            return;
        }

        // A run that has left the list frees its place.
        _node.Decisions.Changed.Raise();
        await _projects.RefreshAsync(list.ProjectsVersion, cancellation);
        _node.Settings.Refresh();
        await _statement.RefreshAsync(cancellation);
    }

    public Task ReportMachineAsync(MachineReport report, CancellationToken cancellation) =>
        _machine.SendAsync(report, cancellation);

    public RunServices Follow(IRunHost host) => _register(new RunGuard(_node, host));

    public async Task FinishAsync(CancellationToken cancellation)
    {
        await _node.Models.FinishAsync().WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _node.Comparisons.Idle.WaitAsync(ComparisonMax, _node.Site.Time, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose() => _node.Decisions.Dispose();
}
