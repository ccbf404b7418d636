using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Simulation.Scenarios;

/// <summary>The settings of the simulated world around a run.</summary>
internal static class ScenarioSettings
{
    private const int SeedsMax = 9, RegionsMax = 1000;

    private static readonly TimeSpan DurationMax = TimeSpan.FromDays(3650);

    private static readonly SettingType<TimeSpan> Span = Duration(TimeSpan.Zero, DurationMax);

    private static readonly SettingSection<NetworkOptions> Network = new SettingSection<NetworkOptions>()
        .Set("latency", Duration(TimeSpan.Zero, TimeSpan.FromMinutes(10)), o => o.Latency, (o, v) => o with { Latency = v }, "Median one-way delay of a control message.")
        .Set("latency-sigma", Number(0, 5), o => o.LatencySigma, (o, v) => o with { LatencySigma = v }, "Deviation of the delay's logarithm; 0 makes every delay equal.")
        .Set("loss", Number(0, 0.99), o => o.Loss, (o, v) => o with { Loss = v }, "Share of messages that are lost, up to 0.99: each costs a wait until it is sent again.")
        .Set("duplication", Number(0, 0.99), o => o.Duplication, (o, v) => o with { Duplication = v },
            "Share of messages that arrive twice, up to 0.99; nothing may be counted twice for it.")
        .Set("reorder", Number(0, 0.99), o => o.Reorder, (o, v) => o with { Reorder = v },
            "Share of messages that may overtake others, up to 0.99; the rest keep their order between two parties.");

    private static readonly SettingScope DayNight = Written("devices.availability", AvailabilityKind.Always, AvailabilityKind.DayNight);

    private static readonly SettingScope Changing = SettingScope.When(
        "membership.initial or leave-share", use => use.Root.HasValue("membership.initial") || use.Root.HasValue("membership.leave-share"));

    private static readonly SettingScope Attacked =
        SettingScope.When("faults.attack.kind", use => use.Root.Choice("faults.attack.kind", AttackKind.None) != AttackKind.None);

    private static SettingScope Drawn(string device, DistributionKind kind) => Written($"devices.{device}.distribution", DistributionKind.Constant, kind);

    private static SettingSection<SpeedOptions> Speed(string device) => new SettingSection<SpeedOptions>()
        .Set("distribution", OneOf<DistributionKind>(), o => o.Distribution, (o, v) => o with { Distribution = v }, "constant gives all centres the median, log-normal spreads them around it, pareto gives a heavy tail of slow ones below it.")
        .Set("median", Number(above: 0, max: 1e15), o => o.Median, (o, v) => o with { Median = v }, "The speed, or the bandwidth, of the middle centre; with pareto the greatest.")
        .Set("sigma", Number(0, 5), o => o.Sigma, (o, v) => o with { Sigma = v },
            "With log-normal: deviation of the logarithm; 0.5 puts two thirds of the centres within a factor of 1.6 of the median.")
            .In(Drawn(device, DistributionKind.LogNormal))
        .Set("tail-exponent", Number(0.1, 100), o => o.TailExponent, (o, v) => o with { TailExponent = v },
            "With pareto: the tail's exponent; at 1.5 one centre in thirty is ten times slower than the fastest, and smaller makes it more.")
            .In(Drawn(device, DistributionKind.Pareto))
        .Set("slow-share", Number(0, 1), o => o.SlowShare, (o, v) => o with { SlowShare = v },
            "This share of the centres is slower still, in [0, 1]: stragglers for deadline and over-selection to deal with.")
        .Set("slow-factor", Number(1, 1e6), o => o.SlowFactor, (o, v) => o with { SlowFactor = v }, "They are slower by this factor.")
            .In(SettingScope.When($"devices.{device}.slow-share above 0", use => use.Root.Double($"devices.{device}.slow-share", 0) > 0));

