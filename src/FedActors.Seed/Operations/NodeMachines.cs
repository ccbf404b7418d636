namespace FedActors.Seed.Operations;

/// <summary>Keeps what each node has last said about its machine. Nodes repeat it to a new seed node. Thread-safe.</summary>
internal sealed class NodeMachines(SeedState state)
{
    private readonly ConcurrentDictionary<ClientId, MachineReport> _reports = new();

    /// <param name="report">A valid report. Its text is bounded here.</param>
    public void Hear(ClientId site, MachineReport report)
    {
        MachineFacts? machine = report.Machine is { } stated ? stated with { Device = MachineReport.Bound(stated.Device) } : null;
        _reports[site] = new MachineReport(MachineReport.Bound(report.Software), machine);
        foreach (RunProgress run in state.Runs.Where(run => !run.HasEnded))
        {
            // A run with secret sampling has no meter, so its times are dropped.
            IReadOnlyList<TaskTimes>? tasks = report.Runs?.FirstOrDefault(each => each.Run == run.RunId)?.Tasks;
            if ((machine is null ? [] : tasks) is { } latest)
            {
                run.Meter?.Hear(site, latest, run.Run);
            }
        }
    }

    /// <summary>Adds each site's node to its row. Only operators may see the result.</summary>
    /// <param name="fleet">What the run has measured; null if there is nothing, or if sampling is secret.</param>
    public MemberRow[] Describe(IEnumerable<MemberRow> sites, FleetEstimate? fleet, IReadOnlyList<SiteShare>? account)
    {
        Dictionary<int, SiteShare> shares = (account ?? []).ToDictionary(share => share.Centre);
        return [.. sites.Select(site => site with { Node = AddMeasurements(DescribeMachine(site), site.Client) })];

        NodeRow AddMeasurements(NodeRow node, int number)
        {
            SiteEstimate? measured = fleet?.Sites.GetValueOrDefault(number);
            return node with
            {
                Task = TaskTimes.FindTypical(measured?.Tasks ?? []), SlowCause = shares.GetValueOrDefault(number)?.SlowCause,
                DownloadBytesPerSecond = measured?.DownloadBytesPerSecond, UploadBytesPerSecond = measured?.UploadBytesPerSecond,
            };
        }
    }

    private NodeRow DescribeMachine(MemberRow site)
    {
        var client = new ClientId(site.Client);
        string? ofSession = site.Software is { } software ? MachineReport.Bound(software) : null;

        // A session of another release is of another process.
        MachineReport? report =
            _reports.GetValueOrDefault(client) is { } last && last.Software == (ofSession ?? last.Software) ? last : null;
        if (report?.Machine is { } machine)
        {
            return new NodeRow(NodeReporting.Sent)
            {
                Release = report.Software, Cores = machine.Cores, MemoryBytes = machine.MemoryBytes, Device = machine.Device,
            };
        }

        // A session without training states no memory, and one core.
        Capabilities? stated = state.Runs.Select(run => run.FindStated(client))
            .FirstOrDefault(each => each is { MemoryBytes: > 0 } && each.Validate() is null);
        return new NodeRow(report is null ? NodeReporting.None : NodeReporting.Withheld)
        {
            Release = report?.Software ?? ofSession, Cores = stated?.Cores, MemoryBytes = stated?.MemoryBytes,
        };
    }
}
