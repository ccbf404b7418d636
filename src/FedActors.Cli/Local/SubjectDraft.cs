namespace FedActors.Cli.Local;

/// <summary>How <c>init</c> and <c>join</c> give the rows' subject the role of the person at a new site.</summary>
internal static class SubjectDraft
{
    /// <summary>The setting with which a user says that no column is the person.</summary>
    public const string None = "data.csv.group=null";

    public static string Write(string column) => $"data.csv.group={HoconText.Quoted(column)}";

    /// <summary>Whether these settings name the person, or say that there is none.</summary>
    public static bool IsStated(ConfigSection node) => node.Section("data").Section("csv").Value.Fields.ContainsKey("group");

    public static string Explain(string column) => $"Rows with the same \"{column}\" count as one person, and stay on one side "
        + "of the test split.";
}