    private static readonly SettingSection<DeviceOptions> Devices = new SettingSection<DeviceOptions>()
        .Section("compute", Speed("compute"), o => o.Compute, (o, v) => o with { Compute = v },
            "Training speed in examples a second: a task takes overhead + examples x epochs / speed of virtual time, whatever the real time is.")
        .Set("overhead", Span, o => o.Overhead, (o, v) => o with { Overhead = v }, "Time a task takes before its first example, whatever its size: it bounds how short a round can be.")
        .Set("duration-sigma", Number(0, 5), o => o.DurationSigma, (o, v) => o with { DurationSigma = v },
            "Deviation of the logarithm of a task's time from one time to the next; 0 lets a centre need the same time always.")
        .Section("upload", Speed("upload"), o => o.Upload, (o, v) => o with { Upload = v }, "Upload bandwidth in bytes a second; an update of d parameters is 4 d bytes, or fewer (compression).")
        .Section("download", Speed("download"), o => o.Download, (o, v) => o with { Download = v }, "Download bandwidth in bytes a second; a model of d parameters is 4 d bytes.")
        .Set("availability", OneOf<AvailabilityKind>(), o => o.Availability, (o, v) => o with { Availability = v },
            "always; day-night lets each centre sleep for a part of each period at a phase of its own; trace follows a file.")
        .Set("period", Duration(TimeSpan.FromSeconds(1), DurationMax), o => o.Period, (o, v) => o with { Period = v },
            "With day-night: the length of a day; a short one makes centres come and go within a run.").In(DayNight)
        .Set("awake-share", Number(above: 0, max: 1), o => o.AwakeShare, (o, v) => o with { AwakeShare = v },
            "With day-night: the share of the day that a centre is reachable, in (0, 1]; 1 never sleeps.").In(DayNight)
        .Set("trace-file", Text, o => o.TraceFile, (o, v) => o with { TraceFile = v },
            "With trace: a CSV file with the header seconds,centre,state, relative to the scenario; centres go up and down at its moments.");

    private static readonly SettingSection<ClusterOptions> Cluster = new SettingSection<ClusterOptions>()
        .Set("seeds", Whole(1, SeedsMax), o => o.Seeds, (o, v) => o with { Seeds = v },
            "How many, up to 9. With one, a crash of the aggregator lasts as long as its script says; with more, another seed takes over.")
        .Set("store-latency", Duration(TimeSpan.Zero, TimeSpan.FromMilliseconds(100)), o => o.Store.Latency, (o, v) => o with { Store = o.Store with { Latency = v } },
            "Median one-way delay between a seed and the store.")
        .Set("regions", Whole(0, RegionsMax), o => o.Regions, (o, v) => o with { Regions = v },
            "How many regions stand between the centres and the run, each with seeds and a store of its own and an equal part of centres and cohort; 0 for none. "
            + "The seeds of the run get one sum from each region, and the model is the same bit for bit as long as the same centres are in it.");

    private static readonly SettingSection<MembershipOptions> Members = new SettingSection<MembershipOptions>()
        .Set("initial", Whole(1), o => o.Initial, (o, v) => o with { Initial = v },
            "Centres that are there at the start, the rest joins later; null takes all of data.centres. The first round waits for a whole cohort of them, unless "
            + "run.members-min says otherwise.", usual: "null")
        .Set("joins-from", Span, o => o.JoinsFrom, (o, v) => o with { JoinsFrom = v }, "When the first late joiner arrives.")
            .In(Changing)
        .Set("joins-until", Span, o => o.JoinsUntil, (o, v) => o with { JoinsUntil = v },
            "When the last one has; joiners are spread evenly in between, so that the same moment as joins-from brings all at once.")
            .In(Changing)
        .Set("leave-share", Number(0, 1), o => o.LeaveShare, (o, v) => o with { LeaveShare = v }, "The share of all centres that leave for good, each at a random moment of the same span.")
        .Then((section, o) => o.JoinsUntil >= o.JoinsFrom
            ? o
            : throw section.Error("joins-until", $"found {o.JoinsUntil.TotalSeconds} s, before joins-from = {o.JoinsFrom.TotalSeconds} s; it must not be earlier."));

