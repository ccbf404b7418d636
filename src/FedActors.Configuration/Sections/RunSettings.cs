using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class RunSettings
{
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

    private static readonly SettingScope Sized = When("run.task-sizing.enabled = true", o => o.Run.TaskSizing.Enabled);

    private static readonly SettingSection<AdaptiveDeadlineOptions> AdaptiveDeadline = new SettingSection<AdaptiveDeadlineOptions>()
        .Set("enabled", Flag, o => o.Enabled,
            "Whether the deadline adapts. Real runs then depend on the sites' timing and are no longer bit-reproducible.")
            .CountsAlways()
        .Set("percentile", Number(above: 0, max: 1), o => o.Percentile,
            "The percentile of recent update times from which the deadline is computed, as a fraction. Lower values exclude "
            + "more slow sites.")
            .CountsAlways().In(Adaptive)
        .Set("factor", Number(1, 1000), o => o.Factor,
            "The deadline as a multiple of the update time at the chosen percentile. The margin allows for variation between "
            + "rounds.")
            .CountsAlways().In(Adaptive)
        .Set("at-least", Wait, o => o.AtLeast, "The minimum deadline, however fast the sites are.").CountsAlways().In(Adaptive)
        .Set("window", Whole(1, 1_000_000), o => o.Window,
            "The number of recent updates to consider. Smaller windows adapt sooner. run.deadline applies until ten updates "
            + "have been observed.")
            .CountsAlways().In(Adaptive);

    private static readonly SettingSection<TaskSizingOptions> TaskSizing = new SettingSection<TaskSizingOptions>()
        .Set("enabled", Flag, o => o.Enabled,
            "Whether task sizes adapt to observed training times. Real runs are then no longer bit-reproducible. Round records "
            + "list the sites that received smaller tasks.")
            .CountsAlways()
        .Set("target", Number(above: 0, max: 1), o => o.Target,
            "The fraction of the deadline that a task should take. The remainder allows for variation between rounds.")
            .CountsAlways().In(Sized)
        .Set("steps-min", Whole(1), o => o.StepsMin,
            "The minimum number of steps per task. If even this many steps take too long, the batch size is reduced.")
            .CountsAlways().In(Sized);

    private static readonly SettingSection<SuspicionOptions> Suspicion = new SettingSection<SuspicionOptions>()
        .Set("phi-max", Number(0, 1000), o => o.PhiMax,
            "The threshold of the phi accrual failure detector. 8 gives one false alarm in 10^8 heartbeats. Lower values "
            + "detect failures sooner, with more false alarms. 0 disables the detector, so that only silence-max applies.")
            .CountsAlways()
        .Set("pause-min", Wait, o => o.PauseMin,
            "The extra delay between heartbeats that is always tolerated. With a heartbeat of 1 s, a failed site is detected "
            + "after 4 to 5 s.")
            .CountsAlways();

    public static RunOptions Defaults { get; } = new() { RunId = "quickstart", Seed = 1, RoundsMax = 20, CohortSize = 10, Receipts = ReceiptDemand.Accepted };

    public static SettingSection<RunOptions> Section { get; } = new SettingSection<RunOptions>()
        .With(VersionSettings.Mode, o => o.Versions).In(TheRun)
        .Set("rounds", Whole(0), o => o.IsEvaluation ? 0 : o.RoundsMax, (o, v) => o with { RoundsMax = v },
            "The number of committed rounds after which the run stops. The default for tables is 200, unless the run uses "
            + "differential privacy. A finished run can be extended later. 0 skips training and evaluates the model in "
            + "model.from at every site.")
            .CountsWhen(o => o.IsEvaluation)
            .In(TheRun)
        .Set("cohort", Whole(1, Roster.PopulationMax), o => o.CohortSize,
            "The number of updates per round; the round closes as soon as it has them. It must not exceed the number of sites. "
            + "In a region, the default is all of the region's sites.")
            .CountsAlways().In(RunOrRegion)
        .Set("over-selection", Number(1, 100), o => o.OverSelection,
            "The number of sites selected per required update. For example, 1.3 selects 13 sites for a cohort of 10, so that "
            + "the three slowest do not delay the round; their work is discarded. Real runs then depend on timing and are no "
            + "longer bit-reproducible.")
            .CountsAlways().In(RunOrRegion)
        .Set("uploads-min", Whole(1, Roster.PopulationMax), o => o.UploadsMin,
            "The quorum: a round with fewer updates is retried instead of committed. It must not exceed the cohort. If "
            + "omitted, it is raised to the minimum that a robust rule (aggregation.rule) needs, and to two in a region.")
            .CountsAlways().In(RunOrRegion)
        .Set("deadline", Wait, o => o.Deadline,
            "How long a round waits for slow sites. After the deadline, it closes with the updates received, provided that "
            + "they reach the quorum.")
            .CountsAlways().In(RunOrRegion)
        .Section("adaptive-deadline", AdaptiveDeadline, o => o.AdaptiveDeadline,
            "Derives the deadline from recent update times, so that a failed site delays a round by seconds instead of by "
            + "run.deadline. run.deadline remains the upper limit.")
            .In(RunOrRegion)
        .Section("task-sizing", TaskSizing, o => o.TaskSizing,
            "Gives fewer optimiser steps to sites that would miss the deadline, based on their training times and network "
            + "speed, and smaller batches if a single step takes too long. A site that runs out of time sends its partial "
            + "result, so slow sites still contribute.")
            .In(RunOrRegion)
        .Set("late", OneOf<LateUpdatePolicy>(), o => o.Late,
            "How to handle updates that arrive after their round has closed. refuse: the slow site's task is cancelled. carry: "
            + "the update counts in the next round, with less weight.")
            .CountsAlways().In(TheRun)
        .Set("staleness-max", Whole(1, 1000), o => o.StalenessMax,
            "With late = carry, the maximum number of rounds by which an update may be late.")
            .CountsAlways().In(TheRun & When("run.late", o => o.Run.Late, LateUpdatePolicy.Carry))
        .Set("receipts", OneOf<ReceiptDemand>(), o => o.Receipts,
            "Whether updates have receipts, which the site signs and the aggregator countersigns. off: no receipts. accepted: "
            + "nodes sign receipts, and these are kept. required: as for accepted, but updates without a receipt are refused. "
            + "A single-process run creates receipts only with required; a simulation never does. The default for model.kind = "
            + "trees is off, because each of its many rounds would leave a file at every site.")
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
            + "timeout.")
            .CountsAlways().In(OverNetwork)
        .Section("suspicion", Suspicion, o => o.Suspicion,
            "A failure detector that marks a site as lost before silence-max if its heartbeats (clients.heartbeat) are "
            + "unusually late.")
            .In(OverNetwork & When("run.silence-max above 0", o => o.Run.SilenceMax > TimeSpan.Zero))
        .Set("reconvene-max", WaitOrNone, o => o.ReconveneMax,
            "How long to wait for the previous round's cohort after a failover or restart, so that its finished updates can be "
            + "used. 0 s starts with the sites that reconnect first.")
            .CountsAlways().In(RunOrRegion & When("run.mode = rounds", o => o.Run.Versions is null))
        .Set("reconnect-grace", WaitOrNone, o => o.ReconnectGrace,
            "How long a disconnected site keeps its place in the round; 0 removes it immediately.").CountsAlways()
            .In(OverNetwork)
        .Set("members-min", Whole(1, Roster.PopulationMax), o => o.MembersMin,
            "The minimum number of available sites needed to start a round. Raise it to make the first rounds of a cluster "
            + "wait for all sites.")
            .CountsAlways().In(RunOrRegion)
        // The following settings are written only if they are set, so that earlier releases can still read the settings of
        // training runs.
        .Several(
            (section, o) => section.Strings("sites") is var sites && sites.Distinct().Count() == sites.Count
                ? o with { Sites = sites } : throw section.Error("sites", "a site is listed twice."),
            (o, _) => o.Sites.Count == 0 ? [] : new() { ["sites"] = Texts.Json(o.Sites) },
            () => [new("sites",
                "The sites that take part in an analysis or tree run, by kit name. The run waits for all of them and accepts "
                + "no others. If this is not set, the run waits for members-min sites. If neither is set, \"fedactors start\" "
                + "uses all sites known to the seed node.", "list of texts, or null", "null", [])])
            .In(SettingScope.Of(SettingPlace.Seed | SettingPlace.Start) & When("analyses or model.kind = trees",
                o => o.Study is not null))
        .Set("target-accuracy", Number(above: 0, max: 1).OrNull(1), o => o.TargetAccuracy,
            "Stops the run when the test accuracy reaches this value, in (0, 1]; null sets no target.").CountsNever().In(TheRun)
        .Set("target-loss", Number(0).OrNull(0), o => o.TargetLoss,
            "Stops the run when the test loss falls to this value; null sets no target. Without test examples, the run uses "
            + "the unweighted median of the losses that sites report with training.evaluate-first, so a minority of sites "
            + "cannot end the run with false reports.")
            .CountsNever().In(TheRun)
        .Set("time-budget", Duration(Millisecond, TimeSpan.FromDays(3650)).OrNull(default), o => o.TimeBudget,
            "Stops the run this long after its first round started; null sets no limit. An open round is finished, but a "
            + "failed round is not retried, and the run stops waiting for sites. The clock keeps running across restarts of "
            + "the aggregator.")
            .CountsNever().In(TheRun)
        .Set("best-by", BestByName, o => o.BestMetric ?? o.BestBy?.Name(), WithBestBy,
            "The test metric that selects the best committed model: loss, accuracy, auc, precision, recall, f1, "
            + "mean-absolute-error, r2, or a metric that a script reports, such as dice or perplexity. The best model becomes "
            + "the run's result and is exported, whichever round produced it. A seed node without test examples uses the "
            + "median of the sites' test results. null keeps the last model.")
            .CountsNever().In(TheRun)
        .Set("best-direction", OneOf<MetricDirection>().OrNull(MetricDirection.Max), o => o.BestDirection,
            "Whether the highest (max) or lowest (min) value of best-by is best. Required for a script's own metric, but not "
            + "for the built-in metrics, dice, micro-f1 or perplexity.")
            .CountsNever().In(TheRun)
        .Set("target", Number().OrNull(0), o => o.Target,
            "With best-by, stops the run when the best model reaches this value or a better one; null sets no target.")
            .CountsNever().In(TheRun)
        .Set("patience", Whole(0), o => o.Patience,
            "With best-by, stops the run after this many rounds without improvement; 0 disables early stopping.")
            .CountsNever().In(TheRun)
        .Set("update-value-max", Number(above: 0, max: 1e12), o => o.UpdateValueMax,
            "The maximum absolute change of any parameter in an update. An update that exceeds it is refused. It also "
            + "determines the fixed-point precision of sums: lower values are more precise.")
            .CountsAlways().In(RunOrRegion)
        .Set("examples-max", Long(1, (1L << 29) - 1), o => o.ExamplesMax,
            "The maximum weight of a site, in examples. A site with more examples is weighted as if it had this many.")
            .CountsAlways().In(TheRun | (Nodes & When("synthetic updates", o => o.DrawsUpdates)))
        .Set("started-by", TextOrNull, o => o.StartedBy,
            "Written to the store by seed nodes: the operator who started the run with \"fedactors start\".").CountsNever()
            .In(Stored)
        .Then((section, o) => o.UploadsMin <= o.CohortSize
            ? o
            : throw section.Error("uploads-min",
                $"found {o.UploadsMin}, more than the cohort of {o.CohortSize}, so no round could be committed; expected 1 to "
                + $"{o.CohortSize}."));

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
            "The slope of the hinge discount. An update's weight is 1 / (slope x versions + 1), where versions is the amount "
            + "by which its staleness exceeds the delay setting.")
            .CountsAlways()
        .Set("delay", Whole(0, 1000), o => o.HingeDelay,
            "With hinge, the staleness in versions up to which an update keeps its full weight.")
            .CountsAlways();

    private static readonly SettingSection<StalenessDiscount> Discount = new SettingSection<StalenessDiscount>()
        .Set("staleness", OneOf<StalenessFunction>(), o => o.Function,
            "How an update is discounted if it started from an older version: constant (no discount), polynomial ((1 + "
            + "versions)^-exponent) or hinge.")
            .CountsAlways()
        .Set("exponent", Number(above: 0, max: 100), o => o.Exponent,
            "The exponent of the polynomial discount. Higher values give stale updates less weight.")
            .CountsAlways().In(Staleness(StalenessFunction.Polynomial))
        .Section("hinge", Hinge, o => o, (_, v) => v).In(Staleness(StalenessFunction.Hinge));

    private static readonly SettingSection<VersionOptions> Any = new SettingSection<VersionOptions>()
        .With(Discount, o => o.Discount)
        .Set("staleness-max", Whole(1, 1000), o => o.StalenessMax,
            "The maximum staleness in versions. Older updates are refused, and the sites that sent them restart training. If "
            + "the limit is too low, slow sites never contribute.")
            .CountsAlways();

    private static readonly SettingSection<VersionOptions> Fedbuff = new SettingSection<VersionOptions>()
        .Set("buffer", Whole(1, 1 << 20), o => o.BufferSize,
            "The number of updates per version, at most the number of sites. Larger buffers give steadier learning but staler "
            + "updates. With aggregation.encryption, it is also the number of updates in each masked sum.")
            .CountsAlways()
        .With(Any, o => o, (_, v) => v);

    private static readonly SettingSection<VersionOptions> Fedasync = new SettingSection<VersionOptions>()
        .Set("alpha", Number(above: 0, max: 1), o => o.MixingRate,
            "The weight of a site's model in the next version, in (0, 1]. Higher values learn faster but oscillate more.")
            .CountsAlways()
        .With(Any, o => o, (_, v) => v);

    /// <summary>
    /// The mode and its settings; null for synchronous rounds. The sections of the other modes are still read and validated.
    /// </summary>
    public static SettingSection<VersionOptions?> Mode { get; } = new SettingSection<VersionOptions?>()
        .Set("mode", OneOf<RunMode>(),
            o => o is null ? RunMode.Rounds : o.Mixes ? RunMode.Fedasync : RunMode.Fedbuff,
            (_, v) => v switch { RunMode.Fedbuff => FedbuffDefaults, RunMode.Fedasync => FedasyncDefaults, _ => null },
            "rounds: synchronous rounds, each of which waits for its cohort. fedbuff: asynchronous; each full buffer of "
            + "updates creates a new model version, whichever versions the updates started from. fedasync: asynchronous; every "
            + "update creates a version. In the asynchronous modes, cohort is the number of sites that train at a time, rounds "
            + "is the number of versions, and deadline is how long a buffer waits to fill (more sites are then selected if the "
            + "quorum is missing). Real asynchronous runs are not bit-reproducible. Neither mode supports privacy.mechanism, "
            + "task-sizing, adaptive deadlines, late = carry, or strategies that send more than a model. fedasync also does "
            + "not support aggregation.encryption or robust rules, which need several updates at a time.")
        .Section("fedbuff", Fedbuff, o => o is { Mixes: false } ? o : FedbuffDefaults, (o, v) => o is { Mixes: false } ? v : o).CountsWhen(o => o is { Mixes: false })
            .In(When("run.mode = fedbuff", o => o.Run.Versions is { Mixes: false }))
        .Section("fedasync", Fedasync, o => o is { Mixes: true } ? o : FedasyncDefaults, (o, v) => o is { Mixes: true } ? v : o).CountsWhen(o => o is { Mixes: true })
            .In(When("run.mode = fedasync", o => o.Run.Versions is { Mixes: true }));

    private static SettingScope Staleness(StalenessFunction function) => When("staleness", o => o.Run.Versions?.Discount.Function, function);
}
