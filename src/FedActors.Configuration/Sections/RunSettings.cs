using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class RunSettings
{
    private static readonly SettingType<string?> BestByName = TextOrNull.Unless(name => name is null || NamedMetric.IsName(name) ? null
        : $"a metric's name has 1 to {NamedMetric.NameBytesMax} bytes and no control characters, for example best-by = dice.") with
    {
        Words = $"{string.Join(", ", ModelMeasures.Names)}, a script's metric, or null",
        Text = name => name is null || ModelMeasures.Names.Contains(name) ? name ?? "null" : TextOrNull.Text(name),
    };

    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);

    // Timers count milliseconds in 32 bits; a month is within them.
    private static readonly TimeSpan DurationMax = TimeSpan.FromDays(30);

    public static readonly SettingType<TimeSpan> Wait = Duration(Millisecond, DurationMax);

    /// <summary>The same, or 0 for none.</summary>
    public static readonly SettingType<TimeSpan> WaitOrNone = Duration(TimeSpan.Zero, DurationMax);

    private static readonly SettingScope Adaptive = When("run.adaptive-deadline.enabled = true", o => o.Run.AdaptiveDeadline.Enabled);

    private static readonly SettingScope Sized = When("run.task-sizing.enabled = true", o => o.Run.TaskSizing.Enabled);

    private static readonly SettingSection<AdaptiveDeadlineOptions> AdaptiveDeadline = new SettingSection<AdaptiveDeadlineOptions>()
        .Set("enabled", Flag, o => o.Enabled, "Real runs then depend on how fast centres were, and no longer repeat bit for bit.").CountsAlways()
        .Set("percentile", Number(above: 0, max: 1), o => o.Percentile,
            "So large a share of recent updates would have been in time; lower gives up on more of the slow ones.").CountsAlways()
            .In(Adaptive)
        .Set("factor", Number(1, 1000), o => o.Factor, "A round waits so many times that long: room for what varies from round to round.").CountsAlways()
            .In(Adaptive)
        .Set("at-least", Wait, o => o.AtLeast, "No deadline is shorter, however fast centres are.").CountsAlways().In(Adaptive)
        .Set("window", Whole(1, 1_000_000), o => o.Window,
            "So many recent updates count; fewer follow a change sooner. Until ten were seen, run.deadline holds.").CountsAlways()
            .In(Adaptive);

    private static readonly SettingSection<TaskSizingOptions> TaskSizing = new SettingSection<TaskSizingOptions>()
        .Set("enabled", Flag, o => o.Enabled,
            "Sizes follow observed times, so that real runs no longer repeat bit for bit; records say who was asked for less.").CountsAlways()
        .Set("target", Number(above: 0, max: 1), o => o.Target,
            "A task is to take this share of the deadline; the rest is for what varies from round to round.").CountsAlways()
            .In(Sized)
        .Set("steps-min", Whole(1), o => o.StepsMin, "Nobody is asked for fewer steps; where these take too long, each gets smaller.").CountsAlways()
            .In(Sized);

    private static readonly SettingSection<SuspicionOptions> Suspicion = new SettingSection<SuspicionOptions>()
        .Set("phi-max", Number(0, 1000), o => o.PhiMax,
            "Suspicion that is too much: 8 errs once in 10^8 greetings; lower finds the dead sooner and errs more; 0 leaves it to silence-max.").CountsAlways()
        .Set("pause-min", Wait, o => o.PauseMin,
            "A pause this long beyond the usual is no ground for suspicion: with a heartbeat of 1 s, a dead centre is found after 4 to 5 s.").CountsAlways();

    public static RunOptions Defaults { get; } = new() { RunId = "quickstart", Seed = 1, RoundsMax = 20, CohortSize = 10, Receipts = ReceiptDemand.Accepted };

    public static SettingSection<RunOptions> Section { get; } = new SettingSection<RunOptions>()
        .With(VersionSettings.Mode, o => o.Versions).In(TheRun)
        .Set("rounds", Whole(0), o => o.IsEvaluation ? 0 : o.RoundsMax, (o, v) => o with { RoundsMax = v },
            "Stop after so many committed rounds; 200 for tables, unless privacy is promised. More rounds of a finished run may be "
            + "asked for later. 0 trains nothing and evaluates the model of model.from at every site.").CountsWhen(o => o.IsEvaluation)
            .In(TheRun)
        .Set("cohort", Whole(1, Roster.PopulationMax), o => o.CohortSize,
            "Updates a round wants; it closes as soon as it has them. At most the number of centres. A region that does not say it asks all of its own.").CountsAlways()
            .In(RunOrRegion)
        .Set("over-selection", Number(1, 100), o => o.OverSelection,
            "Centres asked per wanted update: 1.3 asks 13 for 10, so that three slow ones cost no time but work in vain; who is first then decides, and real runs "
            + "no longer repeat bit for bit.").CountsAlways().In(RunOrRegion)
        .Set("uploads-min", Whole(1, Roster.PopulationMax), o => o.UploadsMin,
            "Quorum: a round with fewer updates is not committed but tried again. At most the cohort. Where it is left out, a robust rule (aggregation.rule) makes "
            + "it as many as it needs, and a region needs two.").CountsAlways().In(RunOrRegion)
        .Set("deadline", Wait, o => o.Deadline, "How long stragglers are waited for; after it a round closes with what it has, if that is the quorum.").CountsAlways()
            .In(RunOrRegion)
        .Section("adaptive-deadline", AdaptiveDeadline, o => o.AdaptiveDeadline,
            "A deadline from how long recent updates took, so that a dead centre costs seconds and not run.deadline, which stays the longest.")
            .In(RunOrRegion)
        .Section("task-sizing", TaskSizing, o => o.TaskSizing,
            "Fewer optimiser steps for centres that would miss the deadline, by their training times and the speed of their links, and smaller batches where one "
            + "step takes too long; whoever is not done when its time is up sends what it has. A slow centre does less rather than nothing.")
            .In(RunOrRegion)
        .Set("late", OneOf<LateUpdatePolicy>(), o => o.Late,
            "Updates after the close of their round: refuse tells the straggler to stop, carry counts them in the next round at less weight.").CountsAlways()
            .In(TheRun)
        .Set("staleness-max", Whole(1, 1000), o => o.StalenessMax, "With late = carry, an update more rounds late than this is refused.").CountsAlways()
            .In(TheRun & When("run.late", o => o.Run.Late, LateUpdatePolicy.Carry))
        .Set("receipts", OneOf<ReceiptDemand>(), o => o.Receipts,
            "Receipts, signed by the sites and countersigned: off, accepted (nodes sign, and what they sign is kept), or required (updates without one are "
            + "refused). Within one process only required has them made; simulations have none.").CountsNever()
            .In(SettingScope.Of(SettingPlace.Run | SettingPlace.Seed | SettingPlace.Start | SettingPlace.Region))
        .Set("attempts-max", Whole(1, 1000), o => o.AttemptsMax, "So many failed attempts at one round in a row end the run as failed.").CountsAlways()
            .In(RunOrRegion)
        .Set("retry-delay", Wait, o => o.RetryDelay,
            "The wait before a failed round is tried again; it doubles up to the deadline. A run within one process does not wait so long.").CountsAlways()
            .In(OverNetwork)
        .Set("resend-interval", Wait, o => o.ResendInterval, "A task that no centre acknowledged is sent again after this.").CountsAlways()
            .In(RunOrRegion)
        .Set("silence-max", WaitOrNone, o => o.SilenceMax,
            "Members not heard for this long are taken for lost, and rounds go on without them; 0 keeps silent members for ever.").CountsAlways()
            .In(OverNetwork)
        .Section("suspicion", Suspicion, o => o.Suspicion,
            "Centres that greet (clients.heartbeat) are taken for lost sooner than that, when their silence is too long for how regularly they greeted.")
            .In(OverNetwork & When("run.silence-max above 0", o => o.Run.SilenceMax > TimeSpan.Zero))
        .Set("reconvene-max", WaitOrNone, o => o.ReconveneMax,
            "After a take-over or a restart the cohort of the last round is waited for so long, so that what it has trained is used; 0 s begins with whoever is "
            + "back first.").CountsAlways().In(RunOrRegion & When("run.mode = rounds", o => o.Run.Versions is null))
        .Set("reconnect-grace", WaitOrNone, o => o.ReconnectGrace,
            "A centre whose session breaks keeps its place in the round if it is back within this; 0 gives the place up at once.").CountsAlways()
            .In(OverNetwork)
        .Set("members-min", Whole(1, Roster.PopulationMax), o => o.MembersMin,
            "No round starts with fewer free members. Raise it to make the first rounds of a real cluster wait for all centres.").CountsAlways()
            .In(RunOrRegion)
        // Written only if it is set, so that earlier releases can read the settings of training runs.
        .Several(
            (section, o) => section.Strings("sites") is var sites && sites.Distinct().Count() == sites.Count
                ? o with { Sites = sites } : throw section.Error("sites", "a site is named twice."),
            (o, _) => o.Sites.Count == 0 ? [] : new() { ["sites"] = Texts.Json(o.Sites) },
            () => [new("sites",
                "The sites of a run of analyses, by the names of their kits. The run waits for all of them and takes no others. "
                + "Without it, members-min says how many to wait for; without either, \"fedactors start\" names all sites that "
                + "the seed knows.", "list of texts, or null", "null", [])])
            .In(SettingScope.Of(SettingPlace.Seed | SettingPlace.Start) & When("analyses", o => o.Study is not null))
        .Set("target-accuracy", Number(above: 0, max: 1).OrNull(1), o => o.TargetAccuracy,
            "Stop once the test accuracy reaches this share, in (0, 1]; null never stops for it.").CountsNever().In(TheRun)
        .Set("target-loss", Number(0).OrNull(0), o => o.TargetLoss,
            "Stop once the loss on the test examples falls to this; null never stops for it. Where there are none, the median of what the centres find with "
            + "training.evaluate-first counts, one vote each, so that less than half of them cannot end the run by what they claim.").CountsNever()
            .In(TheRun)
        .Set("time-budget", Duration(Millisecond, TimeSpan.FromDays(3650)).OrNull(default), o => o.TimeBudget,
            "Stop once this much time has passed since the run's first round began: an open round is finished, a failed one is not tried again, and waiting for "
            + "members ends too. Counts on over restarts of the aggregator. null never stops for it.").CountsNever().In(TheRun)
        .Set("best-by", BestByName, o => o.BestMetric ?? o.BestBy?.Name(), WithBestBy,
            "Keep the best committed model by this measure, on the test examples: loss, accuracy, auc, precision, recall, f1, mean-absolute-error, r2, or a metric "
            + "of a script's evaluation, such as dice or perplexity. It is what "
            + "the run leaves and what is exported, however long ago its round was. A seed without test examples takes the median of what the sites find on those "
            + "that they keep. null leaves the last model.").CountsNever().In(TheRun)
        .Set("best-direction", OneOf<MetricDirection>().OrNull(MetricDirection.Max), o => o.BestDirection,
            "Whether the greatest (max) or the smallest (min) value of best-by is best. A script's own metric needs it; "
            + "null is enough for the built-in measures, dice, micro-f1 and perplexity.").CountsNever().In(TheRun)
        .Set("target", Number().OrNull(0), o => o.Target,
            "With best-by, stop once the best model has this value or a better one; null never stops for it.").CountsNever().In(TheRun)
        .Set("patience", Whole(0), o => o.Patience, "With best-by, stop when no better model came for so many rounds; 0 never stops for it.").CountsNever()
            .In(TheRun)
        .Set("update-value-max", Number(above: 0, max: 1e12), o => o.UpdateValueMax,
            "A parameter that changes by more is refused with its whole update. It also sets how finely sums are kept: lower is finer.").CountsAlways()
            .In(RunOrRegion)
        .Set("examples-max", Long(1, (1L << 29) - 1), o => o.ExamplesMax,
            "A centre with more examples counts as if it had this many: it bounds what one centre can weigh.").CountsAlways()
            .In(TheRun | (Nodes & When("drawn updates", o => o.DrawsUpdates)))
        .Set("started-by", TextOrNull, o => o.StartedBy,
            "Written by seeds into the store: the operator who started the run with \"fedactors start\".").CountsNever()
            .In(Stored)
        .Then((section, o) => o.UploadsMin <= o.CohortSize
            ? o
            : throw section.Error("uploads-min",
                $"found {o.UploadsMin}, more than the cohort of {o.CohortSize}, so that no round could be committed; wanted is 1 to {o.CohortSize}."));

    private static RunOptions WithBestBy(RunOptions options, string? name) =>
        name is null ? options with { BestBy = null, BestMetric = null }
        : ModelMeasures.Parse(name) is not ModelMeasure.Named and var known ? options with { BestBy = known, BestMetric = null }
        : options with { BestBy = ModelMeasure.Named, BestMetric = name };
}

