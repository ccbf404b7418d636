using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

internal static class CsvSettings
{
    private static readonly SettingSection<CsvCategories> Categories = new SettingSection<CsvCategories>()
        .Set("column", RequiredText, o => o.Column, "The name of the column.", usual: "").CountsAlways()
        .Set("values", Texts, o => o.Values, "The column's levels: two or more distinct values.", usual: "").CountsAlways()
        .Then((section, o) => o.Values.Count >= 2 && o.Values.Distinct(StringComparer.Ordinal).Count() == o.Values.Count
            ? o
            : throw section.Error("values",
                $"found {o.Values.Count} {(o.Values.Count == 1 ? "value" : "values")}; expected 2 or more distinct values, for "
                + "example values = [no, yes]."));

    /// <summary>The settings that map a column name or value in a site's file to the spelling that the run uses.</summary>
    private static readonly SettingType<char?> Delimiter = new(
        "one character, tab or space, or null", (section, name, usual) => section.HasValue(name) ? DelimiterOf(section, name) : usual,
        value => value is { } mark ? NameOf(mark) : null, value => value is { } mark ? $"\"{NameOf(mark)}\"" : "null");

    private static readonly SettingType<char?> DecimalMark = new(
        "\".\" or \",\", or null", (section, name, usual) => !section.HasValue(name) ? usual : section.RequiredString(name) switch
        {
            "." => '.',
            "," => ',',
            var other => throw section.Error(name, $"found \"{other}\"; expected \".\" or \",\"."),
        },
        value => value?.ToString(), value => value is { } mark ? $"\"{mark}\"" : "null");

    private static readonly SettingSection<TableOptions> Table = new SettingSection<TableOptions>()
        .Set("label", Text, o => o.Label ?? "", (o, v) => o with { Label = v.Length > 0 ? v : null },
            "The column to predict; required unless data.label is set.").CountsAlways()
            .In(OwnTable | SentToSites)
        .Set("regression", Flag, o => o.IsRegression, "Whether the label is numeric (regression) rather than a "
            + "class.").CountsAlways()
            .In(OwnTable | SentToSites)
        .Set("key", TextOrNull, o => o.Key,
            "The column that assigns each row to a site, for partition.kind = natural or continuous. It is not used as a "
            + "feature.")
            .CountsAlways().In(OwnTable)
        .Set("group", TextOrNull, o => o.Group,
            "The column that groups related rows, such as the visits of one patient. A group is never split between the "
            + "training and test sets, and test-share and partitioning count groups instead of rows. The column is not used as "
            + "a feature.")
            .In(OwnTable).Protects(Source(DataSource.Declared))
        .Set("categorical", Texts, o => o.Categorical,
            "Columns to treat as categories even if they look like numbers. At a site, this also allows all their frequent "
            + "values to leave it, even those of a long list or those that look like names. `fedactors site allow` adds to it.")
            .CountsAlways().In(OwnTable)
        .Set("numeric", Texts, o => o.Numeric,
            "Columns to treat as numbers even if they look like codes, such as 027 or 20240201.")
            .In(OwnTable)
        .Set("recurring", Texts, o => o.Recurring,
            "Columns that are used despite many uncommon values, unless those look like serial numbers, hashes, names or "
            + "addresses. It allows no value to leave a site.")
            .In(OwnTable)
        .Set("confirmed-values", Texts, o => o.ConfirmedValues,
            "Columns in which outlying numbers such as -999 or 9999 are real values. Otherwise a run that uses such a column "
            + "stops and asks whether they mark missing values.")
            .OmittedIfUsual().In(OwnTable)
        .Set("confirmed-units", Texts, o => o.ConfirmedUnits,
            "Columns whose unit is right, although their values are far larger or smaller than at the other sites or, for "
            + "predict, than in training. Otherwise the command stops and asks.")
            .OmittedIfUsual().In(OwnTable)
        .Set("confirmed-label", Flag, o => o.ConfirmedLabel,
            "Whether the label is known to be coded as at the other sites. Otherwise a run fails with a question if its model "
            + "is clearly worse than guessing at this site.")
            .OmittedIfUsual().In(OwnTable)
        .Set("confirmed-copies", Flag, o => o.ConfirmedCopies,
            "Whether identical rows are different cases. Otherwise a run stops and asks if the table looks appended to itself.")
            .OmittedIfUsual().In(OwnTable)
        .Set("shared-values", TreeSettings.ByColumn((section, path) => section.Strings(path), Texts.Json), o => o.SharedValues,
            (o, v) => v.Count == 0 ? o : o with { SharedValues = v },
            "For each long list, the values that may leave the site without an allowance, such as { diagnosis = [I10, J45] }. "
            + "init lists those that it has also found in another site's file.")
            .OmittedIfUsual().In(OwnTable & Nodes)
        .Set("ignored", Texts, o => o.Ignored,
            "Columns that no run reads. A site declines new runs if its table lacks one of them.")
            .CountsAlways().In(OwnTable | SentToSites).Protects(Source(DataSource.Declared))
        .Set("missing-values", OneOf<MissingValues>(), o => o.MissingValues,
            "How to handle a row with a missing feature. fill: use the mean or the most frequent value. drop: skip the row. "
            + "refuse: fail at startup. Rows without a label are always skipped.")
            .In(OwnTable)
        .Set("missing", Texts, o => o.MissingWords ?? [], (o, v) => o with { MissingWords = v.Count > 0 ? v : null },
            "Additional words and numbers that indicate a missing value, such as -999. The built-in markers are an empty "
            + "field, \"?\", \"NA\", \"n/d\", \"null\" and \"#DIV/0!\", plus \"-\" and \"none\" in numeric columns. Add \"\" "
            + "to the list to disable the built-in markers, for example if \"NA\" is a real value.")
            .In(OwnTable)
        .List("spellings", SpellingsSetting.Entry, new Spelling("", ""), o => o.Spellings,
            "Renames this file's column names and values to match the run. For example, { died = dead } reads \"died\" as "
            + "\"dead\" everywhere, and { outcome { died = dead } } does so only in the \"outcome\" column. Differences in "
            + "case, spaces, hyphens and underscores are ignored.", SpellingsSetting.Read).In(OwnTable)
        .Set("dates", OneOf<DateOrder>().OrNull(DateOrder.DayFirst), o => o.Dates,
            "The order of day and month in dates such as 01/02/2024. null detects the order from the data, and rejects a "
            + "column if its dates fit both orders.")
            .In(OwnTable);

