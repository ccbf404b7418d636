using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class RunSettings
{
    private static readonly SettingType<TimeSpan?> WaitLimit = Duration(TimeSpan.FromSeconds(1), TimeSpan.FromDays(3650))
        .OrNull(default);

    private static readonly SettingType<string?> BestByName = TextOrNull.Unless(name => name is null || NamedMetric.IsName(name) ? null
        : $"a metric name must be 1 to {NamedMetric.NameBytesMax} bytes long and contain no control characters, for example "
            + "best-by = dice.") with
    {
        Words = $"{string.Join(", ", ModelMeasures.Names)}, a script's metric, or null",
        Text = name => name is null || ModelMeasures.Names.Contains(name) ? name ?? "null" : TextOrNull.Text(name),
    };

    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);

    // The maximum duration. Timers store milliseconds in 32 bits, which is enough for 30 days.
    private static readonly TimeSpan DurationMax = TimeSpan.FromDays(30);

    public static readonly SettingType<TimeSpan> Wait = Duration(Millisecond, DurationMax);

    /// <summary>A duration that may be 0 to disable the wait.</summary>
    public static readonly SettingType<TimeSpan> WaitOrNone = Duration(TimeSpan.Zero, DurationMax);

    private static readonly SettingScope Adaptive = When("run.adaptive-deadline.enabled = true", o => o.Run.AdaptiveDeadline.Enabled);

    private static readonly SettingScope NamedSites = (SettingScope.Of(SettingPlace.Seed | SettingPlace.Start)
        & When("analyses, trees, auto or person-privacy", o => o.CanNameSites)) with
        {
            Advice = use => use.Options.CanNameSites ? null
                : "To train this model at some sites only, start it in a project that lists them, or give init only their files.",
        };

    private static readonly SettingScope Paced = When("run.deadline = auto", o => o.Run.IsAutoPaced);
    private static readonly SettingScope Sized = When("run.task-sizing.enabled = true", o => o.Run.TaskSizing.Enabled);

    private static readonly SettingSection<AdaptiveDeadlineOptions> AdaptiveDeadline = new SettingSection<AdaptiveDeadlineOptions>()
        .Set("enabled", Flag, o => o.Enabled,
            "Whether the deadline adapts. If true, runs outside the simulator depend on the sites' timing and are not "
            + "bit-reproducible.")
            .CountsAlways()
        .Set("percentile", Number(above: 0, max: 1), o => o.Percentile,
            "The percentile of the sites' recent response times on which the deadline is based, as a fraction (0.9 is the 90th "
            + "percentile). Lower values exclude more slow sites.")
            .Internal().CountsAlways().In(Adaptive)
        .Set("factor", Number(1, 1000), o => o.Factor,
            "The factor by which the response time at the chosen percentile is multiplied to give the deadline. Values above 1 "
            + "allow for variation between rounds.")
            .Internal().CountsAlways().In(Adaptive)
        .Set("at-least", Wait, o => o.AtLeast, "The minimum deadline, however fast the sites are.").CountsAlways().In(Adaptive)
        .Set("window", Whole(1, 1_000_000), o => o.Window,
            "The number of recent updates whose response times determine the deadline. With a smaller window, the deadline "
            + "adapts sooner. run.deadline applies until ten updates have been observed.")
            .Internal().CountsAlways().In(Adaptive);

    private static readonly SettingSection<TaskSizingOptions> TaskSizing = new SettingSection<TaskSizingOptions>()
        .Set("enabled", Flag, o => o.Enabled,
            "Whether task sizes adapt to observed training times. If true, runs outside the simulator are not "
            + "bit-reproducible. Each round's record lists the sites that received smaller tasks.")
            .CountsAlways()
        .Set("target", Number(above: 0, max: 1), o => o.Target,
            "The fraction of the deadline that a task should take. The remainder allows for variation between rounds.")
            .CountsAlways().In(Sized)
        .Set("steps-min", Whole(1), o => o.StepsMin,
            "The minimum number of steps per task. If even this many steps take too long, the batch size is reduced.")
            .Internal().CountsAlways().In(Sized);

    private static readonly SettingSection<SuspicionOptions> Suspicion = new SettingSection<SuspicionOptions>()
        .Set("phi-max", Number(0, 1000), o => o.PhiMax,
            "The threshold of the phi accrual failure detector. A threshold of 8 corresponds to one false alarm in 10^8 "
            + "heartbeats. Lower values detect failures sooner, with more false alarms. 0 disables the detector, so that only "
            + "run.silence-max applies. null means 8.", usual: "null")
            .CountsAlways()
        .Set("pause-min", Wait, o => o.PauseMin,
            "How late a heartbeat may always be without the site being considered lost. null means 3 s: with "
            + "clients.heartbeat = 1 s, a silent site is then detected after 4 to 5 s.", usual: "null")
            .Internal().CountsAlways();

    public static RunOptions Defaults { get; } = new()
    {
        RunId = "quickstart", Seed = 1, RoundsMax = 20, CohortSize = 10, Receipts = ReceiptDemand.Accepted,
        AdaptiveTimeouts = AdaptiveTimeouts.All,
    };

    public static SettingSection<RunOptions> Section { get; } = new SettingSection<RunOptions>()
        .With(VersionSettings.Mode, o => o.Versions).In(TheRun)
        .Set("rounds", Whole(0), o => o.IsEvaluation ? 0 : o.RoundsMax, (o, v) => o with { RoundsMax = v },
            "The number of committed rounds after which the run stops. The default for tabular data is 200, unless the run "
            + "uses differential privacy. A finished run can be extended later. With rounds = 0, the run does not train and "
            + "only evaluates the model.from file at every site.")
            .CountsWhen(o => o.IsEvaluation)
            .In(TheRun)
        .Set("cohort", Whole(1, Roster.PopulationMax).Or("all", 10), o => o.SelectsAll ? null : o.CohortSize,
            (o, v) => o with { SelectsAll = v is null, CohortSize = v ?? o.CohortSize },
            "The number of updates per round; the round closes as soon as this many have arrived. The value must not exceed "
            + "the number of sites. all selects every site that is present, newcomers included; run.members-min then applies "
            + "only to the first round. In a region, the default is the number of sites in the region.")
            .CountsAlways().In(RunOrRegion)
        .Set("over-selection", Number(1, 100), o => o.OverSelection,
            "The number of sites selected per required update. For example, 1.3 selects 13 sites for a cohort of 10, so that "
            + "the three slowest do not delay the round; their work is discarded. With a value above 1, runs outside the "
            + "simulator depend on timing and are not bit-reproducible.")
            .CountsAlways().In(RunOrRegion)
        .Set("uploads-min", Whole(1, Roster.PopulationMax), o => o.UploadsMin,
            "The quorum: a round with fewer updates is retried instead of committed. The value must not exceed run.cohort. null "
            + "means 1, but 2 with aggregation.encryption = auto and in a region, and the minimum that a robust aggregation.rule "
            + "needs.", usual: "null")
            .CountsAlways().In(RunOrRegion)
        .Set("deadline", Wait.Or("auto", Defaults.Deadline), o => o.IsAutoPaced ? null : o.Deadline,
            (o, v) => o with { IsAutoPaced = v is null, Deadline = v ?? o.Deadline },
            "How long a round waits for slow sites. After the deadline, the round closes with the updates received, provided "
            + "that there are at least run.uploads-min of them. auto paces rounds and shortens tasks by the sites' measured "
            + "speeds (docs/guides/changing-sites.md); outside the simulator, the model then depends on timing. "
            + "The default is 1 h for Flower and NVFlare clients.")
        .CountsAlways().In(RunOrRegion)
        .Set("deadline-min", Wait, o => o.DeadlineMin, "With deadline = auto, the duration below which no task is shortened.")
        .OmittedIfUsual().In(RunOrRegion & Paced & When(RunOptions.DeadlineMinCondition, o => o.Run.UsesDeadlineMin))
        .Set("deadline-max", Wait, o => o.DeadlineMax,
            "With deadline = auto, the longest that one task can keep the run waiting, whatever its node reports.")
        .OmittedIfUsual().In(RunOrRegion & Paced)
        .Section("adaptive-deadline", AdaptiveDeadline, o => o.AdaptiveDeadline,
            "Derives the deadline from the sites' recent response times, so that a failed site delays a round by seconds "
            + "instead of by the full run.deadline, which remains the upper limit.")
            .In(RunOrRegion)
        .Section("task-sizing", TaskSizing, o => o.TaskSizing,
            "Assigns fewer optimiser steps to a site that would miss the deadline, judging by its training times and network "
            + "speed. If a single step takes too long, the batch size is also reduced. A site that runs out of time sends its "
            + "partial result, so slow sites still contribute.")
            .In(RunOrRegion)
        .Set("late", OneOf<LateUpdatePolicy>(), o => o.Late,
            "How to handle updates that arrive after their round has closed. refuse: the slow site's task is cancelled. carry: "
            + "the update counts in the next round, with less weight. With deadline = auto, it keeps its weight, and carry "
            + "is the default wherever the other settings allow it.")
            .CountsAlways().In(TheRun)
        .Set("staleness-max", Whole(1, 1000), o => o.StalenessMax,
            "With late = carry, the maximum number of rounds by which an update may be late.")
            .CountsAlways().In(TheRun & When("run.late", o => o.Run.Late, LateUpdatePolicy.Carry))
        .Set("receipts", OneOf<ReceiptDemand>(), o => o.Receipts,
            "Whether each update has a receipt, which the site signs and the aggregator countersigns. off: no receipts. "
            + "accepted: receipts are signed and kept, but an update without one still counts. required: an update without a "
            + "receipt is refused. A single-process run creates receipts only with receipts = required; a simulation never "
            + "creates them. With model.kind = trees the default is \"off\", because such runs have many rounds and each would "
            + "leave a file at every site.")
            .CountsNever()
            .In(SettingScope.Of(SettingPlace.Run | SettingPlace.Seed | SettingPlace.Start | SettingPlace.Region))
        .Set("attempts-max", Whole(1, 1000), o => o.AttemptsMax,
            "The number of consecutive failed attempts at one round after which the run fails.")
            .CountsAlways().In(RunOrRegion)
        .Set("retry-delay", Wait, o => o.RetryDelay,
            "The initial delay before a failed round is retried. It doubles with each attempt, up to the deadline. A "
            + "single-process run uses a shorter delay.")
            .CountsAlways().In(OverNetwork)
        .Set("resend-interval", Wait, o => o.ResendInterval,
            "The interval after which an unacknowledged task is sent again.")
            .CountsAlways().In(RunOrRegion)
        .Set("silence-max", WaitOrNone, o => o.SilenceMax,
            "A site that sends nothing for this long is considered lost, and rounds continue without it. 0 disables the "
            + "timeout. null means 15 s. If neither this nor run.suspicion is set, a silent site keeps its task for 30 s "
            + "plus the time that it has worked on it, within the deadline.", usual: "null")
            .CountsAlways().In(OverNetwork)
        .Section("suspicion", Suspicion, o => o.Suspicion,
            "A failure detector that marks a site as lost before silence-max if its heartbeats (clients.heartbeat) are "
            + "unusually late.")
            .In(OverNetwork & When("run.silence-max above 0", o => o.Run.SilenceMax > TimeSpan.Zero))
        .Set("reconvene-max", WaitOrNone, o => o.ReconveneMax,
            "How long to wait after a failover or restart for the previous round's sites to reconnect, so that updates they "
            + "have already computed can be used. 0 starts the round with whichever sites reconnect first.")
            .CountsAlways().In(RunOrRegion & When("run.mode = rounds", o => o.Run.Versions is null))
        .Set("reconnect-grace", WaitOrNone, o => o.ReconnectGrace,
            "How long a disconnected site keeps its place in the round; 0 removes it immediately. null means 0.5 s plus "
            + "three times what the site's node took to connect, at most 15 s, or up to 15 s if the connection was silent before "
            + "it closed.", usual: "null")
            .CountsAlways().In(OverNetwork)
        .Set("members-min", Whole(1, Roster.PopulationMax), o => o.MembersMin,
            "The minimum number of available sites needed to start a round. Raise it to make the first rounds of a cluster "
            + "wait for all sites.")
            .CountsAlways().In(RunOrRegion)
        // The following settings are written only if they are set, so that earlier releases can still read the settings of
        // training runs.
        .Several(
            (section, o) => section.String("wait-max", "") == "auto"
                ? o.WithAutomaticWait() : o with { WaitMax = WaitLimit.Read(section, "wait-max", null) },
            (o, _) => o switch
            {
                { SetupWaitMax: not null } => new() { ["wait-max"] = "auto" },
                { WaitMax: not null } => new() { ["wait-max"] = WaitLimit.Json(o.WaitMax) },
                _ => [],
            },
            () => [new("wait-max",
                "How long a run may wait for sites, approvals or a privacy budget between two committed rounds. It then ends as "
                + "expired, and can be resumed. Training and trees deliver their best model so far as a partial result. auto "
                + "allows one day for an absent site, and 14 days for approvals and for the first round of a new federation. "
                + "\"fedactors init\" writes auto, and \"fedactors start\" uses it unless the run file has this setting. Time "
                + "spent queued or paused does not count. null sets no limit.",
                "duration of 1 s or more, auto, or null", "null", [])])
            .CountsNever().In(SettingScope.Of(SettingPlace.Seed | SettingPlace.Start | SettingPlace.Simulate)
                | (SettingScope.Of(SettingPlace.Run)
                    & SettingScope.When("run.wait-max = auto", use => use.Options.Run.SetupWaitMax is not null)))
        .Several(
            ReadMembersExpected,
            (o, _) => o.MembersExpected is { } sites ? new() { ["members-expected"] = sites } : [],
            () => [new("members-expected",
                "The number of sites that a model's first round waits for. When run.wait-max has passed, the run begins with "
                + "its quorum, and names the missing sites. A run.members-min above 1 replaces this number, and never expires. "
                + "With this setting and run.cohort = all, the sites "
                + "of trees, of model.kind = auto and of a private model may change during the run, unless it lists "
                + "run.sites or has a validation section.", "whole number, 1 or more, or null", "null", [])])
            .CountsNever().In(TheRun)
        .Several(
            (section, o) => section.HasValue("shift-min")
                ? o with { ShiftMin = section.Int("shift-min", 1, min: 1, max: Roster.PopulationMax) } : o,
            (o, _) => o.ShiftMin is { } sites ? new() { ["shift-min"] = sites } : [],
            () => [new("shift-min",
                "The fewest sites that may train as one shift. If enough sites come for the first round or run.uploads-min, but "
                + "not at the same time, the run trains with those that are present. It then does not end before the other "
                + "shifts of its data.centres sites have had their turn. Masks and the sites' policies keep their minimums. "
                + "null needs the sites online together.", "whole number, 1 or more, or null", "null", [])])
            .CountsNever()
            .In(TheRun & When("run.cohort = all", o => o.CanHaveShifts))
        .Several(
            (section, o) => section.Strings("sites") is var sites && sites.Distinct().Count() == sites.Count
                ? o with { Sites = sites } : throw section.Error("sites", "a site is listed twice."),
            (o, _) => o.Sites.Count == 0 ? [] : new() { ["sites"] = Texts.Json(o.Sites) },
            () => [new("sites",
                "The sites that take part in an analysis, trees, auto or a private model, listed by the names of their kits. "
                + "The run waits for all of these sites and accepts no others. Without this list, the run waits for the number "
                + "of sites given by run.members-min. If neither is set, \"fedactors start\" uses all sites known to the seed "
                + "node.", "list of texts, or null", "null", [])])
            .In(NamedSites).Protects()
        .Set("target-accuracy", Number(above: 0, max: 1).OrNull(1), o => o.TargetAccuracy,
            "Stops the run when the test accuracy reaches this value, in (0, 1]; null sets no target.").CountsNever().In(TheRun)
        .Set("target-loss", Number(0).OrNull(0), o => o.TargetLoss,
            "Stops the run when the test loss falls to this value; null sets no target. If the run has no test examples, it "
            + "uses the unweighted median of the losses that the sites report (see training.evaluate-first), so that a "
            + "minority of sites cannot end the run by reporting false losses.")
            .CountsNever().In(TheRun)
        .Set("time-budget", Duration(Millisecond, TimeSpan.FromDays(3650)).OrNull(default), o => o.TimeBudget,
            "Stops the run this long after its first round started; null sets no limit. When the time is up, a round in "
            + "progress is completed, but the run no longer retries failed rounds or waits for sites to become available. The "
            + "clock keeps running across restarts of the aggregator.")
            .CountsNever().In(TheRun)
        .Set("best-by", BestByName, o => o.BestMetric ?? o.BestBy?.Name(), WithBestBy,
            "The test metric that selects the best committed model: loss, accuracy, auc, precision, recall, f1, "
            + "mean-absolute-error, r2, or a metric that a script reports, such as dice or perplexity. The best model becomes "
            + "the run's result and is exported, whichever round produced it. A seed node without test examples uses the "
            + "median of the sites' test results. null keeps the last model.")
            .CountsNever().In(TheRun)
        .Set("best-direction", OneOf<MetricDirection>().OrNull(MetricDirection.Max), o => o.BestDirection,
            "Whether the highest (max) or lowest (min) value of the run.best-by metric is best. Required for a metric that a "
            + "script reports, unless the metric is named \"dice\", \"micro-f1\" or \"perplexity\". Not needed for built-in "
            + "metrics.")
            .CountsNever().In(TheRun)
        .Set("target", Number().OrNull(0), o => o.Target,
            "Stops the run when the run.best-by metric reaches this value or a better one; null sets no target.")
            .CountsNever().In(TheRun)
        .Set("patience", Whole(0), o => o.Patience,
            "Stops the run after this many rounds without an improvement in the run.best-by metric; 0 disables early stopping.")
            .CountsNever().In(TheRun)
        .Set("update-value-max", Number(above: 0, max: 1e12), o => o.UpdateValueMax,
            "The maximum absolute change of any parameter in an update; an update with a larger change is refused. This limit "
            + "also determines the fixed-point precision with which updates are summed: a lower limit gives more precise sums.")
            .CountsAlways().In(RunOrRegion)
        .Set("update-value-grows", Flag, o => o.GrowsValueLimit, (o, value) => o with { GrowsValueLimit = value },
            "Whether run.update-value-max is only the first limit. A round is then repeated with a higher one if most sites need "
            + "it, or if a site exceeds the first limit at most 16 times. The default is true for code that loads its own data, "
            + "unless run.update-value-max is set. It has no effect with client-level privacy or in an asynchronous mode.")
            .CountsNever().OmittedIfUsual().In(TheRun & When("your own code", o => o.Model.IsOfSiteCode))
        .Set("led-by-app", Flag, o => o.IsLedByApp, (o, value) => o with { IsLedByApp = value },
            "Whether each round waits for the Flower app's server, which then runs in fedactors up or fedactors start. With "
            + "--model, init and start set this if the server chooses sites, follows the results or can stop early.")
            .OmittedIfUsual().In(TheRun & Model(ModelKind.Flower))
        .Set("examples-max", Long(1, (1L << 29) - 1), o => o.ExamplesMax,
            "The maximum weight of a site, in examples. A site with more examples is weighted as if it had this many.")
            .CountsAlways().In(TheRun | (Nodes & When("synthetic updates", o => o.DrawsUpdates)))
        .Set("started-by", TextOrNull, o => o.StartedBy,
            "Written to the store by seed nodes: the operator who started the run with \"fedactors start\".")
            .Internal().CountsNever()
            .In(Stored);

    private static RunOptions ReadMembersExpected(ConfigSection section, RunOptions run)
    {
        if (!section.HasValue("members-expected"))
        {
            return run;
        }

        int expected = section.Int("members-expected", 1, min: 1, max: Roster.PopulationMax);
        return run with { MembersExpected = run.MembersMin > 1 ? run.MembersMin : expected };
    }

    private static RunOptions WithBestBy(RunOptions options, string? name) =>
        name is null ? options with { BestBy = null, BestMetric = null }
        : ModelMeasures.Parse(name) is not ModelMeasure.Named and var known ? options with { BestBy = known, BestMetric = null }
        : options with { BestBy = ModelMeasure.Named, BestMetric = name };
}

