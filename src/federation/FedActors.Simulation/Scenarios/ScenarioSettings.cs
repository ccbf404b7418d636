using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Simulation.Scenarios;

/// <summary>The settings of the simulated environment in which a run executes.</summary>
internal static class ScenarioSettings
{
    private const int SeedsMax = 9, RegionsMax = 1000;

    private static readonly TimeSpan DurationMax = TimeSpan.FromDays(3650);

    private static readonly SettingType<TimeSpan> Span = Duration(TimeSpan.Zero, DurationMax);

    private static readonly SettingSection<NetworkOptions> Network = new SettingSection<NetworkOptions>()
        .Set("latency", Duration(TimeSpan.Zero, TimeSpan.FromMinutes(10)), o => o.Latency, (o, v) => o with { Latency = v }, "Median one-way delay of a control message.")
        .Set("latency-sigma", Number(0, 5), o => o.LatencySigma, (o, v) => o with { LatencySigma = v },
            "Standard deviation of the delay's logarithm; 0 makes all delays equal.")
        .Set("loss", Number(0, 0.99), o => o.Loss, (o, v) => o with { Loss = v }, "Fraction of messages that are lost, up to "
            + "0.99. Each loss delays the message until it is resent.")
        .Set("duplication", Number(0, 0.99), o => o.Duplication, (o, v) => o with { Duplication = v },
            "Fraction of messages that arrive twice, up to 0.99. A duplicate is never counted twice.")
        .Set("reorder", Number(0, 0.99), o => o.Reorder, (o, v) => o with { Reorder = v },
            "Fraction of messages that may overtake others, up to 0.99. The rest keep their order on each link.")
        .Set("queue", Duration(TimeSpan.Zero, TimeSpan.FromMinutes(10)), o => o.Queue,
            "The depth of each site's queue. During a download or an upload, heartbeats and other messages in that direction "
            + "wait behind the data for up to this long.");

    private static readonly SettingScope DayNight = Written("devices.availability", AvailabilityKind.Always, AvailabilityKind.DayNight);

    private static readonly SettingScope Changing = SettingScope.When(
        "membership.initial or leave-share", use => use.Root.HasValue("membership.initial") || use.Root.HasValue("membership.leave-share"));

    private static readonly SettingScope Attacked =
        SettingScope.When("faults.attack.kind", use => use.Root.Choice("faults.attack.kind", AttackKind.None) != AttackKind.None);

    private static SettingScope Drawn(string device, DistributionKind kind) => Written($"devices.{device}.distribution", DistributionKind.Constant, kind);

    private static SettingSection<SpeedOptions> Speed(string device) => new SettingSection<SpeedOptions>()
        .Set("distribution", OneOf<DistributionKind>(), o => o.Distribution, (o, v) => o with { Distribution = v },
            "How the value varies between sites: \"constant\" gives every site the median; \"log-normal\" spreads the sites "
            + "around the median; \"pareto\" gives a heavy tail of slower sites.")
        .Set("median", Number(above: 0, max: 1e15), o => o.Median, (o, v) => o with { Median = v },
            "The speed or bandwidth of the median site. With distribution = pareto, this is the value for the fastest site "
            + "instead.")
        .Set("sigma", Number(0, 5), o => o.Sigma, (o, v) => o with { Sigma = v },
            "With distribution = log-normal: the standard deviation of the value's logarithm. At 0.5, two thirds of the sites "
            + "are within a factor of 1.6 of the median.")
            .In(Drawn(device, DistributionKind.LogNormal))
        .Set("tail-exponent", Number(0.1, 100), o => o.TailExponent, (o, v) => o with { TailExponent = v },
            "With distribution = pareto: the tail's exponent. At 1.5, one site in thirty is ten times slower than the fastest; "
            + "smaller values give more slow sites.")
            .In(Drawn(device, DistributionKind.Pareto))
        .Set("slow-share", Number(0, 1), o => o.SlowShare, (o, v) => o with { SlowShare = v },
            "The probability that a site is also slowed down by slow-factor. The output says how many sites it hit. To choose "
            + "the slow sites, use the fleet section.")
        .Set("slow-factor", Number(1, 1e6), o => o.SlowFactor, (o, v) => o with { SlowFactor = v },
            "The factor by which the slow sites are slower.")
            .In(SettingScope.When($"devices.{device}.slow-share above 0", use => use.Root.Double($"devices.{device}.slow-share", 0) > 0));

