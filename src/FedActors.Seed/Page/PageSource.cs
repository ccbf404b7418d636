namespace FedActors.Seed.Page;

/// <summary>Serves the dashboard and the data of the run that the viewer has selected. Thread-safe.</summary>
internal sealed class PageSource(SeedView view, SiteKit kit, TimeProvider time) : IPageSource
{
    private readonly PageFile _file = PageFile.Load();
    private readonly PageBeat _beat = new();
    private readonly InactiveRuns _inactive = new(view.Catalog, view.State.Time);
    private readonly ConditionalWeakTable<RunProgress, RunPage> _pages = [];

    public ReadOnlyMemory<byte> Html => _file.Html;

    public string Policy => _file.Policy;

    public string NextSettings(PeerIdentity who, string? run) =>
        (run ?? view.CallerOf(who).CurrentRun()) is { } seen ? view.Catalog.NextSettings(seen) : "";

    public RunReport? Report(PeerIdentity who, string run)
    {
        RunReport? report = new RunDownloads(view).Find(run);
        if (report?.Files is { Count: > 0 })
        {
            view.Auditing.Fetch(run, who.Name, "result");
        }

        return report;
    }

    public async Task<byte[]> ReadAsync(PeerIdentity who, PageQuery query, CancellationToken cancellation)
    {
        Caller caller = view.CallerOf(who);
        string? show = who.Role != PeerRole.Researcher || (query.Show is { } asked && caller.Sees(asked)) ? query.Show
            : caller.CurrentRun();
        RunPage page = await PageOfAsync(show, isOperator: who.Role != PeerRole.Node, cancellation);
        return _beat.AddTo(await page.ReadAsync(caller, query, cancellation), time.GetUtcNow());
    }

    /// <summary>
    /// Finds the requested run, or falls back to the queue's current run. Only operators may see inactive runs.
    /// </summary>
    private async Task<RunPage> PageOfAsync(string? name, bool isOperator, CancellationToken cancellation)
    {
        RunPage queue = PageOf(view.State.Current, isInactive: false);
        if (name is not null && view.State.Find(name) is { } active && (active.IsConcurrent || !active.HasEnded))
        {
            return PageOf(active, isInactive: false);
        }

        if (name is null || !isOperator)
        {
            return queue;
        }

        await queue.RefreshAsync(cancellation);
        return _inactive.Find(name) is { } stored ? PageOf(stored, isInactive: true) : queue;
    }

    private RunPage PageOf(RunProgress run, bool isInactive) =>
        _pages.GetValue(run, shown => new RunPage(view, shown, _inactive, kit, time) { IsInactive = isInactive });
}
