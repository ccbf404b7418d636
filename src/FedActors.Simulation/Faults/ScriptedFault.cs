using FedActors.Hocon;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Simulation.Faults;

/// <summary>An entry of <c>faults.script</c>: one fault, or the same one for a share of the centres.</summary>
internal sealed record ScriptedFault
{
    private static readonly SettingType<TimeSpan> Span = Duration(TimeSpan.Zero, TimeSpan.FromDays(3650));

    public TimeSpan At { get; init; }

    public FaultKind Kind { get; init; }

    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(10);

    public int Centre { get; init; }

    /// <summary>Which share of the centres it strikes; null where it strikes one, or none.</summary>
    public double? Share { get; init; }

    public int Seed { get; init; }

    /// <summary>Whose seeds or store it strikes, or which region as the centre that it is for the run; null for none.</summary>
    public int? Region { get; init; }

    /// <summary>The name of the run that it strikes; null for the scenario's own.</summary>
    public string? Run { get; init; }

    internal static SettingSection<ScriptedFault> Settings { get; } = new SettingSection<ScriptedFault>()
        .Set("at", Span, o => o.At, (o, v) => o with { At = v }, "When it strikes.")
        .Set("kind", OneOf<FaultKind>() with { Read = (section, name, _) => section.RequiredChoice<FaultKind>(name) }, o => o.Kind, (o, v) => o with { Kind = v }, "One of the kinds above; required.", usual: "")
        .Set("duration", Span, o => o.Duration, (o, v) => o with { Duration = v }, "How long it lasts.")
        .Set("centre", Whole(), o => o.Centre, (o, v) => o with { Centre = v }, "The centre that a fault of centres strikes, counted from 0; or share.", usual: "")
        .Set("share", Number(0, 1).OrNull(0), o => o.Share, (o, v) => o with { Share = v }, "The share of the centres that it strikes in the place of one; the seed chooses them.", usual: "")
        .Set("seed", Whole(), o => o.Seed, (o, v) => o with { Seed = v }, "The seed that a fault of seeds strikes, counted from 0.")
        .Set("region", Whole().OrNull(0), o => o.Region, (o, v) => o with { Region = v },
            "With cluster.regions: the region, counted from 0, whose seeds or store it strikes in the place of the run's own; a fault of centres strikes the region's own link to the run.", usual: "")
        .Set("run", TextOrNull, o => o.Run, "The name of the run that a fault of runs strikes; the scenario's own unless given.", usual: "")
        .Then(RefuseTarget)
        .Then(RefuseRunSettings);

    private static ScriptedFault RefuseRunSettings(ConfigSection entry, ScriptedFault fault)
    {
        (string? setting, string reason) = fault switch
        {
            { Run: not null } when !fault.Kind.StrikesRun() => ("run", "strikes no single run"),
            { Region: not null } when fault.Kind.StrikesRun() => ("region", "strikes a whole run"),
            _ when fault.Kind.IsFinal() && entry.HasValue("duration") => ("duration", "ends its run for good"),
            _ => (null, ""),
        };
        return setting is null ? fault : throw entry.Error(setting, $"a fault of kind {Kebab(fault.Kind)} {reason}; remove this setting.");
    }

    /// <summary>A fault of centres strikes one or a share of them, a fault of seeds one; any other fault strikes nobody in particular.</summary>
    private static ScriptedFault RefuseTarget(ConfigSection entry, ScriptedFault fault)
    {
        bool names = entry.HasValue("centre"), shares = entry.HasValue("share"), seed = entry.HasValue("seed");
        string kind = Kebab(fault.Kind);
        int targets = (names ? 1 : 0) + (shares ? 1 : 0) + (fault.Region is null ? 0 : 1);
        if (fault.Kind.StrikesCentre() && targets != 1)
        {
            throw entry.Error(
                targets == 0 ? "kind" : shares ? "share" : "region",
                $"a fault of kind {kind} strikes either one centre (centre = 3), a share of them (share = 0.4) or a region (region = 2); found {(targets == 0 ? "neither" : targets == 2 ? "both" : "all")}.");
        }

        if (!fault.Kind.StrikesCentre() && (names || shares))
        {
            throw entry.Error(names ? "centre" : "share", $"a fault of kind {kind} strikes no single centre; remove this setting.");
        }

        return fault.Kind.StrikesSeed() || !seed
            ? fault
            : throw entry.Error("seed", $"a fault of kind {kind} strikes no seed by its number; remove this setting.");
    }
}