    private static readonly SettingSection<DeviceOptions> Devices = new SettingSection<DeviceOptions>()
        .Section("compute", Speed("compute"), o => o.Compute, (o, v) => o with { Compute = v },
            "Training speed in examples per second. A task's simulated duration is overhead + (examples x epochs) / speed, "
            + "regardless of how long the training really takes.")
        .Set("overhead", Span, o => o.Overhead, (o, v) => o with { Overhead = v }, "The fixed time that a task takes before it "
            + "processes its first example. It is a lower bound on a round's duration.")
        .Set("duration-sigma", Number(0, 5), o => o.DurationSigma, (o, v) => o with { DurationSigma = v },
            "How much a site's task duration varies from task to task, as the standard deviation of its logarithm; 0 makes the "
            + "duration constant.")
        .Section("upload", Speed("upload"), o => o.Upload, (o, v) => o with { Upload = v },
            "Upload bandwidth in bytes per second. An update takes 4 bytes per parameter, or fewer with compression.")
        .Section("download", Speed("download"), o => o.Download, (o, v) => o with { Download = v },
            "Download bandwidth in bytes per second. A model takes 4 bytes per parameter.")
        .Set("availability", OneOf<AvailabilityKind>(), o => o.Availability, (o, v) => o with { Availability = v },
            "When sites are reachable: \"always\" keeps every site available; \"day-night\" makes each site unavailable for "
            + "part of each period, at a random offset; \"trace\" reads the times from trace-file.")
        .Set("period", Duration(TimeSpan.FromSeconds(1), DurationMax), o => o.Period, (o, v) => o with { Period = v },
            "With availability = day-night: the length of a simulated day. A short day makes sites join and leave within a "
            + "run.").In(DayNight)
        .Set("awake-share", Number(above: 0, max: 1), o => o.AwakeShare, (o, v) => o with { AwakeShare = v },
            "With availability = day-night: the fraction of the day during which a site is reachable, in (0, 1]; 1 means "
            + "always.").In(DayNight)
        .Set("trace-file", Text, o => o.TraceFile, (o, v) => o with { TraceFile = v },
            "With availability = trace: the path of a CSV file, relative to the scenario file, with the header "
            + "seconds,site,state. Sites go up and down at the listed times.");

    private static readonly SettingSection<ClusterOptions> Cluster = new SettingSection<ClusterOptions>()
        .Set("seeds", Whole(1, SeedsMax), o => o.Seeds, (o, v) => o with { Seeds = v },
            "The number of seed nodes, up to 9. With one, the run waits until a crashed seed node restarts; with more, another "
            + "seed node takes over.")
        .Set("store-latency", Duration(TimeSpan.Zero, TimeSpan.FromMilliseconds(100)), o => o.Store.Latency, (o, v) => o with { Store = o.Store with { Latency = v } },
            "Median one-way delay between a seed node and the store.")
        .Set("regions", Whole(0, RegionsMax), o => o.Regions, (o, v) => o with { Regions = v },
            "The number of regions (groups of sites whose updates are summed before they reach the run); 0 for none. Each "
            + "region has its own seed nodes and store, and an equal share of the sites and the cohort. If the same sites are "
            + "counted, the model is bit-identical to that of a run without regions.");

    private static readonly SettingSection<MembershipOptions> Members = new SettingSection<MembershipOptions>()
        .Set("initial", Whole(1), o => o.Initial, (o, v) => o with { Initial = v },
            "The number of sites that are present at the start; the rest join later. null means all sites (data.centres). The "
            + "first round waits until run.cohort sites have joined, unless run.members-min is set.", usual: "null")
        .Set("joins-from", Span, o => o.JoinsFrom, (o, v) => o with { JoinsFrom = v }, "The time at which the first late site "
            + "joins.")
            .In(Changing)
        .Set("joins-until", Span, o => o.JoinsUntil, (o, v) => o with { JoinsUntil = v },
            "The time at which the last late site joins. Joins are spread evenly in between; if this equals joins-from, all "
            + "join at once.")
            .In(Changing)
        .Set("leave-share", Number(0, 1), o => o.LeaveShare, (o, v) => o with { LeaveShare = v },
            "The fraction of all sites that leave permanently, each at a random time between joins-from and joins-until.")
        .Then((section, o) => o.JoinsUntil >= o.JoinsFrom
            ? o
            : throw section.Error("joins-until", $"found {o.JoinsUntil.TotalSeconds} s, before joins-from = {o.JoinsFrom.TotalSeconds} s; it must not be earlier."));