internal enum RunMode { Rounds, Fedbuff, Fedasync }

/// <summary>The settings of asynchronous training: <c>run.mode</c> and the section of each mode.</summary>
internal static class VersionSettings
{
    /// <summary>The FedBuff defaults: a buffer of 10 updates, and the staleness discount from the FedBuff paper.</summary>
    private static readonly VersionOptions FedbuffDefaults = new();

    /// <summary>
    /// The FedAsync defaults. Every update creates a new model version, so a slow site's update can be many versions old.
    /// </summary>
    private static readonly VersionOptions FedasyncDefaults = new() { BufferSize = 1, Mixes = true, MixingRate = 0.6, StalenessMax = 1000 };

    private static readonly SettingSection<StalenessDiscount> Hinge = new SettingSection<StalenessDiscount>()
        .Set("slope", Number(above: 0, max: 1e6), o => o.HingeSlope,
            "The slope for staleness = hinge. An update that is n versions staler than hinge.delay has the weight 1 / (slope * "
            + "n + 1).")
            .CountsAlways()
        .Set("delay", Whole(0, 1000), o => o.HingeDelay,
            "With staleness = hinge, the number of model versions by which an update may lag and still keep its full weight.")
            .CountsAlways();

    private static readonly SettingSection<StalenessDiscount> Discount = new SettingSection<StalenessDiscount>()
        .Set("staleness", OneOf<StalenessFunction>(), o => o.Function,
            "How the weight of an update is reduced if it was trained on a model that is n versions old. constant: no "
            + "reduction. polynomial: the weight is (1 + n)^-exponent. hinge: full weight up to hinge.delay versions, then "
            + "decreasing.")
            .CountsAlways()
        .Set("exponent", Number(above: 0, max: 100), o => o.Exponent,
            "The exponent for staleness = polynomial. Higher values give stale updates less weight.")
            .CountsAlways().In(Staleness(StalenessFunction.Polynomial))
        .Section("hinge", Hinge, o => o, (_, v) => v).In(Staleness(StalenessFunction.Hinge));

