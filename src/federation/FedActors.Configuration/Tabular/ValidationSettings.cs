using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// The <c>validation</c> section. It is written only if set, so that earlier releases can read the settings of runs without
/// validation.
/// </summary>
internal static class ValidationSettings
{
    private const string Name = "validation";
    private const int FoldsMax = 20;

    private static readonly ValidationPlan None = new();

    private static readonly SettingSection<ValidationPlan> Inner = new SettingSection<ValidationPlan>()
        .Set("folds", Whole(0, FoldsMax)
            .Unless(v => v == 1 ? $"found 1, which leaves no rows for fitting the model; expected 2 to {FoldsMax}, or 0 to "
                + "disable cross-validation." : null),
            o => o.Folds,
            "The number of cross-validation folds within each site; 0 disables cross-validation. Rows with the same value in "
            + "the data.csv.group column stay in the same fold.")
        .Set("fold-column", TextOrNull, o => o.FoldColumn,
            "A column that assigns each row to a cross-validation fold, instead of random folds.")
        .Set("leave-one-site-out", Flag, o => o.LeaveOneSiteOut,
            "Whether to validate on each site with a model fitted to the other sites. This reveals each site's contribution "
            + "even with secure aggregation, so every site must permit it.")
        .Then((section, o) => o is { Folds: > 0, FoldColumn: not null }
            ? throw section.Error(
                "folds", "validation.fold-column is also set, and its values determine the number of folds; remove one of the "
                    + "two settings.") : o);

    public static SettingSection<FederationOptions> Section { get; } = new SettingSection<FederationOptions>()
        .Several(
            (root, o) => o with { Validation = Inner.Read(root.Section(Name), None) is var plan && plan != None ? plan : null },
            (o, isIdentity) => o.Validation is { } plan ? new JsonObject { [Name] = Inner.Write(plan, None, isIdentity) } : [],
            () => [new SettingEntry(Name,
                "Estimates how well a model predicts rows that were not used to fit it (docs/guides/analyses.md).", "", "",
                Inner.Describe(None))])
            .In(TheRun);
}