    private static readonly SettingSection<ClusterOptions> Membership = new SettingSection<ClusterOptions>()
        .Set("on-demand", Flag, o => o.OnDemand, (o, v) => o with { OnDemand = v },
            "Creates each site only while it has a task, so that a million sites fit in memory; every site whose device is up "
            + "counts as connected. docs/reference/combinations.md lists the settings that this excludes.")
        .With(Members, o => o.Membership ?? new MembershipOptions { Initial = 1 }, (o, v) => o with { Membership = v });

    private static readonly SettingSection<VanishOptions> Vanish = new SettingSection<VanishOptions>()
        .Set("probability", Number(0, 1), o => o.Probability, (o, v) => o with { Probability = v },
            "The probability that a site vanishes during a task. The round then closes without that site, or fails if too few "
            + "updates arrive.")
        .Set("returns-after", Span, o => o.ReturnsAfter, (o, v) => o with { ReturnsAfter = v },
            "How long a vanished site stays away before it rejoins. A simulated site that crashes then never repeats its task, "
            + "so with 0 s the probability is the share of updates that each attempt of training loses. With --live and in a "
            + "comparison of policies, it can return in time.")
            .In(SettingScope.When("faults.vanish.probability above 0", use => use.Root.Double("faults.vanish.probability", 0) > 0));

    private static readonly SettingSection<AttackOptions> Attack = new SettingSection<AttackOptions>()
        .Set("kind", OneOf<AttackKind>(), o => o.Kind, (o, v) => o with { Kind = v },
            "none\n"
            + "sign-flip          the negated update, times strength (10)\n"
            + "gaussian           noise whose norm is strength times the update's (100); in an automatic run, a broken trainer\n"
            + "alie               \"a little is enough\": the honest mean minus strength standard deviations (derived from the cohort size)\n"
            + "ipm                \"inner-product manipulation\": the honest mean times -strength (0.1)\n"
            + "label-flip         an update trained on wrong labels\n"
            + "model-replacement  a label-flip update times strength (cohort / attackers), so that the mean becomes the attackers' model\n"
            + "copycat            a copy of one honest site's update\n"
            + "With alie, ipm and copycat, the attackers know the honest updates of their round.")
        .Set("share", Number(0, 1), o => o.Share, (o, v) => o with { Share = v }, "The fraction of all sites that are "
            + "attackers, chosen by the random seed. A sampled cohort may contain a larger fraction.")
            .In(Attacked)
        .Set("from-round", Whole(1), o => o.FromRound, (o, v) => o with { FromRound = v }, "The first round of the attack.")
            .In(Attacked)
        .Set("strength", Number(above: 0, max: 1e6).OrNull(1), o => o.Strength, (o, v) => o with { Strength = v },
            "The strength of the attack; null uses the default for the attack's kind, shown in parentheses above.")
            .In(Attacked);

    private static readonly SettingSection<JournalFaultOptions> Journal = new SettingSection<JournalFaultOptions>()
        .Set("unknown-share", Number(0, 0.99), o => o.UnknownShare, (o, v) => o with { UnknownShare = v },
            "Fraction of journal writes for which the aggregator never learns whether they succeeded. The aggregator then "
            + "writes the record again.")
        .Set("lost-share", Number(0, 1), o => o.LostShare, (o, v) => o with { LostShare = v },
            "Fraction of unacknowledged writes that a crash loses completely. The round is then run again.")
        .Set("torn-share", Number(0, 1), o => o.TornShare, (o, v) => o with { TornShare = v },
            "Fraction of unacknowledged writes that a crash leaves partly written; they are discarded at the next start. The "
            + "sum of this setting and lost-share must be at most 1.")
        .Then((section, o) => o.LostShare + o.TornShare <= 1
            ? o
            : throw section.Error(section.HasValue("torn-share") ? "torn-share" : "lost-share",
                $"lost-share {o.LostShare} and torn-share {o.TornShare} are fractions of the same writes; their sum must be at "
                + "most 1."));

