namespace FedActors.Sites.State;

/// <summary>
/// Persists a node's run history in <c>memory.json</c>. An unreadable file is an error, because a node without its history
/// could not detect a rollback.
/// </summary>
internal static class FileSiteMemory
{
    private const string FileName = "memory.json";

    /// <param name="policy">The site's policy, whose <c>total-epsilon-max</c> limits the spending of all runs together.</param>
    public static SiteMemory Open(string directory, Func<DateOnly> today, Action<string> report, SitePolicy? policy = null)
    {
        Directory.CreateDirectory(directory);
        string path = Path.Combine(directory, FileName);
        return new SiteMemory(today, Load(path), state => Save(path, state, report))
        {
            Affords = policy?.TotalEpsilonMax is { } most ? spent => spent.Epsilon(policy.TotalDelta) <= most : null,
        };
    }

    /// <summary>Returns what client-level privacy has cost so far, without changing the directory.</summary>
    public static SpentPrivacy ReadSpent(string directory) => Load(Path.Combine(directory, FileName))?.Spent ?? default;

    private static SiteState? Load(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            return (JsonSerializer.Deserialize(File.ReadAllBytes(path), StateJson.Default.KeptMemory) ?? throw new FormatException("it is empty")).State();
        }
        catch (Exception error) when (error is JsonException or FormatException)
        {
            throw new MalformedInputException(path, $"this node's run history cannot be read: {error.Message.TrimEnd('.')}. "
                + "Restore the file, or delete it to start with an empty history.");
        }
    }

    private static bool Save(string path, SiteState state, Action<string> report)
    {
        try
        {
            DurableFile.Replace(path, file => JsonSerializer.Serialize(file, KeptMemory.Of(state), StateJson.Default.KeptMemory));
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            report($"This node's run history could not be written to {path}: {error.Message}");
            return false;
        }
    }
}