internal enum RunMode { Rounds, Fedbuff, Fedasync }

/// <summary>What takes the place of rounds: <c>run.mode</c> and the sections of its modes.</summary>
internal static class VersionSettings
{
    /// <summary>FedBuff unless told otherwise: K = 10 and the discount of the paper.</summary>
    private static readonly VersionOptions FedbuffDefaults = new();

    /// <summary>FedAsync unless told otherwise: every model makes a version, so that a slow centre's is many versions old.</summary>
    private static readonly VersionOptions FedasyncDefaults = new() { BufferSize = 1, Mixes = true, MixingRate = 0.6, StalenessMax = 1000 };

    private static readonly SettingSection<StalenessDiscount> Hinge = new SettingSection<StalenessDiscount>()
        .Set("slope", Number(above: 0, max: 1e6), o => o.HingeSlope, "With hinge: behind the bend an update counts for 1 / (slope x versions + 1).").CountsAlways()
        .Set("delay", Whole(0, 1000), o => o.HingeDelay, "With hinge: up to so many versions cost nothing.").CountsAlways();

    private static readonly SettingSection<StalenessDiscount> Discount = new SettingSection<StalenessDiscount>()
        .Set("staleness", OneOf<StalenessFunction>(), o => o.Function,
            "What an update loses that started from an older version: constant (nothing), polynomial ((1 + versions)^-exponent) or hinge.").CountsAlways()
        .Set("exponent", Number(above: 0, max: 100), o => o.Exponent, "Greater forgets older work sooner.").CountsAlways()
            .In(Staleness(StalenessFunction.Polynomial))
        .Section("hinge", Hinge, o => o, (_, v) => v).In(Staleness(StalenessFunction.Hinge));

