using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class CsvSettings
{
    private static readonly SettingSection<CsvCategories> Categories = new SettingSection<CsvCategories>()
        .Set("column", RequiredText, o => o.Column, "The column.", usual: "").CountsAlways()
        .Set("values", Texts, o => o.Values, "Its values, 2 or more, all different.", usual: "").CountsAlways()
        .Then((section, o) => o.Values.Count >= 2 && o.Values.Distinct(StringComparer.Ordinal).Count() == o.Values.Count
            ? o
            : throw section.Error("values", $"found {o.Values.Count} values; wanted are 2 or more, all different, for example values = [no, yes]."));

    /// <summary>One word, and the run's word for it.</summary>
    public static SettingSection<Spelling> Spellings { get; } = new SettingSection<Spelling>()
        .Set("column", TextOrNull, o => o.Column, "The column whose values are meant; null for names of columns, and values of all.")
        .Set("from", RequiredText, o => o.From, "The word of this file.")
        .Set("to", RequiredText, o => o.To, "The run's word for it.");

    private static readonly SettingType<char?> Delimiter = new(
        "one character, tab or space, or null", (section, name, usual) => section.HasValue(name) ? DelimiterOf(section, name) : usual,
        value => value is { } mark ? NameOf(mark) : null, value => value is { } mark ? $"\"{NameOf(mark)}\"" : "null");

    private static readonly SettingType<char?> DecimalMark = new(
        "\".\" or \",\", or null", (section, name, usual) => !section.HasValue(name) ? usual : section.RequiredString(name) switch
        {
            "." => '.',
            "," => ',',
            var other => throw section.Error(name, $"found \"{other}\"; wanted is \".\" or \",\"."),
        },
        value => value?.ToString(), value => value is { } mark ? $"\"{mark}\"" : "null");

    private static readonly SettingSection<TableOptions> Table = new SettingSection<TableOptions>()
        .Set("label", Text, o => o.Label ?? "", (o, v) => o with { Label = v.Length > 0 ? v : null }, "The column to predict; required unless data.label names it.").CountsAlways()
            .In(OwnTable | SentToSites)
        .Set("regression", Flag, o => o.IsRegression, "The label is a number and not a class.").CountsAlways()
            .In(OwnTable | SentToSites)
        .Set("key", TextOrNull, o => o.Key, "The column that says who an example belongs to, for partition.kind = natural or continuous; it is no feature.").CountsAlways()
            .In(OwnTable)
        .Set("group", TextOrNull, o => o.Group,
            "The column that says which rows belong together, such as the visits of a patient: all of them are trained on, or all are kept for testing. Test shares and partitions then count groups. It is no feature.")
            .In(OwnTable)
        .Set("categorical", Texts, o => o.Categorical, "Columns that are categories although they look like numbers, or like names and numbers of rows, which nothing is learnt from otherwise.").CountsAlways()
            .In(OwnTable)
        .Set("numeric", Texts, o => o.Numeric, "Columns that measure something although they look like codes: 027, or 20240201.")
            .In(OwnTable)
        .Set("ignored", Texts, o => o.Ignored, "Columns not to read.").CountsAlways().In(OwnTable | SentToSites)
        .Set("missing-values", OneOf<MissingValues>(), o => o.MissingValues,
            "What becomes of a row in which a feature is missing: fill takes the mean or the most frequent value, drop leaves the row out, refuse ends the start. Rows without a label are always left out.")
            .In(OwnTable)
        .Set("missing", Texts, o => o.MissingWords ?? [], (o, v) => o with { MissingWords = v.Count > 0 ? v : null },
            "The words and numbers that stand for a missing value, such as -999, beside the empty field and the usual words: ?, NA, n/d, null, #DIV/0! and, among numbers, - and none. With \"\" in the list only what it names counts, and NA can be a value.")
            .In(OwnTable)
        .List("spellings", Spellings, new Spelling("", ""), o => o.Spellings,
            "What this file calls otherwise than the run, names of columns and values: { died = dead }, or { outcome { died = dead } } for the values of one column. Capitals, spaces, hyphens and "
            + "underscores make no difference.", SpellingsSetting.Read).In(OwnTable)
        .Set("dates", OneOf<DateOrder>().OrNull(DateOrder.DayFirst), o => o.Dates, "What 01/02/2024 means; null finds it, and refuses columns that leave it open.")
            .In(OwnTable);

    private static readonly SettingSection<TableOptions> Format = new SettingSection<TableOptions>()
        .Set("delimiter", Delimiter, o => o.Delimiter, "What is between fields; null finds it.")
            .In(When("a text file", o => !HasEnding(o, ".xlsx", ".parquet")))
        .Set("decimal", DecimalMark, o => o.Decimal, "The mark before decimals; null finds it, and refuses columns that leave it open.")
        .Set("header", Flag.OrNull(true), o => o.HasHeader, "Whether the first line names the columns; null finds out. Without names they are c1, c2 and so on.")
        .Set("encoding", TextOrNull, o => o.Encoding, "The encoding of the text, such as windows-1250; null finds UTF-8 and UTF-16, and takes others for windows-1252.")
        .Set("sheet", TextOrNull, o => o.Sheet, "The sheet of a workbook; null for the first that has the column to predict.")
            .In(When("a workbook", o => !HasEnding(o, ".csv", ".tsv", ".txt", ".csv.gz", ".parquet")));

    private static readonly SettingSection<CsvOptions> Examples = new SettingSection<CsvOptions>()
        .List("categories", Categories, new CsvCategories("", []), o => o.Categories,
            "The values of columns in their order, such as [{ column = species, values = [setosa, versicolor] }]; of other columns the file's values count, in "
            + "ordinal order. Nodes whose files may lack a value declare it, or their models differ; class columns too.").CountsAlways()
            .In(OwnTable)
        .Then((_, o) => o with { Table = o.Table with { Categories = o.Categories.ToDictionary(declared => declared.Column, declared => declared.Values, StringComparer.Ordinal) } })
        .Set("standardise", Flag, o => o.Standardise,
            "Bring numeric columns to mean 0 and deviation 1; without it columns of large numbers dominate. A value more than 5 deviations from the mean counts as 5: a single one would otherwise decide over the model. Within one process means and "
            + "deviations are those of the train rows of all centres. Where sites agree on a schema, or the run has one, its scales count and not this.").CountsAlways()
            .In(OwnTable)
        .Set("test-share", Number(0, below: 1), o => o.TestShare, "The share of rows kept for the test set; 0 measures nothing.").CountsAlways()
            .In(OwnTable | SentToSites);

    public static SettingSection<CsvOptions> Section { get; } = new SettingSection<CsvOptions>()
        .Set("file", Text, o => o.File, "The file, relative to the configuration that names it; required with source = csv. Text with any delimiter, an Excel workbook, or Parquet; packed with gzip or ZIP, too.").CountsAlways()
            .In(Source(DataSource.Csv))
        .Several(
            (section, o) => o with { Files = section.Strings("files") },
            (o, _) => o.Files.Count == 0 ? [] : new() { ["files"] = Texts.Json(o.Files) },
            () => [new("files", "For analyses, instead of file: one file for each site, which is named after it.", "list of texts, or null", "null", [])])
            .In(SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate) & Source(DataSource.Csv))
        .Then((section, o) => o with { BaseDirectory = ConfigurationLoader.DirectoryOf(section.OriginOf(o.Files.Count > 0 ? "files" : "file")) })
        .With(Table, o => o.Table)
        .With(Format, o => o.Table).In(Source(DataSource.Csv))
        .With(Examples, o => o, (_, v) => v);

    /// <summary>Those that also apply to the result of a query.</summary>
    public static SettingSection<CsvOptions> OfQuery { get; } = new SettingSection<CsvOptions>().With(Table, o => o.Table).With(Examples, o => o, (_, v) => v);

    private static bool HasEnding(FederationOptions options, params string[] endings) =>
        endings.Any(ending => options.Data.Csv.File.EndsWith(ending, StringComparison.OrdinalIgnoreCase));

    private static char DelimiterOf(ConfigSection section, string name) => section.RequiredString(name) switch
    {
        "tab" => '\t',
        "space" => ' ',
        [var mark] when mark is not ('"' or '\r' or '\n') => mark,
        var other => throw section.Error(name, $"found \"{other}\"; wanted is one character such as \";\", or tab or space."),
    };

    private static string NameOf(char delimiter) => delimiter switch { '\t' => "tab", ' ' => "space", _ => $"{delimiter}" };
}