    private static readonly SettingSection<ClusterOptions> Membership = new SettingSection<ClusterOptions>()
        .Set("on-demand", Flag, o => o.OnDemand, (o, v) => o with { OnDemand = v },
            "Centres exist only while they have a task, and all are members: a million fit into memory. It excludes an initial membership, availability, faults of "
            + "centres and late = carry.")
        .With(Members, o => o.Membership ?? new MembershipOptions { Initial = 1 }, (o, v) => o with { Membership = v });

    private static readonly SettingSection<VanishOptions> Vanish = new SettingSection<VanishOptions>()
        .Set("probability", Number(0, 1), o => o.Probability, (o, v) => o with { Probability = v },
            "The share of tasks during which the centre vanishes; a round closes with the rest, or fails below the quorum.")
        .Set("returns-after", Span, o => o.ReturnsAfter, (o, v) => o with { ReturnsAfter = v }, "How long it stays away before it joins again.")
            .In(SettingScope.When("faults.vanish.probability above 0", use => use.Root.Double("faults.vanish.probability", 0) > 0));

    private static readonly SettingSection<AttackOptions> Attack = new SettingSection<AttackOptions>()
        .Set("kind", OneOf<AttackKind>(), o => o.Kind, (o, v) => o with { Kind = v },
            "none\n"
            + "sign-flip          the opposite of what was trained, strength times as long (10)\n"
            + "gaussian           noise, strength times as long as what was trained (100)\n"
            + "alie               \"a little is enough\": the mean of the honest updates less strength deviations; from the cohort's size unless given\n"
            + "ipm                \"inner-product manipulation\": the mean of the honest updates times -strength (0.1)\n"
            + "label-flip         an update trained on wrong labels\n"
            + "model-replacement  such an update strength times as long; cohort / attackers unless given, so that the mean becomes the attackers' model\n"
            + "copycat            a copy of one honest centre's update\n"
            + "With alie, ipm and copycat attackers know what the honest centres of their round send.")
        .Set("share", Number(0, 1), o => o.Share, (o, v) => o with { Share = v }, "The attackers' share of all centres, which the seed chooses; a cohort of some of them may have more.")
            .In(Attacked)
        .Set("strength", Number(above: 0, max: 1e6).OrNull(1), o => o.Strength, (o, v) => o with { Strength = v }, "How hard they push; null takes what stands in brackets.")
            .In(Attacked);

    private static readonly SettingSection<JournalFaultOptions> Journal = new SettingSection<JournalFaultOptions>()
        .Set("unknown-share", Number(0, 0.99), o => o.UnknownShare, (o, v) => o with { UnknownShare = v },
            "Share of appends whose outcome the aggregator does not learn: it appends again, and steps down if that never helps.")
        .Set("lost-share", Number(0, 1), o => o.LostShare, (o, v) => o with { LostShare = v }, "Share of unacknowledged writes that a crash loses whole: the round is run again.")
        .Set("torn-share", Number(0, 1), o => o.TornShare, (o, v) => o with { TornShare = v },
            "Share of them that a crash leaves torn, to be cut off at the next start; together with lost-share at most 1.")
        .Then((section, o) => o.LostShare + o.TornShare <= 1
            ? o
            : throw section.Error(section.HasValue("torn-share") ? "torn-share" : "lost-share",
                $"lost-share {o.LostShare} and torn-share {o.TornShare} are parts of the same writes; wanted is a sum of at most 1."));