    private static readonly SettingSection<VersionOptions> Any = new SettingSection<VersionOptions>()
        .With(Discount, o => o.Discount)
        .Set("staleness-max", Whole(1, 1000), o => o.StalenessMax,
            "Updates that are older are refused, and their centres begin anew; too low, and slow centres never count.").CountsAlways();

    private static readonly SettingSection<VersionOptions> Fedbuff = new SettingSection<VersionOptions>()
        .Set("buffer", Whole(1, 1 << 20), o => o.BufferSize,
            "So many updates make a version: more learn more steadily and from older versions. At most the number of centres. With aggregation.encryption they are "
            + "also how many hide each other.").CountsAlways()
        .With(Any, o => o, (_, v) => v);

    private static readonly SettingSection<VersionOptions> Fedasync = new SettingSection<VersionOptions>()
        .Set("alpha", Number(above: 0, max: 1), o => o.MixingRate,
            "The share of a centre's model in the next one, in (0, 1]: higher learns faster and swings more.").CountsAlways()
        .With(Any, o => o, (_, v) => v);

    /// <summary>The mode with its settings; null for rounds. The sections of other modes are read and checked all the same.</summary>
    public static SettingSection<VersionOptions?> Mode { get; } = new SettingSection<VersionOptions?>()
        .Set("mode", OneOf<RunMode>(),
            o => o is null ? RunMode.Rounds : o.Mixes ? RunMode.Fedasync : RunMode.Fedbuff,
            (_, v) => v switch { RunMode.Fedbuff => FedbuffDefaults, RunMode.Fedasync => FedasyncDefaults, _ => null },

            "rounds: a cohort is asked and waited for. fedbuff: no rounds; nobody waits for a slow centre, and every so many updates make a new version of the "
            + "model, whichever version each of them started from. fedasync: every single one does. Without rounds, cohort is how many centres train at a time, "
            + "rounds how many versions are made, deadline how long a buffer waits to be filled (after it more centres are asked, if the quorum is missing), and real "
            + "runs do not repeat bit for bit. Both exclude privacy.mechanism, task-sizing, adaptive deadlines, late = carry, and strategies that share more than a "
            + "model; fedasync also excludes aggregation.encryption and robust rules, which need several updates at a time.")
        .Section("fedbuff", Fedbuff, o => o is { Mixes: false } ? o : FedbuffDefaults, (o, v) => o is { Mixes: false } ? v : o).CountsWhen(o => o is { Mixes: false })
            .In(When("run.mode = fedbuff", o => o.Run.Versions is { Mixes: false }))
        .Section("fedasync", Fedasync, o => o is { Mixes: true } ? o : FedasyncDefaults, (o, v) => o is { Mixes: true } ? v : o).CountsWhen(o => o is { Mixes: true })
            .In(When("run.mode = fedasync", o => o.Run.Versions is { Mixes: true }));

    private static SettingScope Staleness(StalenessFunction function) => When("staleness", o => o.Run.Versions?.Discount.Function, function);
}
