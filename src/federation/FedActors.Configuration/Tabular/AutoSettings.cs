using System.Text.Json.Nodes;
using FedActors.Analyses.Fitters.Contests;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// The settings of <c>model.kind = auto</c>. They are written only for such runs, so that earlier releases can read the settings
/// of other runs.
/// </summary>
internal static class AutoSettings
{
    private static readonly ModelOptions Usual = new();

    private static readonly SettingSection<AutoOptions> Inner = new SettingSection<AutoOptions>()
        .Set("candidates", Texts, o => o.Candidates,
            "The families that compete: linear, trees or both. One family alone still gets the planned features.")
        .Set("horizon", TextOrNull, o => o.Horizon,
            "How far ahead the model forecasts, such as 6h or 7d, or a number if data.time-column holds numbers. Each step "
            + "uses the latest known rows. Null predicts each row from its own cells.")
        .Set("series", RequestSettings.ColumnsOrNull, o => o.Series,
            "The column that tells a table's series apart, such as the machine, or several such columns. They are no features. "
            + "Null uses each site's data.csv.group, or else takes its table as one series.")
        .Set("known", Texts, o => o.Known,
            "The columns whose values are known a horizon in advance, such as holidays. A forecast reads them in its own row.");

    public static SettingSection<ModelOptions> Section { get; } = new SettingSection<ModelOptions>()
        .Several(
            (model, o) => Inner.Read(model, o.Auto) is var read && o.Kind == ModelKind.Auto ? o with { Auto = read } : o,
            (o, isIdentity) => o.Kind == ModelKind.Auto ? Inner.Write(o.Auto, Usual.Auto, isIdentity) : new JsonObject(),
            () => Inner.Describe(Usual.Auto))
        .In(TheRun & Model(ModelKind.Auto));

    public static IReadOnlyList<string> Names { get; } = ["candidates", "horizon", "series", "known"];
}