    private static readonly SettingSection<ClusterOptions> Faults = new SettingSection<ClusterOptions>()
        .Section("vanish", Vanish, o => o.Vanish, (o, v) => o with { Vanish = v }, "Ordinary dropouts: selected sites that "
            + "vanish at a random point in their task.")
        .Section("attack", Attack, o => o.Attack, (o, v) => o with { Attack = v },
            "Malicious sites, which follow the protocol but forge their updates after any clipping has been applied. To defend "
            + "against them, set aggregation.rule.")
        .Section("journal", Journal, o => o.Journal, (o, v) => o with { Journal = v },
            "Journal faults. Acknowledged writes are always durable, but any other write may be lost or torn.")
        .Set("aggregator-restart", Duration(TimeSpan.FromMilliseconds(1), TimeSpan.FromHours(1)), o => o.Leadership.ResignedWait,
            (o, v) => o with { Leadership = o.Leadership with { ResignedWait = v } },
            "How long a seed node whose aggregator has failed waits before it claims the lease again. The delay doubles with "
            + "each repeated failure.")
        .List("script", ScriptedFault.Settings, new ScriptedFault(), o => o.Script,
            "Faults at given times, for example { at = 20 s, kind = centre-cut, share = 0.4, duration = 30 s }.\n"
            + "Kinds that affect sites:\n"
            + "  centre-crash      the site's process crashes silently and restarts after the duration\n"
            + "  centre-leave      the site leaves cleanly, so that no round waits for it, and rejoins after the duration\n"
            + "  centre-cut        the site's link is cut in both directions; its update arrives late or never\n"
            + "  centre-deaf       the site receives nothing, but its own messages arrive\n"
            + "  centre-mute       the site receives tasks and trains, but its messages are lost\n"
            + "  centre-twin       a second process with the site's identity starts while the first still runs; the newer one wins\n"
            + "  centre-poison     the site's next update contains NaN, and is refused\n"
            + "  centre-forgery    the site's next update claims more examples than it announced, and is refused\n"
            + "Kinds that affect one seed node, whether or not it is the leader:\n"
            + "  seed-crash        its process crashes and restarts after the duration\n"
            + "  seed-stop         it releases the lease and stops, and restarts after the duration\n"
            + "  seed-pause        it is suspended; on resuming, it gives the sites time to return\n"
            + "  seed-cut          it is cut off from the sites, the store and the other seed nodes\n"
            + "  seed-mute         it receives everything, but its messages are lost\n"
            + "  seed-without-store  it is cut off from the store only; if the duration is an odd number of milliseconds, only answers are lost\n"
            + "  seed-without-peers  it is cut off from the other seed nodes only\n"
            + "  seed-clock-jump   its clock jumps forward by the duration, or 400 times as far if that is an even number of milliseconds\n"
            + "  seed-clock-drift  its clock runs at half speed, or at double speed if the duration is an odd number of milliseconds\n"
            + "Kinds that affect the leader or the whole cluster:\n"
            + "  aggregator-crash  the leader's process crashes; the open round is lost, and the next aggregator resumes from the journal\n"
            + "  aggregator-crash-in-commit  the leader's process and disk fail during its next commit: the record is written, lost or torn\n"
            + "  aggregator-pause  the leader is suspended and another seed node takes over; on resuming, it steps down or is fenced\n"
            + "  aggregator-cut    the leader is cut off from every site, so no round reaches its quorum for the duration\n"
            + "  aggregator-without-store  the leader is cut off from the store only; it steps down in time, and another seed node takes over\n"
            + "  false-alarm       the other seed nodes wrongly detect that the leader is down; one takes over, and the old leader is fenced\n"
            + "  lease-expired     the lease expires while it is held; the first seed node to claim it becomes the leader\n"
            + "  split             the network is partitioned, with seed nodes and sites on both sides and the store on one\n"
            + "  sessions-cut      all sessions of all sites break at once\n"
            + "  cold-start        all seed nodes crash and restart after the duration\n"
            + "  storm             messages are lost (60 %), duplicated (30 %), reordered (50 %) and ten times slower\n"
            + "  journal-doubt     the aggregator does not learn the outcome of 7 in 10 appends\n"
            + "  store-outage      no seed node reaches the store; no round is committed, and none is lost\n"
            + "  store-stall       the store does not answer, and executes the queued requests at the end\n"
            + "  store-restart     the store loses its unacknowledged writes, and is unavailable for the duration\n"
            + "  store-full        the store refuses new writes; the round waits, and resumes when there is space again\n"
            + "  store-clock-jump  the store's clock jumps by the duration, which shifts the lease's expiry\n"
            + "Kinds that affect one run while the others continue:\n"
            + "  run-pause         an operator pauses the run, and resumes it after the duration\n"
            + "  run-stop          an operator stops the run\n"
            + "  run-failure       the run's trainer fails at every site from then on, so the run fails when its attempts are used up\n"
            + "A kind that delays a site's link:\n"
            + "  centre-queue      other traffic fills the queue; messages and new transfers wait until the duration is over");

