using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

/// <summary>The settings of <c>data</c> that form a <see cref="DataRequest"/>.</summary>
internal static class RequestSettings
{
    /// <summary>One column, several as a <see cref="JoinedName"/>, or null.</summary>
    public static SettingType<string?> ColumnsOrNull { get; } = TextOrNull with
    {
        Words = "text, list of texts or null",
        Read = (section, name, usual) =>
            section.HasList(name) ? JoinedName.Join(section.Strings(name, [])) : TextOrNull.Read(section, name, usual),
    };

    private static readonly SettingScope Tables = (OwnTable | SentToSites).Strictly;

    private static readonly SettingScope AuthorsData = Source(DataSource.Csv, DataSource.Sql, DataSource.Pictures)
        & (SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate) | When("data.centres > 1", o => o.Data.Centres > 1));

    private static readonly SettingScope Split = Source(DataSource.Csv, DataSource.Sql, DataSource.Pictures, DataSource.Text);

    private static readonly SettingType<IReadOnlyDictionary<string, string>?> Definitions = new(
        "section with any keys", (section, name, usual) => ReadDefinitions(section, name) ?? usual, JsonOf,
        value => JsonOf(value).ToJsonString());

    public static SettingSection<DataOptions> Section { get; } = new SettingSection<DataOptions>()
        .Set("cell-min", Whole(1, 1_000_000), o => o.CellMin,
            "For a run file that names its tables or images: the fewest people of all sites on whom a class, level or leaf of "
            + "the model may rest. Set it to 1 if the data are not about people. Sites with kits have node.policy.cell-min "
            + "instead.")
            .OmittedIfUsual().In(AuthorsData.Strictly).Protects()
        .Set("set", TextOrNull, o => o.Request.Set, (o, v) => o with { Request = o.Request with { Set = v } },
            "The name of the data set that the run requests from each site; null selects each site's default data set.")
            .In(SentToSites.Strictly).Protects()
        .Set("label", TextOrNull, o => o.Request.Label, (o, v) => o with { Request = o.Request with { Label = v } },
            "The column that the run predicts; null uses the label column configured for the table (data.csv.label). If the "
            + "run predicts a different column, the table's label column is used as a feature only if data.columns lists it.")
            .In(Tables)
        .Set("regression", Flag.OrNull(true), o => o.Request.Regression, (o, v) => o with { Request = o.Request with { Regression = v } },
            "Whether the label is numeric (regression) rather than a class. null uses data.csv.regression if the run predicts "
            + "the table's configured label column, and means false for any other column.")
            .In(Tables)
        .Set("columns", Texts, o => o.Request.Columns, (o, v) => o with { Request = o.Request with { Columns = v } },
            "The columns that the run uses as features. An empty list uses all available columns.").In(Tables).Protects()
        .Set("column-order", Texts, o => o.ColumnOrder,
            "All feature columns, in the order in which the model receives them, as pretrained weights require. An empty list "
            + "leaves the order to FedActors; fedactors check prints it.")
            .In((OwnTable | (SentToSites & When("sites that agree on columns, or a schema",
                o => o.SitesAgreeOnColumns || o.Data.SchemaInForce is not null))).Strictly)
        .Set("ignored", Texts, o => o.Request.Ignored, (o, v) => o with { Request = o.Request with { Ignored = v } },
            "Columns that the run does not use as features. data.where can still refer to them. The run is refused if no site "
            + "offers one of them.").In(Tables).Protects()
        .Set("test-share", Number(0, below: 1).OrNull(0.2), o => o.Request.TestShare, (o, v) => o with { Request = o.Request with { TestShare = v } },
            "The fraction of rows held out for testing; null uses the test-share configured for the data source, such as "
            + "data.csv.test-share.").In((Split | SentToSites).Strictly)
        .Set("time-column", ColumnsOrNull, o => JoinedName.Join(JoinedName.ListColumns(o.Request.TimeColumn)),
            (o, v) => o with { Request = o.Request with { TimeColumn = v } },
            "A column of dates or numbers by which each site holds out its latest rows for testing and validation; null chooses "
            + "those rows at random. A list names the parts of a time, as in [date, hour]. See docs/reference/tables.md.")
        .OmittedIfUsual().In(Tables)
        .Set("time-format", TextOrNull.Unless(format => format is null ? null : TimeFormat.Validate(format)),
            o => JoinedName.Parse(o.Request.TimeColumn)?.Format, StateFormat,
            "How data.time-column is written, such as \"%d-%m-%Y %H.%M\"; null recognises the usual spellings. "
            + "See docs/reference/forecasts.md.")
        .OmittedIfUsual().In(Tables)
        .Set("where", TextOrNull, o => o.Request.Where, (o, v) => o with { Request = o.Request with { Where = v } },
            "A row filter, such as \"age >= 18 and ward in (icu, surgery)\"; null uses all rows. "
            + "See docs/reference/tables.md for the grammar.")
            .In(Tables).Protects()
        .Set("derive", Definitions, o => o.Request.Derive, (o, v) => o with { Request = o.Request with { Derive = v } },
            "Columns to compute from others, such as { bmi = \"weight / height^2\" }. In a node's file, a definition can also "
            + "replace a column, to convert its unit or codes. See docs/reference/tables.md.")
            .In(Tables)
        .Set("split", OneOf<SplitKind>(), o => o.Split,
            "How examples are split into training and test sets. shared: every kind of model gets the same test rows of a table, "
            + "whatever the random seed. stable: an example stays in its set when others are "
            + "added, but trees have other test rows than networks. shuffled: all examples are shuffled once. A resumed run "
            + "keeps its split. null means shared for tables without differential privacy, and otherwise stable. "
            + "See docs/reference/tables.md.", usual: "null")
            .CountsNever().In(Split | SentToSites)
        .Set("sent-defaults", Texts, o => o.SentDefaults,
            "Written to the store: records which of data.csv.regression and data.csv.test-share the run file explicitly sets "
            + "to the default value, so that the value is still sent to the sites.")
            .Internal().CountsNever().In(Stored)
        .Set("asks-about-series", Flag, o => o.AsksAboutSeries,
            "Written by FedActors for a new run: it stops and asks for data.time-column if the rows of all sites are a series "
            + "by a column of dates.")
            .Internal().CountsNever().OmittedIfUsual().In(TheRun)
        .With(ColumnTableSettings.Section, o => o, (_, v) => v)
        .Then(Complete);

    /// <summary>Reads and validates <c>derive</c> alone, for a command that has no run.</summary>
    public static IReadOnlyDictionary<string, string>? DefinitionsOf(ConfigSection data)
    {
        var request = new DataRequest { Derive = ReadDefinitions(data, "derive") };
        return request.Validate() is var (setting, problem) ? throw data.Error(setting, problem) : request.Derive;
    }

    private static DataOptions StateFormat(DataOptions data, string? format) => data with
    {
        Request = data.Request with { TimeColumn = JoinedName.Join(JoinedName.ListColumns(data.Request.TimeColumn), format) },
    };

    private static JsonObject JsonOf(IReadOnlyDictionary<string, string>? definitions) =>
        new((definitions?.ToArray() ?? []).Select(each => KeyValuePair.Create(each.Key, (JsonNode?)each.Value)));

    private static SortedDictionary<string, string>? ReadDefinitions(ConfigSection section, string name)
    {
        var definitions = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (JsonProperty each in JsonElement.Parse(section.FreeSection(name) ?? "{}").EnumerateObject())
        {
            definitions[each.Name] = each.Value.ValueKind == JsonValueKind.String ? each.Value.GetString()!
                : throw section.Error(name, $"{each.Name} is {each.Value}; expected an expression in quotes.");
        }

        return definitions.Count == 0 ? null : definitions;
    }

    private static DataOptions Complete(ConfigSection section, DataOptions data)
    {
        // An effective configuration lists every setting, so a default value in it is not an explicit choice.
        bool isEffective = EffectiveConfiguration.HasWritten(section);
        if (isEffective && !section.IsStated("split"))
        {
            // An earlier release wrote this configuration.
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

        if (data.Request.TimeColumn is null && section.HasValue("time-format"))
        {
            throw section.Error("time-format", "this setting describes data.time-column, which is not set. Set that too.");
        }

        if (data is { Request.TimeColumn: not null, Split: SplitKind.Shuffled })
        {
            throw section.Error("split",
                "found shuffled, but data.time-column holds out the latest rows. Remove one of the two.");
        }

        if (!data.IsTable && data.Source != DataSource.Declared && FirstOfTables(data) is { } name)
        {
            throw section.Error(name,
                $"this setting applies only to tables, but data.source is {Kebab(data.Source)}; remove it.");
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
        { TimeColumn: not null } => "time-column",
        { Derive: not null } => "derive",
        { TestShare: not null } when data.Source is not (DataSource.Pictures or DataSource.Text) => "test-share",
        _ => null,
    };
}