    private static readonly SettingSection<ClusterOptions> Faults = new SettingSection<ClusterOptions>()
        .Section("vanish", Vanish, o => o.Vanish, (o, v) => o with { Vanish = v }, "Asked centres that vanish at a random point of their work: the usual dropout.")
        .Section("attack", Attack, o => o.Attack, (o, v) => o with { Attack = v },
            "Centres that mean harm: they keep to the protocol and lie in their updates, after all clipping. aggregation.rule is the defence.")
        .Section("journal", Journal, o => o.Journal, (o, v) => o with { Journal = v },
            "The journal's misbehaviour within its promise: what it acknowledged is durable, nothing else is certain.")
        .Set("aggregator-restart", Duration(TimeSpan.FromMilliseconds(1), TimeSpan.FromHours(1)), o => o.Leadership.ResignedWait,
            (o, v) => o with { Leadership = o.Leadership with { ResignedWait = v } },
            "How long a seed whose aggregator could not go on leaves the lease to others; doubled each time it happens again.")
        .List("script", ScriptedFault.Settings, new ScriptedFault(), o => o.Script,
            "Faults at their moments, for example { at = 20 s, kind = centre-cut, share = 0.4, duration = 30 s }.\n"
            + "Kinds that strike centres:\n"
            + "  centre-crash      its process dies without a word and is started again after the duration\n"
            + "  centre-leave      it says farewell, so that nobody waits for it, and joins again after the duration\n"
            + "  centre-cut        it hears nothing and is not heard; what it trained arrives late or never\n"
            + "  centre-deaf       it hears nothing, but its own messages arrive\n"
            + "  centre-mute       it hears tasks and trains, but is not heard\n"
            + "  centre-twin       a second process with its identity starts while the first still runs; the younger one counts\n"
            + "  centre-poison     its next update contains NaN, and is refused\n"
            + "  centre-forgery    its next update claims more examples than it announced, and is refused\n"
            + "Kinds that strike one seed, whether it leads or not:\n"
            + "  seed-crash        its process dies and is started again after the duration\n"
            + "  seed-stop         it is stopped and gives the lease up before; it is started again after the duration\n"
            + "  seed-pause        it stands still, and then goes on as if nothing had happened\n"
            + "  seed-cut          it is cut off from centres, store and other seeds\n"
            + "  seed-mute         it hears everything, but nobody hears it\n"
            + "  seed-without-store  it is cut off from the store alone; with a duration of odd milliseconds it only hears no answers\n"
            + "  seed-without-peers  it is cut off from the other seeds alone\n"
            + "  seed-clock-jump   its clock jumps forward by the duration; with a duration of even milliseconds by 400 times as much\n"
            + "  seed-clock-drift  its clock runs at half speed; with a duration of odd milliseconds at double speed\n"
            + "Kinds that strike whoever leads, or the whole:\n"
            + "  aggregator-crash  its process dies; the open round is lost, the next aggregator goes on from the journal\n"
            + "  aggregator-crash-in-commit  process and disk die in the midst of its next commit: the record is written, lost or torn\n"
            + "  aggregator-pause  it stands still and another seed takes over; when it wakes it steps down or is fenced, and commits nothing\n"
            + "  aggregator-cut    it is cut off from every centre: no round reaches its quorum until the end\n"
            + "  aggregator-without-store  it is cut off from the store alone: it steps down in time, and another seed takes over\n"
            + "  false-alarm       the other seeds believe that its process is gone; one takes over, and the old one is fenced\n"
            + "  lease-expired     the lease ends under its holder; whoever claims first leads on\n"
            + "  split             the network falls into two halves with seeds and centres in both, and the store in one\n"
            + "  sessions-cut      every session of every centre breaks at once\n"
            + "  cold-start        all seeds die and are started again after the duration\n"
            + "  storm             messages are lost (60 %), doubled (30 %), reordered (50 %) and ten times slower\n"
            + "  journal-doubt     7 of 10 appends have an outcome that the aggregator does not learn\n"
            + "  store-outage      no seed reaches the store: no round is committed, none is lost\n"
            + "  store-stall       the store answers nobody, and at the end carries out what was asked meanwhile\n"
            + "  store-restart     the store loses what it had not acknowledged, and is away for the duration\n"
            + "  store-full        the store takes nothing new: the round waits, and goes on when there is room again\n"
            + "  store-clock-jump  the store's clock jumps by the duration, and the lease with it\n"
            + "Kinds that strike one run; the others continue:\n"
            + "  run-pause         an operator pauses it, and resumes it after the duration\n"
            + "  run-stop          an operator stops it\n"
            + "  run-failure       its trainer fails at every site from then on, so the run fails when its attempts are used up");

