namespace FedActors.Analyses.Primitive;

/// <content>
/// The form in which stores and results hold a study. Digests cover the names and the order of its fields. A stamp says that the
/// study began with the algorithm that every study has today; no fitter reads one.
/// </content>
public sealed partial record Study
{
    private const int AmongStamps = 1, AfterStamps = 2, AtGroupName = 3, AfterGroupName = 4, AfterChoices = 5;
    private const int BeforeNames = 6, AtNames = 7;

    private const string LocalCalendarName = "localCalendar", CheapContestName = "cheapContest", RefitName = "refit";
    private const string ShortTablesName = "shortTables", BoundedCorrectionsName = "boundedCorrections";

    /// <summary>Whether a stored study has chosen the number of its trees without a trial model.</summary>
    [JsonInclude, JsonPropertyOrder(AmongStamps), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool LacksTrial { get; init; }

    /// <summary>The stamp for queries that can advance several trees at once.</summary>
    [JsonInclude, JsonPropertyOrder(AmongStamps), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool StaggersTrees { get; init; }

    /// <summary>The stamp for a forecast that predicts every step from the latest rows.</summary>
    [JsonInclude, JsonPropertyOrder(AmongStamps), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool ForecastsFromOrigin { get; init; }

    /// <summary>The stamp for a forecast whose correction fades outside the range of the training rows.</summary>
    internal bool BoundsCorrections { get; init; }

    /// <summary>The names of the choices and stamps that have no field of their own; null for none.</summary>
    [JsonInclude, JsonPropertyOrder(AtNames), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? Capabilities
    {
        get
        {
            (string Name, bool IsSet)[] all =
            [
                (LocalCalendarName, UsesLocalCalendar), (CheapContestName, IsCheapContest), (ShortTablesName, AllowsShortTables),
                (BoundedCorrectionsName, BoundsCorrections), (RefitName, RefitsLatest),
            ];
            string[] names = [.. all.Where(each => each.IsSet).Select(each => each.Name)];
            return names is [] ? null : names;
        }

        init
        {
            IReadOnlyList<string> names = value ?? [];
            UsesLocalCalendar = names.Contains(LocalCalendarName);
            IsCheapContest = names.Contains(CheapContestName);
            AllowsShortTables = names.Contains(ShortTablesName);
            BoundsCorrections = names.Contains(BoundedCorrectionsName);
            RefitsLatest = names.Contains(RefitName);
        }
    }
}
