namespace FedActors.Runs.Local;

/// <summary>Chooses a run's default folder under <c>runs</c>, by the run's name. No two runs share a folder.</summary>
internal static class RunFolder
{
    private const string Root = "runs";

    /// <remarks>
    /// Two names can map to one folder, because some characters are replaced and some file systems ignore case. The second run
    /// then gets a folder whose name includes part of a digest of the run's name.
    /// </remarks>
    public static string Choose(string name)
    {
        bool IsKept(char c) => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' || (c == '.' && !name.StartsWith('.'));
        string plain = string.Concat(name.Select(c => IsKept(c) ? c : '_'));
        string folder = Path.Combine(Root, plain);
        bool isReserved = OperatingSystem.IsWindows() && FileNames.IsReservedByWindows(plain);
        if (plain.Length > FileNames.LengthMax || isReserved || BelongsToOtherRun(folder, name))
        {
            return Path.Combine(Root, FileNames.Distinct(name));
        }

        return folder;
    }

    private static bool BelongsToOtherRun(string folder, string name)
    {
        var address = new StoreAddress.Sqlite(folder);
        if (!File.Exists(address.DatabasePath))
        {
            return false;
        }

        using FederationStore store = StoreFactory.Open(address, new StoreOptions { ReadOnly = true });
        IReadOnlyList<string> runs = store.JournalRuns();
        return runs.Count > 0 && !runs.Contains(name);
    }
}