    private static readonly SettingSection<ClusterOptions> Concurrent = new SettingSection<ClusterOptions>()
        .Set("training-slots", Whole(1, ScriptedRun.RunsMax), o => o.TrainingSlots,
            "How many tasks a site trains at once, as node.training-slots; each at the full speed of its device. The others wait in "
            + "a queue that is fair between runs.")
            .In(SettingScope.When("concurrent.runs", use => use.Root.SectionList("concurrent.runs").Count > 0))
        .List("runs", ScriptedRun.Settings, new ScriptedRun(), o => o.ScriptedRuns,
            "The runs, for example { name = quick, at = 30 s, settings { run.rounds = 5 } }; at most 15. Runs with the same "
            + "privacy.population take turns.");

    private static readonly SettingSection<TableAxis> Axis = new SettingSection<TableAxis>()
        .Set("setting", Text, o => o.Setting, (o, v) => o with { Setting = v }, "The setting's path, for example aggregation.rule; empty runs the scenario once, as it is.")
        .Set("values", Texts, o => o.Values, (o, v) => o with { Values = v }, "Its values, for example [mean, median].")
        .Then((section, o) => o.Setting.Length > 0 == o.Values.Count > 0
            ? o
            : throw section.Error(o.Setting.Length == 0 ? "setting" : "values", "found one without the other; wanted is, for example, setting = run.cohort, values = [10, 20]."));

    public static ClusterOptions Defaults { get; } = new()
    {
        Run = new() { RunId = "quickstart", Seed = 1, RoundsMax = 20, CohortSize = 10 }, Leadership = new() { ResignedWait = TimeSpan.FromSeconds(3) },
    };

    public static SettingSection<ScenarioTable> Table { get; } = new SettingSection<ScenarioTable>()
        .Section("rows", Axis, o => o.Rows, (o, v) => o with { Rows = v }, "What differs from row to row.")
        .Section("columns", Axis, o => o.Columns, (o, v) => o with { Columns = v }, "What differs from column to column.")
        .Then((section, o) => o.Rows.Values.Count > 0 == o.Columns.Values.Count > 0
            ? o
            : throw section.Error(o.Rows.Values.Count == 0 ? "rows" : "columns", "a table has rows and columns; found only one of them."));

    /// <summary>The top level of a scenario file, beside the run's own settings.</summary>
    public static SettingSection<ClusterOptions> Section { get; } = new SettingSection<ClusterOptions>()
        .Section("devices", Devices, o => o.Devices, (o, v) => o with { Devices = v },
            "The centres' machines. A speed is drawn once for each centre and stays its own; one task's time varies around it.")
        .Section("cluster", Cluster, o => o, (_, v) => v, "The seeds, which share one store; one of them hosts the aggregator.")
        .Section("network", Network, o => o.Network, (o, v) => o with { Network = v },
            "The network between aggregator and centres. Losses and duplicates strike control messages, which are then sent again or recognised.")
        .Section("membership", Membership, o => o, (_, v) => v, "Who is there from the beginning, who joins and who leaves; at most data.centres in all.")
        .Section("faults", Faults, o => o, (_, v) => v, "What goes wrong.")
        .Section("concurrent", Concurrent, o => o, (_, v) => v,
            "Runs that start beside the scenario's own, as with `fedactors start --now`. They share seeds, sites, network and faults.")
        .Section("table", Table, _ => ScenarioTable.None, (o, _) => o,
            "Run the scenario once for every pair of two settings' values, and print the accuracies of the last models: a table in the place of a run. Data are "
            + "loaded once where neither setting changes them.");

    public static SettingFile Reference { get; } = new(
        "simulation.conf",
        """
        Every setting of the simulator with its default, and what it does: the world around a run, which reference.conf describes. These sections
        count with `fedactors simulate`; `fedactors run` passes over them. A scenario needs only what differs from this.
        """,
        [.. Section.Describe(Defaults).Select(entry => entry.Within(SettingScope.Of(SettingPlace.Simulate)))]);
}