    private static readonly SettingSection<VersionOptions> Any = new SettingSection<VersionOptions>()
        .With(Discount, o => o.Discount)
        .Set("staleness-max", Whole(1, 1000), o => o.StalenessMax,
            "The maximum number of model versions by which an update may lag. Older updates are refused, and the sites that "
            + "sent them restart training. If the limit is too low, slow sites never contribute.")
            .CountsAlways();

    private static readonly SettingSection<VersionOptions> Fedbuff = new SettingSection<VersionOptions>()
        .Set("buffer", Whole(1, 1 << 20), o => o.BufferSize,
            "The number of updates combined into each new model version, at most the number of sites. Larger buffers give "
            + "steadier learning but staler updates. With aggregation.encryption, this is also the number of updates in each "
            + "masked sum.")
            .CountsAlways()
        .With(Any, o => o, (_, v) => v);

    private static readonly SettingSection<VersionOptions> Fedasync = new SettingSection<VersionOptions>()
        .Set("alpha", Number(above: 0, max: 1), o => o.MixingRate,
            "The weight with which a site's model is mixed into the global model, in (0, 1]. Higher values make training "
            + "faster but less stable.")
            .CountsAlways()
        .With(Any, o => o, (_, v) => v);

    /// <summary>
    /// The mode and its settings; null for synchronous rounds. The sections of the other modes are still read and validated.
    /// </summary>
    public static SettingSection<VersionOptions?> Mode { get; } = new SettingSection<VersionOptions?>()
        .Set("mode", OneOf<RunMode>(),
            o => o is null ? RunMode.Rounds : o.Mixes ? RunMode.Fedasync : RunMode.Fedbuff,
            (_, v) => v switch { RunMode.Fedbuff => FedbuffDefaults, RunMode.Fedasync => FedasyncDefaults, _ => null },
            "How training is scheduled. rounds: synchronous rounds, each of which waits for its cohort. fedbuff: asynchronous; "
            + "a new model version is created whenever a buffer of updates is full. fedasync: asynchronous; every update "
            + "creates a version. In the asynchronous modes, run.cohort is the number of sites that train at a time, "
            + "run.rounds is the number of versions, and run.deadline is how long to wait for a buffer to fill; if it then "
            + "holds too few updates, more sites are selected. Outside the simulator, asynchronous runs are not "
            + "bit-reproducible. docs/reference/combinations.md lists the settings that they exclude.")
        .Section("fedbuff", Fedbuff, o => o is { Mixes: false } ? o : FedbuffDefaults, (o, v) => o is { Mixes: false } ? v : o).CountsWhen(o => o is { Mixes: false })
            .In(When("run.mode = fedbuff", o => o.Run.Versions is { Mixes: false }))
        .Section("fedasync", Fedasync, o => o is { Mixes: true } ? o : FedasyncDefaults, (o, v) => o is { Mixes: true } ? v : o).CountsWhen(o => o is { Mixes: true })
            .In(When("run.mode = fedasync", o => o.Run.Versions is { Mixes: true }));

    /// <summary>Returns the stated mode's settings, or null for synchronous rounds.</summary>
    public static VersionOptions? ReadStated(ConfigSection stated) =>
        Mode.Read(new ConfigSection(stated.Value).Section("run"), null);

    private static SettingScope Staleness(StalenessFunction function) => When("staleness", o => o.Run.Versions?.Discount.Function, function);
}
