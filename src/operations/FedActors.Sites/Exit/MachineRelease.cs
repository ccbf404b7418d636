namespace FedActors.Sites.Exit;

/// <summary>
/// Applies the site's policy to the reports on its machine, logs them, and sends those that have news. One report at a time.
/// </summary>
internal sealed class MachineRelease(SiteContext site, SiteExit exit, ILogger log)
{
    // A task that differs less from the one reported is no news, until the report is this old.
    private const double ChangeMin = 1.25, SecondsMin = 0.05;
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(10);

    private (MachineReport Report, int Receiver, long At)? _sent;
    private MachineFacts? _loggedMachine;
    private HashSet<string> _loggedRuns = [];
    private volatile ConcurrentRunList? _list;

    /// <param name="list">The leader's last answer; null if it has not answered.</param>
    public void Follow(ConcurrentRunList? list) => _list = list;

    public async Task SendAsync(MachineReport found, CancellationToken cancellation)
    {
        if (_list?.MachinesVersion is not { } receiver)
        {
            return;
        }

        NodeOptions options = site.Options;
        bool isAllowed = options.Rules.TellsMachine && options.DataSets.All(set => set.Rules.TellsMachine);
        MachineReport report = isAllowed ? found : new MachineReport(found.Software);
        if (!HasNews(report, receiver) || !Record(report))
        {
            return;
        }

        try
        {
            await exit.SendMachineAsync(report, cancellation);
            _sent = (report, receiver, site.Time.GetTimestamp());
        }
        catch (Exception error)
        {
            // The default address reports an outage. The leader's next list starts the next attempt.
            _list = null;
            log.Event(LogLevel.Debug, "machine-unsent", $"the report on this machine was not delivered: {error.Message}");
        }
    }

    private static bool Differs(double now, double before) =>
        Math.Abs(now - before) > SecondsMin && Math.Max(now, before) > ChangeMin * Math.Min(now, before);

    private static bool Differs(TaskTimes now, TaskTimes before) =>
        Differs(now.TrainingSeconds, before.TrainingSeconds) || Differs(now.WaitingSeconds ?? 0, before.WaitingSeconds ?? 0)
        || Differs(now.TransferSeconds + now.ReplySeconds, before.TransferSeconds + before.ReplySeconds);

    private bool HasNews(MachineReport report, int receiver)
    {
        if (_sent is not { } sent || sent.Receiver != receiver || sent.Report.Machine != report.Machine)
        {
            return true;
        }

        bool isOld = site.Time.GetElapsedTime(sent.At) > AgeMax;
        return (report.Runs ?? []).Any(run => sent.Report.Runs?.FirstOrDefault(each => each.Run == run.Run) is not { } before
            || before.Tasks.Count != run.Tasks.Count
            || run.Tasks.Zip(before.Tasks).Any(pair => isOld ? pair.First != pair.Second : Differs(pair.First, pair.Second)));
    }

    /// <summary>Logs the machine once, and the times once for each run. Returns false if the log cannot be written.</summary>
    private bool Record(MachineReport report)
    {
        SiteLogEntry Describe(string summary) => new(site.Time.GetUtcNow(), SiteLogEvent.Release, "presence", summary);
        if (report.Machine is { } machine && machine != _loggedMachine && !exit.Record(Describe(
            $"reported its machine: {report.Software}, {Figures.Count(machine.Cores, "core")}, "
            + $"{Figures.Bytes(machine.MemoryBytes)} of memory, device {machine.Device}")))
        {
            return false;
        }

        _loggedMachine = report.Machine;
        HashSet<string> runs = [.. (report.Runs ?? []).Select(run => run.Run)];
        SiteLogEntry times = Describe("began to report its speed, and how long its tasks train, wait for a core and transfer");
        bool isLogged = runs.Except(_loggedRuns).All(run => exit.Record(times with { Run = run }));
        _loggedRuns = isLogged ? runs : _loggedRuns;
        return isLogged;
    }
}
