using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

/// <summary>Reads and writes <c>data.table</c>.</summary>
internal static class ColumnTableSettings
{
    public const string Name = "table";

    private static readonly SettingType<ColumnUse?> Role = OneOf<ColumnUse>().OrNull(ColumnUse.Feature);

    private static readonly SettingSection<ColumnEntry> Row = new SettingSection<ColumnEntry>()
        .Set("kind", OneOf<ColumnType>().OrNull(ColumnType.Number), o => o.Kind, "").OmittedIfUsual()
        .Set("unit", TextOrNull, o => o.Unit, "").OmittedIfUsual()
        .Set("role", Role, o => o.Role, "").OmittedIfUsual()
        .Set("guess", Role, o => o.Guess, "").OmittedIfUsual()
        .Set("given", Role, o => o.Given, "").OmittedIfUsual()
        .Set("levels", Texts, o => o.Levels ?? [], (o, v) => o with { Levels = v is [] ? null : v }, "").OmittedIfUsual()
        .Set("reason", TextOrNull, o => o.Reason, "").OmittedIfUsual().CountsNever();

    private static readonly SettingEntry Entry = new(Name,
        "The table of columns, such as { ward { kind = category }, name { role = unused } }. A kind is number, date, category, "
        + "yes-no or text, and is not guessed again. A role is feature, label, person, row-key, time, series or unused. It "
        + "counts as stated unless it equals the row's \"guess\" or \"given\". A network that is trained in rounds has an "
        + "input for each of a row's \"levels\". Numbers with East Asian numerals are converted to a row's \"unit\". "
        + "A node also reads columns.conf in its kit, for every run. See docs/reference/tables.md.",
        "section with a section for each column, or null", "null", []);

    public static SettingSection<DataOptions> Section { get; } = new SettingSection<DataOptions>()
        .Several(
            (data, o) => Read(data) is { } table ? ColumnRoles.FillRequest(data, o, table) : o,
            (o, isIdentity) => o.Request.Table is { } table ? new JsonObject { [Name] = Write(table, isIdentity) } : [],
            () => [Entry])
        .In(OwnTable | SentToSites);

    /// <returns>Null if the section has no table.</returns>
    public static ColumnTable? Read(ConfigSection data)
    {
        ConfigSection rows = data.Section(Name);
        var table = new ColumnTable([.. StudyReader.Stated(rows).ToArray()
            .Select(name => Row.Read(rows.Section(StudyReader.PathOf(name)), new ColumnEntry(name)))]);
        if (table.Entries.FirstOrDefault(entry => !ReferenceEquals(entry, table.Find(entry.Name))) is { } twice)
        {
            throw Refuse(data, twice.Name, $"this is the same column as \"{table.Find(twice.Name)!.Name}\". Keep one row.");
        }

        foreach (ColumnUse role in (ColumnUse[])[ColumnUse.Label, ColumnUse.Person])
        {
            if (table.Entries.Where(entry => entry.Role == role).ToArray() is [var first, var second, ..])
            {
                throw Refuse(data, second.Name,
                    $"only one column can be the {Kebab(role)}, but \"{first.Name}\" is too. Give one of them another role.");
            }
        }

        return table.Entries is [] ? null : table;
    }

    /// <summary>Returns an error that points to a column's row.</summary>
    public static HoconException Refuse(ConfigSection data, string column, string problem) =>
        data.Error(PathOf(column), problem);

    /// <summary>Returns the path of a column's row within <c>data</c>.</summary>
    public static string PathOf(string column) => $"{Name}.{StudyReader.PathOf(column)}";

    private static JsonObject Write(ColumnTable table, bool isIdentity) => new(table.Entries.Select(entry =>
        KeyValuePair.Create(entry.Name, (JsonNode?)Row.Write(entry, new ColumnEntry(entry.Name), isIdentity))));
}
