namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that a site never runs more tasks at once than it has training slots, and that no run starves. While a run's task is
/// queued, another run's tasks may overtake it only until their total duration reaches the duration of the waiting run's
/// previous task. A slot may stay idle for at most a second.
/// </summary>
internal sealed class SlotChecker : WorldChecker
{
    /// <summary>
    /// The maximum time for which a node reserves a slot for a run. The reserved time counts towards that run's usage.
    /// </summary>
    private static readonly TimeSpan ReservationMax = TimeSpan.FromMilliseconds(1001);

    private readonly Dictionary<SiteProcess, Site> _sites = [];

    public SlotChecker(SimulatedCluster cluster, Action<Violation> report)
        : base(cluster.FirstRun, report) => cluster.TrainingChanged += OnChanged;

    private TimeSpan Now => TimeSpan.FromMicroseconds(Cluster.Loop.Microseconds);

    public override void Finish()
    {
        foreach (SiteProcess process in Cluster.Living)
        {
            RequireSlotsUsed(SiteOf(process));
        }
    }

    private void OnChanged(SiteTraining training)
    {
        Site site = SiteOf(training.Client.Process);
        int run = training.Client.Run.Index;
        RequireSlotsUsed(site);
        site.ChangedAt = Now;
        site.Waiting.RemoveAll(wait => wait.Run == run);
        if (training.Phase == TrainingPhase.Waiting)
        {
            site.Waiting.Add(new Wait(run, Now, new TimeSpan[Cluster.Runs.Count]));
        }
        else if (training.Phase == TrainingPhase.Running)
        {
            OnStarted(site, run);
        }
        else if (site.Running.Remove(run, out TimeSpan began))
        {
            site.LastTask[run] = Now - began;
            foreach (Wait wait in site.Waiting)
            {
                wait.Overtaken[run] += began > wait.Since ? Now - began : TimeSpan.Zero;
            }
        }
    }

    private void OnStarted(Site site, int run)
    {
        site.Running.Add(run, Now);
        Require(
            "slots-not-exceeded", site.Running.Count <= Cluster.Options.TrainingSlots,
            $"{site.Id} is training {site.Running.Count} tasks at once, but it has only {Cluster.Options.TrainingSlots} slots");
        foreach (Wait wait in site.Waiting)
        {
            Require(
                "no-run-starves", wait.Overtaken[run] <= site.LastTask[wait.Run] + ReservationMax,
                $"{site.Id} started another task of run {Cluster.Runs[run].Name}, although that run had already trained for "
                + $"{wait.Overtaken[run].TotalSeconds} s while run {Cluster.Runs[wait.Run].Name} waited");
        }
    }

    private void RequireSlotsUsed(Site site) => Require(
        "no-run-starves",
        site.Waiting.Count == 0 || site.Running.Count >= Cluster.Options.TrainingSlots || Now - site.ChangedAt <= ReservationMax,
        $"{site.Id} left a slot unused for {(Now - site.ChangedAt).TotalSeconds} s "
            + $"while run {Cluster.Runs[site.Waiting[0].Run].Name} waited");

    private Site SiteOf(SiteProcess process) =>
        _sites.TryGetValue(process, out Site? site) ? site : _sites[process] = new Site(process.Client, Cluster.Runs.Count);

    /// <param name="Overtaken">For each run, the total duration of its tasks that started after this task was queued.</param>
    private sealed record Wait(int Run, TimeSpan Since, TimeSpan[] Overtaken);

    private sealed class Site(ClientId id, int runs)
    {
        public ClientId Id => id;

        public List<Wait> Waiting { get; } = [];

        /// <summary>The start time of each running task, by run.</summary>
        public Dictionary<int, TimeSpan> Running { get; } = [];

        public TimeSpan[] LastTask { get; } = new TimeSpan[runs];

        public TimeSpan ChangedAt { get; set; }
    }
}