/// <summary>Spellings as people write them: the file's word, and the run's.</summary>
internal static class SpellingsSetting
{
    /// <summary>Reads <c>{ died = dead, outcome { "2" = "1" } }</c>.</summary>
    public static IReadOnlyList<Spelling> Read(ConfigSection section, string name)
    {
        using var json = JsonDocument.Parse(section.Json(name)!);
        return json.RootElement.ValueKind == JsonValueKind.Object
            ? [.. json.RootElement.EnumerateObject().SelectMany(word => word.Value.ValueKind == JsonValueKind.Object
                ? word.Value.EnumerateObject().Select(value => Of(section, name, value) with { Column = word.Name })
                : [Of(section, name, word)])]
            : throw Wrong(section, name, json.RootElement);
    }

    private static Spelling Of(ConfigSection section, string name, JsonProperty word) => word.Value.ValueKind switch
    {
        JsonValueKind.String when word.Value.GetString() is { Length: > 0 } text => new Spelling(word.Name, text),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => new Spelling(word.Name, word.Value.GetRawText()),
        _ => throw Wrong(section, name, word.Value),
    };

    private static HoconException Wrong(ConfigSection section, string name, JsonElement found) => section.Error(
        name, $"found {found.GetRawText()}; wanted are this file's words with the run's, for example {name} = {{ died = dead }}, or {name} = {{ outcome {{ died = dead }} }} for the values of one column.");
}
