namespace FedActors.Configuration.Tabular;

/// <summary>The part of the <c>data</c> section that describes tables.</summary>
internal static class TableSettings
{
    public static SettingSection<DataOptions> Section { get; } = new SettingSection<DataOptions>()
        .Section("csv", CsvSettings.Section, o => o.Csv, "A table in a file.")
        .With(SqlSettings.Section, o => o, (_, v) => v)
        .With(RequestSettings.Section, o => o, (_, v) => v);

    /// <summary>Checks that a run on a table names its file and its label.</summary>
    public static DataOptions RequireTable(ConfigSection section, DataOptions data)
    {
        if (data is { Source: DataSource.Csv, Csv.Files: [] })
        {
            section.RequiredString("csv.file");
        }

        if (data is { IsTable: true, Label: null, RunMayNameLabel: false })
        {
            section.RequiredString($"{SettingType.Kebab(data.Source)}.label");
        }

        return data;
    }
}