    private static readonly SettingSection<ClusterOptions> Concurrent = new SettingSection<ClusterOptions>()
        .Set("training-slots", Whole(1, ScriptedRun.RunsMax), o => o.TrainingSlots,
            "The number of tasks that a site trains at once, like node.training-slots. Each task runs at the full speed of the "
            + "device. Further tasks wait in a queue that shares training time fairly between runs.")
            .In(SettingScope.When("concurrent.runs", use => use.Root.SectionList("concurrent.runs").Count > 0))
        .List("runs", ScriptedRun.Settings, new ScriptedRun(), o => o.ScriptedRuns,
            "Up to 15 additional runs, for example { name = quick, at = 30 s, settings { run.rounds = 5 } }. Runs with the "
            + "same privacy.population run one after another.");

    private static readonly SettingSection<TableAxis> Axis = new SettingSection<TableAxis>()
        .Set("setting", Text, o => o.Setting, (o, v) => o with { Setting = v }, "The path of the setting to vary, for example "
            + "aggregation.rule. If the path is empty, the scenario runs once, unchanged.")
        .Set("values", Texts, o => o.Values, (o, v) => o with { Values = v }, "The values to try for that setting, for example "
            + "[mean, median].")
        .Then((section, o) => o.Setting.Length > 0 == o.Values.Count > 0
            ? o
            : throw section.Error(o.Setting.Length == 0 ? "setting" : "values", "only one of 'setting' and 'values' is set; "
                + "both are required, for example setting = run.cohort, values = [10, 20]."));

    public static ClusterOptions Defaults { get; } = new()
    {
        Run = new() { RunId = "quickstart", Seed = 1, RoundsMax = 20, CohortSize = 10 }, Leadership = new() { ResignedWait = TimeSpan.FromSeconds(3) },
    };

    public static SettingSection<ScenarioTable> Table { get; } = new SettingSection<ScenarioTable>()
        .Section("rows", Axis, o => o.Rows, (o, v) => o with { Rows = v }, "The setting that varies from row to row.")
        .Section("columns", Axis, o => o.Columns, (o, v) => o with { Columns = v }, "The setting that varies from column to "
            + "column.")
        .Then((section, o) => o.Rows.Values.Count > 0 == o.Columns.Values.Count > 0
            ? o
            : throw section.Error(o.Rows.Values.Count == 0 ? "rows" : "columns", "a table needs both rows and columns; found "
                + "only one of them."));

    /// <summary>The top-level sections of a scenario file, other than the run's own settings.</summary>
    public static SettingSection<ClusterOptions> Section { get; } = new SettingSection<ClusterOptions>()
        .Section("devices", Devices, o => o.Devices, (o, v) => o with { Devices = v },
            "The sites' machines. Each site's speed is sampled once, and individual task durations vary around it.")
        .Section("fleet", FleetReader.Section, o => o.Fleet,
            "Named sites with their own machines. data.centres defaults to their number.")
        .Section("cluster", Cluster, o => o, (_, v) => v, "The seed nodes, which share one store. One of them hosts the "
            + "aggregator.")
        .Section("network", Network, o => o.Network, (o, v) => o with { Network = v },
            "The network between the aggregator and the sites. Loss and duplication affect control messages, which are then "
            + "resent or deduplicated.")
        .Section("membership", Membership, o => o, (_, v) => v, "The sites that are present at the start, and later joins and "
            + "departures; at most data.centres sites in total.")
        .Section("faults", Faults, o => o, (_, v) => v, "The faults to inject.")
        .Section("concurrent", Concurrent, o => o, (_, v) => v,
            "Runs that start alongside the scenario's main run, as with `fedactors start --now`. They share seed nodes, sites, "
            + "network and faults.")
        .Section("table", Table, _ => ScenarioTable.None, (o, _) => o,
            "Runs the scenario once for every combination of the values of two settings, and prints a table of each run's "
            + "final accuracy. The data is loaded only once if neither setting affects the data.");

    public static SettingFile Reference { get; } = new(
        "simulation.conf",
        """
        Every simulator setting, with its default and a description. These sections describe the environment of a run (see reference.conf for
        the run itself). They apply to `fedactors simulate`; `fedactors run` ignores them. A scenario only needs the settings that differ.
        """,
        [.. Section.Describe(Defaults).Select(entry => entry.Within(SettingScope.Of(SettingPlace.Simulate)))]);
}
