using static FedActors.Analyses.Primitive.Capability;

namespace FedActors.Analyses.Primitive;

/// <summary>
/// Translates an <see cref="Edition"/> to and from JSON. Each capability of release 0.7.0 has a field of its own. Later ones are
/// listed by name in the field <c>capabilities</c>.
/// </summary>
internal static class EditionJson
{
    public const string OnlyForJson = "Only JSON uses this property. Use Edition.";

    // A checkpoint has no field for these, so a resumed run takes them from its study.
    private static readonly Capability[] Unrecorded = [TreeTrial, ProtectedEdges, UnitCounts, OutcomeCheck, EventCheck];

    /// <summary>The capabilities that have no field of their own.</summary>
    public static IReadOnlyList<Capability> Listed { get; } =
        [.. Enum.GetValues<Capability>().Where(each => each > SharedHoldOut)];

    /// <summary>Returns the value of <c>capabilities</c>. It is null for none, so that the field is omitted.</summary>
    public static IReadOnlyList<string>? WriteNames(IEnumerable<Capability> capabilities) =>
        capabilities.Select(FormatName).ToArray() is [_, ..] names ? names : null;

    /// <summary>Adds the capabilities that <c>capabilities</c> lists. Names from later releases are ignored.</summary>
    public static Edition ReadNames(Edition edition, IReadOnlyList<string>? names) => names is null
        ? edition
        : Enum.GetValues<Capability>().Where(each => names.Contains(FormatName(each)))
            .Aggregate(edition, (known, each) => known.With(each));

    /// <summary>Returns the edition with which a run continues from a checkpoint.</summary>
    /// <param name="agreed">The study's edition, which a later release may have agreed on again.</param>
    /// <param name="recorded">The checkpoint's edition.</param>
    public static Edition Resume(Edition agreed, Edition recorded) =>
        Unrecorded.Aggregate(recorded with { Recipe = agreed.Recipe }, (known, each) => known.With(each, agreed.Has(each)));

    private static string FormatName(Capability capability) => JsonNamingPolicy.CamelCase.ConvertName($"{capability}");
}

/// <content>The fields in which a study's JSON carries its edition. Digests depend on their order.</content>
public sealed partial record Study
{
    // The places of the study's other fields among these.
    private const int AmongSwitches = 2, AfterSwitches = 4;

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(1), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool LacksTrial { get => !Uses(TreeTrial); init => Edition = Edition.With(TreeTrial, !value); }

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(1), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool StaggersTrees { get => Uses(StaggeredTrees); init => Edition = Edition.With(StaggeredTrees, value); }

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(1), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool ForecastsFromOrigin { get => Uses(OriginForecasts); init => Edition = Edition.With(OriginForecasts, value); }

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(1), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool ProtectsEdges { get => Uses(ProtectedEdges); init => Edition = Edition.With(ProtectedEdges, value); }

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(1), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool CountsUnits { get => Uses(UnitCounts); init => Edition = Edition.With(UnitCounts, value); }

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(3), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool ChecksOutcomes { get => Uses(OutcomeCheck); init => Edition = Edition.With(OutcomeCheck, value); }

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(3), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool ChecksEvents { get => Uses(EventCheck); init => Edition = Edition.With(EventCheck, value); }

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(3), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool SharesHoldOut { get => Uses(SharedHoldOut); init => Edition = Edition.With(SharedHoldOut, value); }

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(5), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal PrivateRecipe Recipe { get => Edition.Recipe; init => Edition = Edition with { Recipe = value }; }

    [Obsolete(EditionJson.OnlyForJson)]
    [JsonInclude, JsonPropertyOrder(5), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? Capabilities
    {
        get => EditionJson.WriteNames(EditionJson.Listed.Where(Uses));
        init => Edition = EditionJson.ReadNames(Edition, value);
    }
}
