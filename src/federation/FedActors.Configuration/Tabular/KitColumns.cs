namespace FedActors.Configuration.Tabular;

/// <summary>The table of columns in a node's kit. Like the data, it is read for each run, so an edit needs no restart.</summary>
internal static class KitColumns
{
    public const string FileName = "columns.conf";

    /// <summary>Returns the data options with the table of this file, if the file exists.</summary>
    /// <exception cref="HoconException">The file is invalid, or contradicts the node's settings.</exception>
    public static DataOptions Apply(string file, DataOptions data)
    {
        if (!data.IsTable || ConfigurationLoader.LoadIfPresent(file) is not { } root)
        {
            return data;
        }

        ConfigSection section = root.Section("data");
        ColumnTable? table = ColumnTableSettings.Read(section);
        root.RejectUnknown();

        // It replaces a table from a run file that the node included when it started.
        return table is null ? data
            : ColumnRoles.FillSite(section, data with { Request = data.Request with { Table = null } }, table);
    }
}
