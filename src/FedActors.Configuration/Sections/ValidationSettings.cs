using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary>
/// The settings of <c>validation</c>. A run without them writes nothing of them, so that earlier releases can read it.
/// </summary>
internal static class ValidationSettings
{
    private const string Name = "validation";
    private const int FoldsMax = 20;

    private static readonly ValidationPlan None = new();

    private static readonly SettingSection<ValidationPlan> Inner = new SettingSection<ValidationPlan>()
        .Set("folds", Whole(0, FoldsMax)
            .Unless(v => v == 1 ? $"found 1, which leaves no rows to fit; wanted is 2 to {FoldsMax}, or 0 for none." : null),
            o => o.Folds,
            "Cross-validation with so many folds within each site; 0 for none. The rows of a data.csv.group stay in one fold.")
        .Set("fold-column", TextOrNull, o => o.FoldColumn,
            "Cross-validation with the folds that this column assigns, instead of drawn ones.")
        .Set("leave-one-site-out", Flag, o => o.LeaveOneSiteOut,
            "Predict each site by a fit to the others. It defeats masks, so each site must permit it.")
        .Then((section, o) => o is { Folds: > 0, FoldColumn: not null }
            ? throw section.Error(
                "folds", "fold-column is set too, and its values decide the number of folds; remove one of the two.") : o);

    public static SettingSection<FederationOptions> Section { get; } = new SettingSection<FederationOptions>()
        .Several(
            (root, o) => o with { Validation = Inner.Read(root.Section(Name), None) is var plan && plan != None ? plan : null },
            (o, isIdentity) => o.Validation is { } plan ? new JsonObject { [Name] = Inner.Write(plan, None, isIdentity) } : [],
            () => [new SettingEntry(Name, "How well a model predicts rows that it was not fitted to (docs/ANALYSES.md).", "", "",
                Inner.Describe(None))])
        .In(TheRun);
}