    private static readonly SettingSection<TableOptions> Format = new SettingSection<TableOptions>()
        .Set("delimiter", Delimiter, o => o.Delimiter, "The field delimiter; null detects it automatically.")
            .In(When("a text file", o => !HasEnding(o, ".xlsx", ".parquet")))
        .Set("decimal", DecimalMark, o => o.Decimal,
            "The decimal separator. null detects the separator from the data, and rejects a column if its numbers are "
            + "ambiguous.")
        .Set("header", Flag.OrNull(true), o => o.HasHeader,
            "Whether the first line contains column names; null detects this automatically. Without a header, the columns are "
            + "named c1, c2 and so on.")
        .Set("footer-rows", Whole(0, 1000).OrNull(1), o => o.FooterRows,
            "The number of non-empty rows at the end that are not data. null skips only rows that are provably totals "
            + "or remarks.")
        .Set("encoding", TextOrNull, o => o.Encoding,
            "The text encoding, such as windows-1252; null is UTF-8. A byte order mark overrides it.")
        .Set("sheet", TextOrNull, o => o.Sheet, "The worksheet to read; null selects the first sheet that has the label column.")
            .In(When("a workbook", o => !HasEnding(o, ".csv", ".tsv", ".txt", ".csv.gz", ".parquet")));

    private static readonly SettingSection<CsvOptions> Examples = new SettingSection<CsvOptions>()
        .List("categories", Categories, new CsvCategories("", []), o => o.Categories,
            "The levels (possible values) of categorical columns, in order, such as [{ column = species, values = [setosa, "
            + "versicolor] }]. A column that is not listed uses the values found in the file, sorted by character code. List "
            + "a column, including the label, if a node's file might lack one of its levels; otherwise the nodes' models will "
            + "not match.")
            .CountsAlways().In(OwnTable)
        .Then((_, o) => o with { Table = o.Table with { Categories = o.Categories.ToDictionary(declared => declared.Column, declared => declared.Values, StringComparer.Ordinal) } })
        .Set("standardise", Flag, o => o.Standardise,
            "Scales numeric columns to mean 0 and standard deviation 1, so that columns with large values do not dominate. "
            + "Values are clipped at 5 standard deviations from the mean, which limits the effect of outliers. "
            + "A vector for your own network is scaled as a whole, and is not clipped. In a "
            + "single-process run, the statistics come from the training rows of all sites. If the run has a schema or the "
            + "sites agree on one, the schema's "
            + "scaling is used instead.")
            .CountsAlways().In(OwnTable)
        .Set("test-share", Number(0, below: 1), o => o.TestShare,
            "The fraction of rows held out as the test set; 0 disables evaluation.")
            .CountsAlways().In(OwnTable | SentToSites);

    public static SettingSection<CsvOptions> Section { get; } = new SettingSection<CsvOptions>()
        .Set("file", Text, o => o.File,
            "The data file, relative to the configuration file; required with source = csv. It may be delimited text, an Excel "
            + "workbook or Parquet, optionally compressed with gzip or ZIP.")
            .CountsAlways().In(Source(DataSource.Csv))
        .Several(
            (section, o) => o with { Files = section.Strings("files") },
            (o, _) => o.Files.Count == 0 ? [] : new() { ["files"] = Texts.Json(o.Files) },
            () => [new("files",
                "One data file per site, as an alternative to data.csv.file for analyses and model.kind = trees. Each site is "
                + "named after its file.", "list of texts, or null", "null", [])])
            .In(SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate) & Source(DataSource.Csv))
        .Then((section, o) => o with { BaseDirectory = ConfigurationLoader.DirectoryOf(section.OriginOf(o.Files.Count > 0 ? "files" : "file")) })
        .With(Table, o => o.Table)
        .With(Format, o => o.Table).In(Source(DataSource.Csv))
        .With(Examples, o => o, (_, v) => v);

    /// <summary>The subset of the CSV settings that also applies to the result of a SQL query.</summary>
    public static SettingSection<CsvOptions> OfQuery { get; } = new SettingSection<CsvOptions>().With(Table, o => o.Table).With(Examples, o => o, (_, v) => v);

    private static bool HasEnding(FederationOptions options, params string[] endings) =>
        endings.Any(ending => options.Data.Csv.File.EndsWith(ending, StringComparison.OrdinalIgnoreCase));

    private static char DelimiterOf(ConfigSection section, string name) => section.RequiredString(name) switch
    {
        "tab" => '\t',
        "space" => ' ',
        [var mark] when mark is not ('"' or '\r' or '\n') => mark,
        var other => throw section.Error(name, $"found \"{other}\"; expected one character such as \";\", or tab or space."),
    };

    private static string NameOf(char delimiter) => delimiter switch { '\t' => "tab", ' ' => "space", _ => $"{delimiter}" };
}
