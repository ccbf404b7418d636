using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary>The settings of <c>data</c> that make a <see cref="DataRequest"/>.</summary>
internal static class RequestSettings
{
    private static readonly SettingScope Tables = (OwnTable | SentToSites).Strictly;

    private static readonly SettingScope Split = Source(DataSource.Csv, DataSource.Sql, DataSource.Pictures, DataSource.Text);

    public static SettingSection<DataOptions> Section { get; } = new SettingSection<DataOptions>()
        .Set("set", TextOrNull, o => o.Request.Set, (o, v) => o with { Request = o.Request with { Set = v } },
            "The data set that the run asks each site for; null for a site's default one.").In(SentToSites.Strictly)
        .Set("label", TextOrNull, o => o.Request.Label, (o, v) => o with { Request = o.Request with { Label = v } },
            "The column that the run predicts; null for the table's own label. If it is another, the table's own label is a feature only if data.columns names it.")
            .In(Tables)
        .Set("regression", Flag.OrNull(true), o => o.Request.Regression, (o, v) => o with { Request = o.Request with { Regression = v } },
            "Whether the label is a number and not a class; null keeps the table's setting for its own label, and means false for another.")
            .In(Tables)
        .Set("columns", Texts, o => o.Request.Columns, (o, v) => o with { Request = o.Request with { Columns = v } },
            "The only columns that the run uses as features; none for all that the table offers.").In(Tables)
        .Set("ignored", Texts, o => o.Request.Ignored, (o, v) => o with { Request = o.Request with { Ignored = v } },
            "Columns that the run does not use as features. data.where may still name them.").In(Tables)
        .Set("test-share", Number(0, below: 1).OrNull(0.2), o => o.Request.TestShare, (o, v) => o with { Request = o.Request with { TestShare = v } },
            "The share of rows kept for testing; null for the table's own setting.").In((Split | SentToSites).Strictly)
        .Set("where", TextOrNull, o => o.Request.Where, (o, v) => o with { Request = o.Request with { Where = v } },
            "The rows that the run uses, such as \"age >= 18 and ward in (icu, surgery)\"; null for all. docs/DATA-SETS.md has the grammar.")
            .In(Tables)
        .Set("split", OneOf<SplitKind>(), o => o.Split,
            "How rows, pictures and texts are set apart for testing. stable: each keeps its side when others are added. shuffled: one shuffle of all, "
            + "as in earlier releases. A run that is resumed keeps the split that it began with.").CountsNever().In(Split)
        .Set("sent-defaults", Texts, o => o.SentDefaults,
            "Written into the store: which of data.csv.regression and data.csv.test-share the run's file sets to its default, so that sites are asked for that value.").CountsNever()
            .In(Stored)
        .Then(Complete);

    private static DataOptions Complete(ConfigSection section, DataOptions data)
    {
        // An effective configuration has every setting, so that a default in it is nobody's choice.
        bool isEffective = section.HasValue("csv.standardise") && section.HasValue("none.spread");
        if (isEffective && !section.HasValue("split"))
        {
            // An earlier release wrote it.
            data = data with { Split = SplitKind.Shuffled };
        }

        if (data.Source == DataSource.Declared && !isEffective)
        {
            (string Name, bool IsUsual)[] settings = [("regression", !data.Csv.Table.IsRegression), ("test-share", data.Csv.TestShare == CsvOptions.TestShareDefault)];
            data = data with { SentDefaults = [.. settings.Where(each => each.IsUsual && section.HasValue($"csv.{each.Name}")).Select(each => each.Name)] };
        }

        if ((data.Source == DataSource.Declared ? data.RequestForSites : data.Request).Validate() is var (setting, problem))
        {
            throw section.Error(section.HasValue(setting) ? setting : $"csv.{setting}", problem);
        }

        if (!data.IsTable && data.Source != DataSource.Declared && FirstOfTables(data) is { } name)
        {
            throw section.Error(name, $"it applies to tables, and data.source = {Kebab(data.Source)} is none; remove it.");
        }

        return data;
    }

    private static string? FirstOfTables(DataOptions data) => data.Request switch
    {
        { Label: not null } => "label",
        { Regression: not null } => "regression",
        { Columns.Count: > 0 } => "columns",
        { Ignored.Count: > 0 } => "ignored",
        { Where: not null } => "where",
        { TestShare: not null } when data.Source is not (DataSource.Pictures or DataSource.Text) => "test-share",
        _ => null,
    };
}
