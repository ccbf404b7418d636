using FedActors.Hocon;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Simulation.Faults;

/// <summary>An entry of <c>faults.script</c>: one fault, or the same fault for a fraction of the sites.</summary>
internal sealed record ScriptedFault
{
    private static readonly SettingType<TimeSpan> Span = Duration(TimeSpan.Zero, TimeSpan.FromDays(3650));

    public TimeSpan At { get; init; }

    public FaultKind Kind { get; init; }

    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(10);

    public int Centre { get; init; }

    public string? Site { get; init; }

    /// <summary>The fraction of the sites that are affected; null if the fault affects a single site or no site.</summary>
    public double? Share { get; init; }

    public int Seed { get; init; }

    /// <summary>
    /// The region that the fault applies to; null for none. A seed node or store fault affects that region's seed nodes or
    /// store. A site fault affects the region in its role as a site of the parent run.
    /// </summary>
    public int? Region { get; init; }

    /// <summary>The name of the affected run; null for the scenario's main run.</summary>
    public string? Run { get; init; }

    internal static SettingSection<ScriptedFault> Settings { get; } = new SettingSection<ScriptedFault>()
        .Set("at", Span, o => o.At, (o, v) => o with { At = v }, "The time at which the fault occurs.")
        .Set("kind", OneOf<FaultKind>() with { Read = (section, name, _) => section.RequiredChoice<FaultKind>(name) }, o => o.Kind, (o, v) => o with { Kind = v },
            "The kind of fault, from the list above. This setting is required.", usual: "")
        .Set("duration", Span, o => o.Duration, (o, v) => o with { Duration = v }, "The fault's duration.")
        .Set("centre", Whole(), o => o.Centre, (o, v) => o with { Centre = v }, "For kinds that start with \"centre-\": the "
            + "affected site, counted from 0. To affect several sites, set \"share\" instead.", usual: "")
        .Set("site", TextOrNull, o => o.Site, "The name of the affected site, instead of \"centre\".", usual: "")
        .Set("share", Number(0, 1).OrNull(0), o => o.Share, (o, v) => o with { Share = v },
            "For kinds that start with \"centre-\": the fraction of the sites that are affected, instead of one site. The "
            + "random seed determines which sites.", usual: "")
        .Set("seed", Whole(), o => o.Seed, (o, v) => o with { Seed = v }, "For kinds that start with \"seed-\": the affected "
            + "seed node, counted from 0.")
        .Set("region", Whole().OrNull(0), o => o.Region, (o, v) => o with { Region = v },
            "With cluster.regions: the affected region, counted from 0. The fault affects that region's seed nodes or store "
            + "instead of the parent run's. Kinds that start with \"centre-\" affect the region's link to the parent "
            + "run.", usual: "")
        .Set("run", TextOrNull, o => o.Run, "For kinds that start with \"run-\": the name of the affected run. The default is "
            + "the scenario's main run.", usual: "")
        .Then(RefuseTarget)
        .Then(RefuseRunSettings);

    private static ScriptedFault RefuseRunSettings(ConfigSection entry, ScriptedFault fault)
    {
        (string? setting, string reason) = fault switch
        {
            { Run: not null } when !fault.Kind.StrikesRun() => ("run", "does not apply to a specific run"),
            { Region: not null } when fault.Kind.StrikesRun() => ("region", "affects a whole run"),
            _ when fault.Kind.IsFinal() && entry.HasValue("duration") => ("duration", "ends its run permanently"),
            _ => (null, ""),
        };
        return setting is null ? fault : throw entry.Error(setting, $"a fault of kind {Kebab(fault.Kind)} {reason}; remove this setting.");
    }

    /// <summary>
    /// Validates the fault's target. A site fault must specify a site, a fraction of the sites or a region. Only a seed node
    /// fault may specify a seed node.
    /// </summary>
    private static ScriptedFault RefuseTarget(ConfigSection entry, ScriptedFault fault)
    {
        bool names = entry.HasValue("centre") || fault.Site is not null, shares = entry.HasValue("share"),
        seed = entry.HasValue("seed");
        string kind = Kebab(fault.Kind);
        int targets = (entry.HasValue("centre") ? 1 : 0) + (fault.Site is null ? 0 : 1) + (shares ? 1 : 0)
            + (fault.Region is null ? 0 : 1);
        if (fault.Kind.StrikesCentre() && targets != 1)
        {
            throw entry.Error(
                targets == 0 ? "kind" : shares ? "share" : "region",
                $"a fault of kind {kind} affects either one site (centre = 3), a share of the sites (share = 0.4) or a region "
                + "(region = 2); found "
                + $"{(targets == 0 ? "none of these settings" : targets == 2 ? "two of these settings" : "all three settings")}.");
        }

        if (!fault.Kind.StrikesCentre() && (names || shares))
        {
            throw entry.Error(fault.Site is not null ? "site" : names ? "centre" : "share",
                $"a fault of kind {kind} does not apply to specific sites; remove "
                + "this setting.");
        }

        return fault.Kind.StrikesSeed() || !seed
            ? fault
            : throw entry.Error("seed", $"a fault of kind {kind} does not apply to a specific seed node; remove this setting.");
    }
}
